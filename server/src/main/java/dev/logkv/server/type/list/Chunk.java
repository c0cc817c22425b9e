package dev.logkv.server.type.list;

import dev.logkv.server.keyspace.Varints;
import dev.logkv.server.storage.Bytes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An immutable run of list elements, each with a length prefix. A chunk has at most {@link
 * #BYTES_MAX} bytes, unless it is a single element. A stored chunk is read only when its content is
 * needed, so operations next to a large element do not load it. Not thread-safe.
 */
final class Chunk {

    /**
     * The maximum size of a chunk with several elements. It is small because every push and pop
     * rewrites the list's two end chunks, which are stored in the key's entry.
     */
    static final int BYTES_MAX = 512;

    static final Chunk EMPTY = new Chunk(0, Bytes.EMPTY, 0, 0);

    private final int count;
    private final int offset;
    private final int length;
    private byte[] array;
    private @Nullable Supplier<byte[]> loader;

    private Chunk(int count, byte[] array, int offset, int length) {
        this.count = count;
        this.array = array;
        this.offset = offset;
        this.length = length;
    }

    static Chunk of(byte[] element) {
        ByteBuffer target = ByteBuffer.allocate(Varints.prefixedLength(element));
        Varints.putPrefixed(target, element);
        return new Chunk(1, target.array(), 0, target.capacity());
    }

    /** Returns a chunk whose {@link #bytes} are loaded on first use. */
    static Chunk stored(int count, int length, Supplier<byte[]> loader) {
        var chunk = new Chunk(count, Bytes.EMPTY, 0, length);
        chunk.loader = loader;
        return chunk;
    }

    /** Reads what {@link #encode} wrote. The chunk shares the buffer's array. */
    static Chunk decode(ByteBuffer source) {
        int count = (int) Varints.get(source);
        int length = (int) Varints.get(source);
        int offset = source.arrayOffset() + source.position();
        source.position(source.position() + length);
        return new Chunk(count, source.array(), offset, length);
    }

    void encode(ByteBuffer target) {
        Varints.put(target, count);
        Varints.put(target, length);
        target.put(array(), offset, length);
    }

    int encodedLength() {
        return Varints.length(count) + Varints.length(length) + length;
    }

    int count() {
        return count;
    }

    int length() {
        return length;
    }

    boolean isLarge() {
        return length > BYTES_MAX;
    }

    boolean hasRoomFor(Chunk other) {
        return (long) length + other.length <= BYTES_MAX;
    }

    /** Returns the length-prefixed elements, which the caller must not modify. */
    byte[] bytes() {
        return array().length == length
                ? array
                : Arrays.copyOfRange(array, offset, offset + length);
    }

    void forEach(ListEnd first, ListValue.Visitor visitor) {
        ByteBuffer source = open();
        int[] bounds = first == ListEnd.RIGHT ? new int[count + count] : null;
        for (int i = 0; i < count; i++) {
            int start = skip(source);
            if (bounds == null) {
                visitor.visit(array, start, source.position() - start);
            } else {
                bounds[i] = start;
                bounds[count + i] = source.position() - start;
            }
        }
        for (int i = count - 1; bounds != null && i >= 0; i--) {
            visitor.visit(array, bounds[i], bounds[count + i]);
        }
    }

    /** Returns the indexes of the elements that equal {@code element}. */
    BitSet matches(byte[] element) {
        var matches = new BitSet(0);
        if (count > 1 || length == Varints.prefixedLength(element)) {
            ByteBuffer source = open();
            for (int i = 0; i < count; i++) {
                int start = skip(source);
                if (source.position() - start == element.length
                        && Arrays.equals(
                                array, start, source.position(), element, 0, element.length)) {
                    matches.set(i);
                }
            }
        }
        return matches;
    }

    /** Returns the elements from index {@code from}, inclusive, to {@code to}, exclusive. */
    Chunk slice(int from, int to) {
        if (from == to || to - from == count) {
            return from == to ? EMPTY : this;
        }
        ByteBuffer source = open();
        int start = advance(source, from);
        int end = to == count ? offset + length : advance(source, to - from);
        return new Chunk(to - from, array, start, end - start);
    }

    /** Returns this chunk followed by another, even if the result exceeds {@link #BYTES_MAX}. */
    Chunk concat(Chunk next) {
        if (count == 0 || next.count == 0) {
            return count == 0 ? next : this;
        }
        byte[] both = new byte[length + next.length];
        System.arraycopy(array(), offset, both, 0, length);
        System.arraycopy(next.array(), next.offset, both, length, next.length);
        return new Chunk(count + next.count, both, 0, both.length);
    }

    Chunk without(BitSet indexes) {
        int remaining = count - indexes.cardinality();
        if (remaining == 0) {
            return EMPTY;
        }
        ByteBuffer source = open();
        ByteBuffer target = ByteBuffer.allocate(length);
        for (int i = 0; i < count; i++) {
            int start = source.position();
            int end = advance(source, 1);
            if (!indexes.get(i)) {
                target.put(array, start, end - start);
            }
        }
        return new Chunk(remaining, target.array(), 0, target.position());
    }

    /** Returns the chunks that result if one element replaces a range, which may be empty. */
    List<Chunk> splice(int from, int to, byte[] element) {
        Chunk before = slice(0, from);
        Chunk added = of(element);
        Chunk after = slice(to, count);
        if (before.isLarge() || added.isLarge() || after.isLarge()) {
            return List.of(before, added, after);
        }
        var parts = new ArrayList<Chunk>();
        before.concat(added).concat(after).splitInto(parts);
        return parts;
    }

    /**
     * Halves this chunk until each part fits the size limit or has one element. Halving leaves room
     * in both parts for more insertions at the same place.
     */
    private void splitInto(List<Chunk> parts) {
        if (isLarge() && count > 1) {
            slice(0, count / 2).splitInto(parts);
            slice(count / 2, count).splitInto(parts);
        } else {
            parts.add(this);
        }
    }

    private ByteBuffer open() {
        return ByteBuffer.wrap(array(), offset, length);
    }

    private byte[] array() {
        if (loader != null) {
            array = loader.get();
            loader = null;
        }
        return array;
    }

    /** Moves past some elements, and returns the new position. */
    private static int advance(ByteBuffer source, int elements) {
        for (int i = 0; i < elements; i++) {
            skip(source);
        }
        return source.position();
    }

    /** Moves past one element, and returns where its content starts. */
    private static int skip(ByteBuffer source) {
        int length = (int) Varints.get(source);
        int start = source.position();
        source.position(start + length);
        return start;
    }
}
