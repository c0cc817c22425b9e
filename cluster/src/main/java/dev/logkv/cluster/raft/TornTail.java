package dev.logkv.cluster.raft;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogFormat;

/**
 * Removes a partly written entry from the end of a Raft log. Ratis preallocates a segment with
 * zeros, and so takes such an entry for corruption. A power loss could then stop every replica.
 *
 * <p>An entry is its length as a varint, a protobuf message, and the CRC32C of both. It is torn,
 * and so was never acknowledged, if one of its sectors is still zero and no intact entry follows.
 */
final class TornTail {
    private static final int SECTOR_BYTES = 512;
    private static final byte[] ZEROS = new byte[SECTOR_BYTES];
    private static final int LENGTH_BYTES_MAX = 4;

    private TornTail() {}

    /**
     * Truncates the open segment after its last intact entry. Always fsyncs the segment, because
     * Ratis treats every entry that it finds at startup as durable.
     *
     * @throws IOException if I/O fails, or the segment is corrupt rather than torn
     */
    static void repair(Path segment) throws IOException {
        byte[] bytes = Files.readAllBytes(segment);
        int end = SegmentedRaftLogFormat.getHeaderLength();
        while (isIntact(bytes, end)) {
            end = endOf(bytes, end);
        }
        if (end < bytes.length && !isTorn(bytes, end)) {
            throw new IOException(segment + " is corrupt at offset " + end);
        }
        try (var file = FileChannel.open(segment, StandardOpenOption.WRITE)) {
            file.truncate(end).force(true);
        }
    }

    private static boolean isTorn(byte[] bytes, int start) {
        for (int later = start + 1; later < bytes.length; later++) {
            if (isIntact(bytes, later)) {
                return false;
            }
        }
        int end = endOf(bytes, start);
        for (int from = start, to; from < Math.min(end, bytes.length); from = to) {
            to = Math.min(bytes.length, (from / SECTOR_BYTES + 1) * SECTOR_BYTES);
            if (Arrays.equals(bytes, from, to, ZEROS, 0, to - from)) {
                return true;
            }
        }
        return end > bytes.length;
    }

    private static boolean isIntact(byte[] bytes, int start) {
        int checksum = endOf(bytes, start) - Integer.BYTES;
        if (checksum > bytes.length - Integer.BYTES || !startsWithTerm(bytes, start)) {
            return false;
        }
        var crc = new CRC32C();
        crc.update(bytes, start, checksum - start);
        return (int) crc.getValue() == ByteBuffer.wrap(bytes).getInt(checksum);
    }

    /**
     * Returns whether an entry's message starts with the protobuf tag of its first field, the term.
     * This cheap test avoids most checksum computations in the search for intact entries.
     */
    private static boolean startsWithTerm(byte[] bytes, int start) {
        return bytes[start + lengthBytes(bytes, start)] == 0x08;
    }

    /** Returns where an entry ends according to its length, which may be past the file's end. */
    private static int endOf(byte[] bytes, int start) {
        int count = lengthBytes(bytes, start);
        int length = 0;
        for (int i = 0; i < count && start + i < bytes.length; i++) {
            length |= (bytes[start + i] & 0x7f) << (7 * i);
        }
        return start + count + length + Integer.BYTES;
    }

    private static int lengthBytes(byte[] bytes, int start) {
        int last = start;
        while (last < Math.min(bytes.length, start + LENGTH_BYTES_MAX - 1) && bytes[last] < 0) {
            last++;
        }
        return last - start + 1;
    }
}
