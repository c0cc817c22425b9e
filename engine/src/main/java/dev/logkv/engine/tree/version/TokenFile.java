package dev.logkv.engine.tree.version;

import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.StoreFile;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;

/**
 * The file with a store's index token: a random number that marks the secondary indexes which have
 * seen every write. The file is named like an unfinished manifest, so a LogKV release without index
 * support deletes it when opening the store for writing. The file's presence therefore proves that
 * no such release has written to the store and left the indexes stale. Format:
 * docs/format/typed-buckets.md. Engine threads only.
 */
public final class TokenFile {

    /** The file's name, with the number 0, which no real manifest has. On disk: never rename. */
    public static final String NAME = "000000000000.manifest.tmp";

    private TokenFile() {}

    /** Returns the token, or 0 if the file is missing or incomplete. */
    public static long read(Directory directory) throws IOException {
        byte[] bytes = new byte[Long.BYTES];
        try (StoreFile file = directory.openIfPresent(NAME)) {
            boolean isComplete =
                    file != null && file.read(0, MemorySegment.ofArray(bytes)) == bytes.length;
            return isComplete ? ByteBuffer.wrap(bytes).getLong() : 0;
        }
    }

    /** Replaces the token durably, and returns it. */
    public static long write(Directory directory, long token) throws IOException {
        directory.deleteIfPresent(NAME);
        try (StoreFile file = directory.create(NAME)) {
            file.write(
                    0,
                    MemorySegment.ofArray(ByteBuffer.allocate(Long.BYTES).putLong(token).array()));
            file.fsync();
        }
        directory.sync();
        return token;
    }

    /** Deletes the token durably. */
    public static void delete(Directory directory) throws IOException {
        directory.deleteIfPresent(NAME);
        directory.sync();
    }
}
