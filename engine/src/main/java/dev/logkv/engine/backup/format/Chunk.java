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
 */
public record Chunk(long offset, int bytes, UUID digest, long generation) {

    /**
     * The maximum size of a chunk: large enough to amortize the cost of a request, and small enough
     * to keep several chunks in a small heap.
     */
    public static final int BYTES_MAX = 4 << 20;

    /** The size of an encoded chunk. On disk: never change. */
    static final int ENTRY_BYTES = 28;

    private static final Pattern NAME =
            Pattern.compile(
                    "[0-9]{12}-[0-9]{1,18}-[0-9a-f]{32}-[0-9]{1,18}\\.(table|values|log|backup)");

    public static boolean isName(String name) {
        return NAME.matcher(name).matches();
    }

    /**
     * Parses an object name, which must satisfy {@link #isName}, into a chunk of the given size.
     */
    public static Chunk named(String name, int bytes) {
        String[] parts = name.split("[-.]");
        var digest =
                new UUID(
                        HexFormat.fromHexDigitsToLong(parts[2], 0, 16),
                        HexFormat.fromHexDigitsToLong(parts[2], 16, 32));
        return new Chunk(Long.parseLong(parts[1]), bytes, digest, Long.parseLong(parts[3]));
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
        int bytes = in.getInt();
        var chunk = new Chunk(offset, bytes, new UUID(in.getLong(), in.getLong()), in.getLong());
        if (bytes < 1 || chunk.generation < 0) {
            throw new IllegalArgumentException("not a chunk: " + chunk);
        }
        return chunk;
    }

    void write(ByteBuffer out) {
        out.putInt(bytes)
                .putLong(digest.getMostSignificantBits())
                .putLong(digest.getLeastSignificantBits())
                .putLong(generation);
    }

    public long end() {
        return offset + bytes;
    }

    /** Returns the name of the object, given the name of its file in the store or in a backup. */
    public String name(String file) {
        return prefixOf(file)
                + offset
                + "-"
                + hex(digest)
                + "-"
                + generation
                + file.substring(file.indexOf('.'));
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
