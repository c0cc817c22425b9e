package dev.logkv.server.search.index;

import dev.logkv.server.keyspace.Varints;
import dev.logkv.server.resp.Text;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;

/**
 * An index's record of one key: its name, and what each field has put into the index. A field that
 * was added to the schema later may have no slot yet.
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record Document(byte[] name, List<Slot> slots) {
    /**
     * The state of one field.
     *
     * @param digest a hash of the field's values, which tells whether a write has changed them
     * @param words the length of a text
     * @param heads the {@linkplain Heads terms} of its postings. Those of a text have an entry of
     *     their own
     */
    public record Slot(long digest, int words, int postings, List<String> heads) {}

    /** Returns a field's terms, in the order of its values. */
    public List<String> heads(Field field) {
        return field.number() < slots.size() ? slots.get(field.number()).heads() : List.of();
    }

    static Document decode(byte[] value) {
        ByteBuffer source = ByteBuffer.wrap(value);
        byte[] name = Varints.getPrefixed(source);
        var slots = new ArrayList<Slot>();
        while (source.hasRemaining()) {
            slots.add(
                    new Slot(
                            source.getLong(),
                            (int) Varints.get(source),
                            (int) Varints.get(source),
                            readHeads(source)));
        }
        return new Document(name, slots);
    }

    byte[] encode() {
        int length = Varints.prefixedLength(name);
        for (Slot slot : slots) {
            length +=
                    Long.BYTES
                            + Varints.length(slot.words())
                            + Varints.length(slot.postings())
                            + length(slot.heads());
        }
        ByteBuffer target = ByteBuffer.allocate(length);
        Varints.putPrefixed(target, name);
        for (Slot slot : slots) {
            Varints.put(target.putLong(slot.digest()), slot.words());
            Varints.put(target, slot.postings());
            writeHeads(target, slot.heads());
        }
        return target.array();
    }

    static List<String> readHeads(ByteBuffer source) {
        String[] heads = new String[(int) Varints.get(source)];
        for (int i = 0; i < heads.length; i++) {
            heads[i] = Text.of(Varints.getPrefixed(source));
        }
        return Arrays.asList(heads);
    }

    static byte[] encodeHeads(Collection<String> heads) {
        ByteBuffer target = ByteBuffer.allocate(length(heads));
        writeHeads(target, heads);
        return target.array();
    }

    private static void writeHeads(ByteBuffer target, Collection<String> heads) {
        Varints.put(target, heads.size());
        heads.forEach(head -> Varints.putPrefixed(target, Text.bytes(head)));
    }

    private static int length(Collection<String> heads) {
        int length = Varints.length(heads.size());
        for (String head : heads) {
            length += Varints.length(head.length()) + head.length();
        }
        return length;
    }
}
