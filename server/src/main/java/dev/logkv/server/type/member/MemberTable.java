package dev.logkv.server.type.member;

import dev.logkv.server.keyspace.Item;
import dev.logkv.server.keyspace.Names;
import dev.logkv.server.keyspace.Type;
import dev.logkv.server.storage.Bytes;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A map from members to values: what hashes, sets and sorted sets have in common. A small table is
 * {@linkplain InlineMembers inline}. Once it outgrows the inline limits, it is stored as separate
 * {@linkplain MemberElements elements} until it is deleted, and each type may add an index to them.
 *
 * <p>An absent key reads as empty, and is created by the first insertion. The caller saves the key
 * after a change. Visitors must not change the table. Not thread-safe.
 */
public abstract class MemberTable {

    /** A member and its value, which is read on demand. It is valid only during its visit. */
    public static final class Entry {
        private final byte[] member;
        private final Supplier<byte[]> value;

        Entry(byte[] member, Supplier<byte[]> value) {
            this.member = member;
            this.value = value;
        }

        public byte[] member() {
            return member;
        }

        public byte[] value() {
            return value.get();
        }

        /** Returns an entry that stays valid after the visit. */
        public Entry retained() {
            byte[] copy = value();
            return new Entry(member, () -> copy);
        }
    }

    // The limits of an inline table. They are low because every change rewrites the table, and
    // every lookup searches it linearly.
    static final int INLINE_MEMBERS_MAX = 128;
    private static final int INLINE_BYTES_MAX = 2 << 10;

    /** Redis keeps a hash's insertion order while no field or value exceeds this size. */
    protected static final int ORDERED_BYTES_MAX = 64;

    protected final Item item;
    private final Type type;
    private final MemberElements.LastKey lastKey = new MemberElements.LastKey();

    /** Whether {@link #moveInlineIfOrdered} has looked for a stored order. */
    private boolean isOrderChecked;

    protected MemberTable(Item item, Type type) {
        this.item = item;
        this.type = type;
    }

    public final Item item() {
        return item;
    }

    public long size() {
        return item.size();
    }

    public final boolean contains(byte[] member) {
        return valueLength(member) >= 0;
    }

    /** Returns the length of a member's value without reading it, or -1 if it is absent. */
    public long valueLength(byte[] member) {
        if (!item.isInline()) {
            return members().valueLength(Names.stored(member));
        }
        InlineMembers inline = inline();
        return inline.find(member) ? inline.valueLength() : -1;
    }

    /** Removes a member. Returns whether it was present. */
    public final boolean remove(byte[] member) {
        if (item.isInline()) {
            InlineMembers inline = inline();
            if (!inline.find(member)) {
                return false;
            }
            item.setBody(inline.without());
            item.setSize(item.size() - 1);
            return true;
        }
        byte[] name = Names.stored(member);
        if (!unlink(name)) {
            return false;
        }
        removeUnlinked(name);
        return true;
    }

    /** Visits all entries, in the order of {@link #scan}. */
    public final void forEach(Consumer<Entry> visitor) {
        scan(0, Long.MAX_VALUE, visitor);
    }

    /** Visits the entries until the visitor returns false. */
    public final void forEachWhile(Predicate<Entry> visitor) {
        visit(0, Long.MAX_VALUE, visitor);
    }

    /**
     * Visits the entries from a cursor on. Members with equal hashes are visited together, and so
     * are all members of an inline table or of a hash with a {@link FieldOrder}.
     *
     * @param count how many entries to read
     * @return the cursor to continue with, or 0 at the end
     */
    public final long scan(long cursor, long count, Consumer<Entry> visitor) {
        return visit(
                cursor,
                count,
                entry -> {
                    visitor.accept(entry);
                    return true;
                });
    }

    /**
     * Returns a random entry, which is valid until the next change. The table must not be empty.
     *
     * @return null if sampling has found no entry of a large table, so that the caller must scan it
     */
    public final @Nullable Entry random() {
        if (!item.isInline()) {
            byte[] name = randomName();
            return name == null ? null : members().entry(name);
        }
        InlineMembers inline = inline();
        for (long left = item.keyspace().random().nextLong(item.size()); left >= 0; left--) {
            inline.next();
        }
        return new Entry(inline.member(), inline::value);
    }

