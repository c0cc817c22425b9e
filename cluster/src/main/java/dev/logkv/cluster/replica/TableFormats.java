package dev.logkv.cluster.replica;

import dev.logkv.cluster.base.RetryException;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Keeps a snapshot from a node whose release cannot read its tables. Snapshots are the only way in
 * which tables pass between nodes: log entries have none, and a split clones the local store.
 */
final class TableFormats {

    /** The newest table format that this release reads: that of Zstandard. */
    static final int NEWEST = 3;

    /** The newest format of the releases before 0.7.0, whose requests name none. */
    static final int UNNAMED = 2;

    /** The offset of the little-endian version in a table; see docs/format/log.md. */
    private static final int VERSION_OFFSET = 10;

    private TableFormats() {}

    /**
     * Checks that the receiver can read all tables among a checkpoint's files.
     *
     * @param formatMax the newest table format that the receiver reads
     * @throws RetryException if it cannot; another replica may have older tables
     */
    static void checkReadable(List<Path> files, int formatMax) throws IOException {
        for (Path file : files) {
            int format = file.toString().endsWith(".table") ? formatOf(file) : 0;
            if (format > formatMax) {
                throw new RetryException(
                        "the source node has tables of format "
                                + format
                                + ", which this node's release cannot read; upgrade this node");
            }
        }
    }

    private static int formatOf(Path table) throws IOException {
        try (var file = new DataInputStream(Files.newInputStream(table))) {
            file.skipNBytes(VERSION_OFFSET);
            return Short.reverseBytes(file.readShort());
        }
    }
}
