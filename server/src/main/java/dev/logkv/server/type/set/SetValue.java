package dev.logkv.server.type.set;

import dev.logkv.server.keyspace.Item;
import dev.logkv.server.keyspace.Type;
import dev.logkv.server.keyspace.Varints;
import dev.logkv.server.resp.Numbers;
import dev.logkv.server.storage.Bytes;
import dev.logkv.server.type.member.InlineMembers;
import dev.logkv.server.type.member.MemberElements;
import dev.logkv.server.type.member.MemberTable;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * A Redis set. A small set is inline in its key's entry, has empty values, and keeps insertion
 * order unless all members are integers, which are sorted as in Redis. In a large set, a member's
 * value is its <i>position</i>, and an index maps the positions 0 to size - 1 back to names, so
 * that a random choice is one lookup.
 */
public final class SetValue extends MemberTable {

    /** Redis returns a set of up to this many integers in ascending order. */
    private static final int SORTED_INTEGERS_MAX = 512;

    /** Wraps a key that is a set or absent. */
    public SetValue(Item item) {
        super(item, Type.SET);
    }

    /** Adds a member. Returns whether it is new. */
    public boolean add(byte[] member) {
        boolean absent = !contains(member);
        if (absent) {
            addAbsent(member);
        }
        return absent;
    }

    void addAbsent(byte[] member) {
        insert(member, Bytes.EMPTY);
    }

    /**
     * Passes on the members of a source. If they are a few integers, they are sorted, as in Redis.
     */
    static void inRedisOrder(Consumer<Consumer<byte[]>> source, Consumer<byte[]> visitor) {
        var integers = new ArrayList<byte[]>();
        boolean[] isSorted = {true};
        source.accept(member -> {
            if (isSorted[0] && integers.size() < SORTED_INTEGERS_MAX && Numbers.isInteger(member)) {
                integers.add(member);
                return;
            }
            if (isSorted[0]) {
                isSorted[0] = false;
                integers.forEach(visitor);
            }
            visitor.accept(member);
        });
        if (isSorted[0]) {
            integers.sort(
                    Comparator.comparingLong(
                            each -> Numbers.parseInteger(each, Numbers.NOT_AN_INTEGER)));
            integers.forEach(visitor);
        }
    }

    /** Removes and returns a random member. The set must not be empty. */
    byte[] pop() {
        if (item.isInline()) {
            byte[] member = Objects.requireNonNull(random()).member();
            remove(member);
            return member;
        }
        long position = randomPosition();
        byte[] name = nameAt(position);
        byte[] member = members().member(name);
        vacate(position);
        removeUnlinked(name);
        return member;
    }

    @Override
    protected int inlineOffset(byte[] member, byte[] value) {
        int end = item.body().length;
        if (!Numbers.isInteger(member)) {
            return end;
        }
        long number = Numbers.parseInteger(member, Numbers.NOT_AN_INTEGER);
        int offset = end;
        for (InlineMembers inline = inline(); inline.next(); ) {
            byte[] other = inline.member();
            if (!Numbers.isInteger(other)) {
                return end;
            }
            if (offset == end && Numbers.parseInteger(other, Numbers.NOT_AN_INTEGER) > number) {
                offset = inline.offset();
            }
        }
        return offset;
    }

    @Override
    protected void link(byte[] name, byte[] value) {
        place(name, size());
    }

    @Override
    protected boolean unlink(byte[] name) {
        byte[] position = members().get(name);
        if (position != null) {
            vacate(Varints.get(ByteBuffer.wrap(position)));
        }
        return position != null;
    }

    @Override
    protected byte[] randomName() {
        return nameAt(randomPosition());
    }

    private long randomPosition() {
        return item.keyspace().random().nextLong(size());
    }

    /** Frees a position by moving the last member into it, so that the positions have no gaps. */
    private void vacate(long position) {
        long last = size() - 1;
        if (position != last) {
            place(nameAt(last), position);
        }
        item.elements().delete(positionKey(last));
    }

    private void place(byte[] name, long position) {
        ByteBuffer value = ByteBuffer.allocate(Varints.length(position));
        Varints.put(value, position);
        members().put(name, value.array());
        item.elements().put(positionKey(position), name);
    }

    private byte[] nameAt(long position) {
        return Objects.requireNonNull(
                item.elements().get(positionKey(position)), "a position of a set has no member");
    }

    private static byte[] positionKey(long position) {
        return Bytes.ofLong((long) MemberElements.POSITION << 56 | position);
    }
}
