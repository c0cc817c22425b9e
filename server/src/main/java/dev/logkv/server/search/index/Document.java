package dev.logkv.server.search.index;

import com.dynatrace.hash4j.hashing.Hashing;
import dev.logkv.server.keyspace.Varints;
import dev.logkv.server.resp.Text;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An index's record of one key: its name, and what each field has put into the index. A field that
 * was added to the schema later may have no slot yet. Only the parts that are asked for are
 * decoded.
 */
public final class Document {

    /**
     * The state of one field.
     *
     * @param digest a hash of the field's values, which tells whether a write has changed them
     * @param words the length of a text
     * @param heads the {@linkplain Heads terms} of its postings, in the order of its values. Those
     *     of a text have an entry of their own
     */
    public record Slot(long digest, int words, int postings, List<String> heads) {
        /** The digest of a field that the key lacks. */
        public static final long ABSENT = 0;

        public static long digestOf(List<byte[]> values) {
            long digest = ABSENT;
            for (byte[] value : values) {
                digest = Hashing.xxh3_64(digest + 1).hashBytesToLong(value);
            }
            return digest;
        }
    }

    private final byte[] encoded;

    Document(byte[] encoded) {
        this.encoded = encoded;
    }

    static byte[] encode(byte[] name, List<Slot> slots) {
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

    public int bytes() {
        return encoded.length;
    }

    public byte[] name() {
        return Varints.getPrefixed(ByteBuffer.wrap(encoded));
    }

    /** Returns a field's slot, or null if it has none yet. */
    public @Nullable Slot slot(Field field) {
        ByteBuffer source = atSlots();
        for (int i = 0; i < field.number() && source.hasRemaining(); i++) {
            var _ = skipSlot(source);
        }
        return source.hasRemaining() ? readSlot(source) : null;
    }

    /** Returns the sum of the texts' lengths, each times a factor for its field's number. */
    public double length(double[] factors) {
        ByteBuffer source = atSlots();
        double length = 0;
        for (int i = 0; i < factors.length && source.hasRemaining(); i++) {
            length += factors[i] * skipSlot(source);
        }
        return length;
    }

    List<Slot> slots() {
        var slots = new ArrayList<Slot>();
        for (ByteBuffer source = atSlots(); source.hasRemaining(); ) {
            slots.add(readSlot(source));
        }
        return slots;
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

    private ByteBuffer atSlots() {
        ByteBuffer source = ByteBuffer.wrap(encoded);
        skipString(source);
        return source;
    }

    private static Slot readSlot(ByteBuffer source) {
        return new Slot(
                source.getLong(),
                (int) Varints.get(source),
                (int) Varints.get(source),
                readHeads(source));
    }

    /** Passes over a slot, and returns the length of its text. */
    private static int skipSlot(ByteBuffer source) {
        int words = (int) Varints.get(source.position(source.position() + Long.BYTES));
        var _ = Varints.get(source);
        for (long heads = Varints.get(source); heads > 0; heads--) {
            skipString(source);
        }
        return words;
    }

    private static void skipString(ByteBuffer source) {
        int length = (int) Varints.get(source);
        source.position(source.position() + length);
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
