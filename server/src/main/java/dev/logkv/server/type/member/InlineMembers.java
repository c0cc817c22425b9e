package dev.logkv.server.type.member;

import dev.logkv.server.keyspace.Varints;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/**
 * A cursor over the body of an inline {@link MemberTable}: a sequence of members and values, each
 * with a length prefix. Changes return a new body. Not thread-safe.
 */
public final class InlineMembers {
    private final byte[] body;
    private final ByteBuffer buffer;
    private int start;
    private int memberStart;
    private int memberEnd;
    private int valueStart;
    private int end;

    InlineMembers(byte[] body) {
        this.body = body;
        this.buffer = ByteBuffer.wrap(body);
    }

    /** Returns the encoded length of an entry. */
    public static long length(byte[] member, byte[] value) {
        return (long) Varints.prefixedLength(member) + Varints.prefixedLength(value);
    }

    /** Returns a body with the given entries, in their order. */
    static byte[] encode(List<MemberTable.Entry> entries) {
        long bytes = entries.stream().mapToLong(each -> length(each.member(), each.value())).sum();
        ByteBuffer body = ByteBuffer.allocate((int) bytes);
        for (MemberTable.Entry entry : entries) {
            Varints.putPrefixed(body, entry.member());
            Varints.putPrefixed(body, entry.value());
        }
        return body.array();
    }

    /**
     * Returns a body in which a new entry replaces the bytes between {@code from} and {@code to}.
     * Equal offsets insert the entry.
     */
    static byte[] splice(byte[] body, int from, int to, byte[] member, byte[] value) {
        ByteBuffer result =
                ByteBuffer.allocate(body.length - (to - from) + (int) length(member, value));
        result.put(body, 0, from);
        Varints.putPrefixed(result, member);
        Varints.putPrefixed(result, value);
        return result.put(body, to, body.length - to).array();
    }

    /** Advances to the next entry. Returns false if there is none. */
    public boolean next() {
        start = end;
        if (start == body.length) {
            return false;
        }
        int memberLength = (int) Varints.get(buffer.position(start));
        memberStart = buffer.position();
        memberEnd = memberStart + memberLength;
        int valueLength = (int) Varints.get(buffer.position(memberEnd));
        valueStart = buffer.position();
        end = valueStart + valueLength;
        return true;
    }

    /** Moves to the entry at an {@link #offset}. */
    void moveTo(int offset) {
        end = offset;
        next();
    }

    /** Advances to a member. Returns false if it is absent. */
    public boolean find(byte[] member) {
        while (next()) {
            if (Arrays.equals(body, memberStart, memberEnd, member, 0, member.length)) {
                return true;
            }
        }
        return false;
    }

    /** Returns the offset of the current entry; after the last one, the length of the body. */
    public int offset() {
        return start;
    }

    public byte[] member() {
        return Arrays.copyOfRange(body, memberStart, memberEnd);
    }

    public byte[] value() {
        return Arrays.copyOfRange(body, valueStart, end);
    }

    int memberLength() {
        return memberEnd - memberStart;
    }

    public int valueLength() {
        return end - valueStart;
    }

    /** Returns a body in which the current entry has another value. */
    public byte[] withValue(byte[] value) {
        return splice(body, start, end, member(), value);
    }

    /** Returns a body without the current entry. */
    byte[] without() {
        byte[] result = Arrays.copyOf(body, body.length - (end - start));
        System.arraycopy(body, end, result, start, body.length - end);
        return result;
    }
}
