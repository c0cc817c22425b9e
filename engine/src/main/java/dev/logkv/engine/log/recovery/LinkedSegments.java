package dev.logkv.engine.log.recovery;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.StoreFile;
import dev.logkv.engine.log.SegmentFiles;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/**
 * Replaces hard-linked log segments, as left by {@code cp -al}, with private copies. Recovery and
 * appends modify segments in place, which would also change the other store. After a {@linkplain
 * Directory#takeover takeover} it replaces all segments, so that what the previous writer still
 * appends through its mappings reaches only deleted files.
 *
 * <p>A copy is fsynced before it is renamed, and the rename is durable before any write. A crash in
 * between leaves either file, with the same bytes, and the next open finishes the job. Tables,
 * value segments and manifests need no copy, because a store never writes to those that it finds at
 * open.
 *
 * <p>Another process may append to the files during the copy. So the newest segment is copied
 * first, and each file from its end to its start. A record is then in the copy only if all earlier
 * records are. The result is an earlier state of the log, possibly with a torn tail that recovery
 * truncates.
 */
final class LinkedSegments {

    private static final int PIECE_BYTES = 64 << 10;

    private final Directory directory;

    LinkedSegments(Directory directory) {
        this.directory = directory;
    }

    /**
     * Replaces each segment that another store or machine may write to with a copy.
     *
     * @param numbers all segment numbers of the log, oldest first
     * @throws LogKVException.OutOfSpace if there is no room for a copy; that segment is unchanged
     */
    void separate(List<Long> numbers) throws IOException {
        for (long number : numbers.reversed()) {
            separate(number);
        }
    }

    private void separate(long number) throws IOException {
        String name = SegmentFiles.name(number);
        boolean isLinked = directory.links(name) > 1;
        Directory.Takeover takeover = directory.takeover();
        if (!isLinked && (takeover == null || !takeover.isShared())) {
            return;
        }
        String unfinished = SegmentFiles.unfinishedName(number);
        directory.deleteIfPresent(unfinished);
        try (StoreFile linked = directory.open(name)) {
            if (!isLinked && directory.freeBytes() < 2 * linked.size()) {
                // Skip the copy for lack of space. The previous writer has probably died, and the
                // store must open even on a full disk.
                return;
            }
            checkSpace(linked);
            copy(linked, unfinished);
        }
        directory.rename(unfinished, name);
        directory.sync();
    }

    private void checkSpace(StoreFile linked) throws IOException {
        long needed = linked.size();
        long free = directory.freeBytes();
        if (free < needed) {
            throw new LogKVException.OutOfSpace(
                    String.format(
                            Locale.ROOT,
                            "%,d bytes are free in %s, but %s needs %,d for a private copy,"
                                    + " because it is hard-linked from another directory; free some disk space",
                            free,
                            directory.path(),
                            linked.name(),
                            needed),
                    null);
        }
    }

    private void copy(StoreFile linked, String unfinished) throws IOException {
        try (StoreFile copy = directory.create(unfinished)) {
            long end = linked.size();
            while (end > 0) {
                long from = (end - 1) & -PIECE_BYTES;
                copy.write(from, MemorySegment.ofArray(read(linked, from, (int) (end - from))));
                end = from;
            }
            copy.fsync();
        }
    }

    /**
     * Reads a chunk repeatedly until two reads agree. A single read that races with appends may see
     * later records but miss earlier ones. An appender soon moves past the chunk, which ends the
     * loop.
     */
    private static byte[] read(StoreFile linked, long from, int bytes) throws IOException {
        byte[] piece = new byte[bytes];
        byte[] before;
        do {
            before = piece;
            piece = new byte[bytes];
            if (linked.read(from, MemorySegment.ofArray(piece)) < bytes) {
                throw new IOException(linked.name() + " became shorter while it was copied");
            }
        } while (!Arrays.equals(piece, before));
        return piece;
    }
}
