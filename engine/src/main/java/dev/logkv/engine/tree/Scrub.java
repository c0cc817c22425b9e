package dev.logkv.engine.tree;

import dev.logkv.LogKVException;
import dev.logkv.engine.table.CorruptTable;
import dev.logkv.engine.version.Version;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Queue;

/**
 * Verifies the checksums of the files that a requested compaction has not rewritten. Corruption in
 * cold or deleted data fails every backup, but no read or merge would find it. For the compaction
 * task only.
 */
final class Scrub {

    private final TableSet files;
    private final Queue<Long> tables = new ArrayDeque<>();
    private final Queue<Long> segments = new ArrayDeque<>();

    Scrub(TableSet files) {
        this.files = files;
    }

    /** Starts over with the files of a version. */
    void begin(Version version) {
        tables.clear();
        segments.clear();
        version.runs().forEach(run -> run.tables().forEach(table -> tables.add(table.number())));
        version.segments().forEach(segment -> segments.add(segment.id()));
    }

    /** Verifies one file that is still in the store; returns false if there is none left. */
    boolean step() throws IOException {
        while (!tables.isEmpty()) {
            long number = tables.remove();
            if (files.lists(number)) {
                CorruptTable corrupt = CorruptTable.examine(files.table(number));
                if (corrupt != null) {
                    files.corruptFiles().suspect(corrupt.cause());
                }
                return true;
            }
        }
        while (!segments.isEmpty()) {
            long id = segments.remove();
            if (files.listsSegment(id)) {
                LogKVException.Corruption cause = files.segment(id).inspect();
                if (cause != null) {
                    files.corruptFiles().suspect(cause);
                }
                return true;
            }
        }
        return false;
    }
}