    /** Returns the offset in the inline body at which a new member belongs. */
    protected abstract int inlineOffset(byte[] member, byte[] value);

    /** Writes the elements of a new member. The table's size does not include that member yet. */
    protected abstract void link(byte[] name, byte[] value);

    /** Removes a name from the type's index. Returns false if it is not a member. */
    protected abstract boolean unlink(byte[] name);

    protected byte @Nullable [] randomName() {
        return members().randomName(item.size());
    }

    protected final byte @Nullable [] value(byte[] member) {
        if (!item.isInline()) {
            return members().get(Names.stored(member));
        }
        InlineMembers inline = inline();
        return inline.find(member) ? inline.value() : null;
    }

    /** Adds a member that is absent. */
    protected final void insert(byte[] member, byte[] value) {
        if (!item.exists()) {
            item.reset(type);
        }
        if (staysInline(1, InlineMembers.length(member, value), member, value)) {
            int offset = inlineOffset(member, value);
            item.setBody(InlineMembers.splice(item.body(), offset, offset, member, value));
        } else {
            link(members().register(member), value);
        }
        item.setSize(item.size() + 1);
    }

    /**
     * Removes a member from a large table, after the caller has removed it from the type's index.
     */
    protected final void removeUnlinked(byte[] name) {
        members().delete(name);
        item.setSize(item.size() - 1);
        moveInlineIfOrdered();
        if (item.size() == 0) {
            item.dropEmptyElements();
        }
    }

    /**
     * Makes a hash that has a {@link FieldOrder} inline, unless its fields have deadlines. Call it
     * only for a write, which saves the key.
     */
    protected final void moveInlineIfOrdered() {
        if (!isOrderChecked && FieldOrder.mayExist(item) && !item.hasFieldDeadlines()) {
            isOrderChecked = true;
            FieldOrder.moveInline(item);
        }
    }

    /**
     * Prepares for adding or changing a member: converts an inline table to separate elements if it
     * would exceed the inline limits. Returns whether the table is still inline.
     *
     * <p>A hash of short fields stays inline beyond the byte limit, which keeps its order.
     */
    protected final boolean staysInline(
            int moreMembers, long moreBytes, byte[] member, byte[] value) {
        if (item.isInline()
                && (item.size() + moreMembers > INLINE_MEMBERS_MAX
                        || (item.body().length + moreBytes > INLINE_BYTES_MAX
                                && !keepsOrderWith(member, value)))) {
            moveToElements();
        }
        return item.isInline();
    }

    private boolean keepsOrderWith(byte[] member, byte[] value) {
        int longest = Math.max(member.length, value.length);
        for (InlineMembers inline = inline(); type == Type.HASH && inline.next(); ) {
            longest = Math.max(longest, Math.max(inline.memberLength(), inline.valueLength()));
        }
        return type == Type.HASH && longest <= ORDERED_BYTES_MAX;
    }

    /** Moves the members of an inline table to elements. */
    protected final void moveToElements() {
        InlineMembers inline = inline();
        MemberElements members = members();
        item.setBody(Bytes.EMPTY);
        for (item.setSize(0); inline.next(); item.setSize(item.size() + 1)) {
            link(members.register(inline.member()), inline.value());
        }
    }

    protected final InlineMembers inline() {
        return new InlineMembers(item.body());
    }

    protected final MemberElements members() {
        return new MemberElements(item, lastKey);
    }

    protected long visit(long cursor, long count, Predicate<Entry> visitor) {
        if (!item.isInline()) {
            List<Entry> ordered = cursor == 0 ? FieldOrder.entries(item) : null;
            if (ordered == null) {
                return members().scan(cursor, count, visitor);
            }
            var _ = ordered.stream().allMatch(visitor);
            return 0;
        }
        InlineMembers inline = inline();
        Supplier<byte[]> value = inline::value;
        while (inline.next()) {
            if (!visitor.test(new Entry(inline.member(), value))) {
                break;
            }
        }
        return 0;
    }
}
