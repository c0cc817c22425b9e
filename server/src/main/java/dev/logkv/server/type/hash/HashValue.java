package dev.logkv.server.type.hash;

import dev.logkv.server.keyspace.FieldDeadlines;
import dev.logkv.server.keyspace.Item;
import dev.logkv.server.keyspace.Names;
import dev.logkv.server.keyspace.Type;
import dev.logkv.server.type.member.InlineMembers;
import dev.logkv.server.type.member.MemberTable;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A hash: a member table whose members are the fields. A small hash keeps insertion order. One that
 * is stored inline in its key's entry has no {@link FieldDeadlines}.
 *
 * <p>Every method treats an expired field as absent. Reads never delete expired fields, so they
 * also work on a follower and during a pause. Such a field is removed by background expiry, or by a
 * write that sets it again.
 */
public final class HashValue extends MemberTable {
    /** Redis's latest deadline for a field, in epoch milliseconds. */
    public static final long DEADLINE_MAX = (1L << 46) - 1;

    /**
     * The most attempts of {@link #randomName} to pick a field that has not expired. After that, it
     * returns null, and the command scans the hash instead.
     */
    private static final int EXPIRED_CHOICES_MAX = 32;

    private static final long UNCOUNTED = -1;

    private long expiredCount = UNCOUNTED;

    /** Wraps a key that is a hash or absent. */
    public HashValue(Item item) {
        super(item, Type.HASH);
    }

    @Override
    public long size() {
        if (expiredCount == UNCOUNTED) {
            expiredCount = item.mayHaveExpiredFields() ? deadlines().countExpired() : 0;
        }
        return item.size() - expiredCount;
    }

    /** Returns the value of a field, which the caller must not modify, or null. */
    public byte @Nullable [] get(byte[] field) {
        return isHidden(field) ? null : value(field);
    }

    @Override
    public long valueLength(byte[] field) {
        return isHidden(field) ? -1 : super.valueLength(field);
    }

    /** Sets a field, and removes its deadline. Returns whether it is new. */
    public boolean put(byte[] field, byte[] value) {
        boolean isNew = putKeepingDeadline(field, value);
        if (!isNew && item.hasFieldDeadlines()) {
            setDeadline(field, Item.NO_DEADLINE);
        }
        return isNew;
    }

    /**
     * Returns the last millisecond since the epoch in which an existing field is live, or {@link
     * Item#NO_DEADLINE}. This may be called during a scan of the hash.
     */
    public long deadline(byte[] field) {
        return item.hasFieldDeadlines() ? deadlines().get(Names.stored(field)) : Item.NO_DEADLINE;
    }

    /** Returns the earliest deadline of a live field, or {@link Item#NO_DEADLINE}. */
    public long earliestDeadline() {
        return deadlines().next();
    }

    /**
     * Sets the deadline of an existing field. A deadline that is not in the future removes the
     * field.
     *
     * @param deadline at most {@link #DEADLINE_MAX}, or {@link Item#NO_DEADLINE} for none
     */
    public void setDeadline(byte[] field, long deadline) {
        boolean expires = deadline != Item.NO_DEADLINE;
        if (expires && deadline <= item.keyspace().now()) {
            remove(field);
            return;
        }
        if (expires && item.isInline()) {
            moveToElements();
        }
        deadlines().set(Names.stored(field), deadline);
    }

    /**
     * Deletes expired fields of a hash that has live ones too, and saves it.
     *
     * @param hasRoom is asked after each field whether to continue
     */
    public void deleteExpired(BooleanSupplier hasRoom) {
        long before = item.size();
        deadlines()
                .removeExpired(name -> {
                    removeUnlinked(name);
                    return hasRoom.getAsBoolean();
                });
        expiredCount = UNCOUNTED;
        item.save();
        item.notifyFieldsExpired(before - item.size());
    }

    /** Like {@link #put}, but a live field keeps its deadline. */
    boolean putKeepingDeadline(byte[] field, byte[] value) {
        if (isHidden(field)) {
            setDeadline(field, Item.NO_DEADLINE);
            link(Names.stored(field), value);
            expiredCount = UNCOUNTED;
            item.notifyFieldsExpired(1);
            return true;
        }
        long oldLength = super.valueLength(field);
        if (oldLength <= ORDERED_BYTES_MAX) {
            moveInlineIfOrdered();
        }
        if (oldLength < 0) {
            insert(field, value);
        } else if (staysInline(0, value.length - oldLength, field, value)) {
            InlineMembers inline = inline();
            inline.find(field);
            item.setBody(inline.withValue(value));
        } else {
            link(Names.stored(field), value);
        }
        return oldLength < 0;
    }

    @Override
    protected int inlineOffset(byte[] field, byte[] value) {
        return item.body().length;
    }

    @Override
    protected void link(byte[] name, byte[] value) {
        members().put(name, value);
    }

    @Override
    protected boolean unlink(byte[] name) {
        if (members().valueLength(name) < 0 || hasExpired(name)) {
            return false;
        }
        deadlines().set(name, Item.NO_DEADLINE);
        return true;
    }

    @Override
    protected long visit(long cursor, long count, Predicate<Entry> visitor) {
        return item.mayHaveExpiredFields()
                ? super.visit(
                        cursor, count, entry -> isHidden(entry.member()) || visitor.test(entry))
                : super.visit(cursor, count, visitor);
    }

    @Override
    protected byte @Nullable [] randomName() {
        for (int left = EXPIRED_CHOICES_MAX; left > 0; left--) {
            byte[] name = super.randomName();
            if (name == null || !hasExpired(name)) {
                return name;
            }
        }
        return null;
    }

    private boolean isHidden(byte[] field) {
        return item.mayHaveExpiredFields() && hasExpired(Names.stored(field));
    }

    private boolean hasExpired(byte[] name) {
        long deadline = item.mayHaveExpiredFields() ? deadlines().get(name) : Item.NO_DEADLINE;
        return deadline != Item.NO_DEADLINE && item.keyspace().hasPassed(deadline);
    }

    private FieldDeadlines deadlines() {
        return new FieldDeadlines(item);
    }
}
