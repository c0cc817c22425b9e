package dev.logkv.engine.log.recovery;

import dev.logkv.LogKVException;
import dev.logkv.engine.fs.Directory;
import dev.logkv.engine.fs.StoreFile;
import dev.logkv.engine.log.SegmentFiles;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/**
 * Gives the log files of its own where they have second names, as after {@code cp -al}: recovery
 * mends them and writers append to them, and another store would change with them.
 *
 * <p>The copy is durable before it takes the name, and has it before anybody writes. A crash in
 * between leaves one or the other, with the same bytes, and is mended by the next open. Tables,
 * segments of values and manifests need nothing of this: they are never written to again by whoever
 * finds them.
 *
 * <p>Another process may append to the files while they are copied. So the newest segment is copied
 * first, and each from its end to its beginning: a record is in the copy only if all records before
 * it are, and the copy is a state that the log had, or a torn one that recovery cuts.
 */
final class LinkedSegments {

    private static final int PIECE_BYTES = 64 << 10;

    private final Directory directory;

    LinkedSegments(Directory directory) {
        this.directory = directory;
    }

    /**
     * Replaces segments by copies of them where they have other names.
     *
     * @param numbers of all segments of the log, the oldest first
     * @throws LogKVException.OutOfSpace if there is no room for a copy; that segment is as it was
     */
    void separate(List<Long> numbers) throws IOException {
        for (long number : numbers.reversed()) {
            separate(number);
        }
    }

    private void separate(long number) throws IOException {
        String name = SegmentFiles.name(number);
        if (directory.links(name) == 1) {
            return;
        }
        String unfinished = SegmentFiles.unfinishedName(number);
        directory.deleteIfPresent(unfinished);
        try (StoreFile linked = directory.open(name)) {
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
                            "%,d bytes are free in %s, and %s needs %,d for a copy of its own,"
                                    + " because another directory has the same file: free some space",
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
            copy.force();
        }
    }

    /**
     * Returns a piece as it was at one moment: read until it stays the same. One read alone may
     * find the end newer than the beginning. Whoever appends leaves the piece behind soon.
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
