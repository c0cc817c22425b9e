package dev.logkv.engine.backup.format;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.UUID;
import java.util.regex.Pattern;

/**
 * A range of a file, stored as one immutable object. Its name has the digest of its content, so
 * writing it again is harmless at any time.
 *
 * @param digest see {@link dev.logkv.engine.backup.repository.ObjectStore#digest}
 * @param generation the {@linkplain dev.logkv.engine.backup.repository.BackupCatalog#generation
 *     generation} in which it was first written
 * @param isPacked whether the object may be compressed. Its name then has the chunk's length
 */
public record Chunk(long offset, int bytes, UUID digest, long generation, boolean isPacked) {

    /**
     * The maximum size of a chunk: large enough to amortize the cost of a request, and small enough
     * to keep several chunks in a small heap.
     */
    public static final int BYTES_MAX = 4 << 20;

    private static final Pattern NAME =
            Pattern.compile(
                    "[0-9]{12}-[0-9]{1,18}-[0-9a-f]{32}-[0-9]{1,18}(-[0-9]{1,7})?\\.(table|values|log|backup)");

    public Chunk(long offset, int bytes, UUID digest, long generation) {
        this(offset, bytes, digest, generation, false);
    }

    public static boolean isName(String name) {
        return NAME.matcher(name).matches();
    }

    /**
     * Parses an object name, which must satisfy {@link #isName}, into a chunk. It gets the given
     * size, unless the name has one.
     */
    public static Chunk named(String name, int bytes) {
        String[] parts = name.split("[-.]");
        var digest =
                new UUID(
                        HexFormat.fromHexDigitsToLong(parts[2], 0, 16),
                        HexFormat.fromHexDigitsToLong(parts[2], 16, 32));
        boolean isPacked = parts.length > 5;
        return new Chunk(
                Long.parseLong(parts[1]),
                isPacked ? Integer.parseInt(parts[4]) : bytes,
                digest,
                Long.parseLong(parts[3]),
                isPacked);
    }

    /** Returns whether a chunk's name contains the given digest. */
    public static boolean hasDigest(String name, UUID digest) {
        return name.contains(hex(digest));
    }

    /**
     * Returns the size of the chunk that starts at {@code offset}, in data that ends at {@code
     * end}.
     */
    public static int bytesAt(long offset, long end) {
        return (int) Math.min(BYTES_MAX, end - offset);
    }

    static Chunk read(ByteBuffer in, long offset) {
        int length = in.getInt();
        var chunk =
                new Chunk(
                        offset, length & Integer.MAX_VALUE, Body.id(in), in.getLong(), length < 0);
        if (chunk.bytes < 1
                || (chunk.isPacked && chunk.bytes > BYTES_MAX)
                || chunk.generation < 0) {
            throw new IllegalArgumentException("not a chunk: " + chunk);
        }
        return chunk;
    }

    void write(Body out) {
        out.putInt(isPacked ? bytes | Integer.MIN_VALUE : bytes).put(digest).putLong(generation);
    }

    /** Returns the size below which the object is certainly truncated. */
    public int storedBytesMin() {
        return isPacked ? 1 : bytes;
    }

    public long end() {
        return offset + bytes;
    }

    /** Returns the name of the object, given the name of its file in the store or in a backup. */
    public String name(String file) {
        String length = isPacked ? "-" + bytes : "";
        String kind = file.substring(file.indexOf('.'));
        return prefixOf(file) + offset + "-" + hex(digest) + "-" + generation + length + kind;
    }

    /** Returns the prefix of the names of a file's chunks. */
    public static String prefixOf(String file) {
        return file.substring(0, 12) + "-";
    }

    /** Returns the name in the store of the file to which a chunk's object belongs. */
    public static String storeName(String name) {
        return name.substring(0, 12) + name.substring(name.indexOf('.'));
    }

    private static String hex(UUID digest) {
        return digest.toString().replace("-", "");
    }
}
