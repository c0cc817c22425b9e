package dev.logkv.engine.tree;

import dev.logkv.LogKVException;
import dev.logkv.engine.codec.MappedReads;
import dev.logkv.engine.log.SegmentFiles;
import dev.logkv.engine.table.TableFiles;
import dev.logkv.engine.version.Version;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Verifies the checksums of the files that a manual compaction has not rewritten. Corruption in
 * cold or deleted data fails every backup, but no read or compaction would find it. An unreadable
 * file fails the request rather than the compaction task, whose retries would make the store
 * read-only. Confined to that task.
 */
final class Scrub {

    private final TableSet files;
    private final Queue<Long> tables = new ArrayDeque<>();
    private final Queue<Long> segments = new ArrayDeque<>();
    private LogKVException.@Nullable Io failure;

    Scrub(TableSet files) {
        this.files = files;
    }

    /** Starts over with the files of a version. */
    void begin(Version version) {
        failure = null;
        tables.clear();
        segments.clear();
        version.runs().forEach(run -> run.tables().forEach(table -> tables.add(table.number())));
        version.segments().forEach(segment -> segments.add(segment.id()));
    }

    /** Verifies one file that is still in the store; returns false if there is none left. */
    boolean step() {
        while (!tables.isEmpty()) {
            long number = tables.remove();
            if (files.lists(number)) {
                verify(TableFiles.name(number), () -> files.table(number).checkSumsAgain());
                return true;
            }
        }
        while (!segments.isEmpty()) {
            long id = segments.remove();
            if (files.listsSegment(id)) {
                verify(SegmentFiles.name(id), () -> files.segment(id).checkRecords());
                return true;
            }
        }
        return false;
    }

    /** Returns the error for the last file that could not be read, or null if all could. */
    LogKVException.@Nullable Io failure() {
        return failure;
    }

    private void verify(String file, Check check) {
        LogKVException.Io unreadable = verify(file, check, files.corruptFiles()::suspect);
        failure = unreadable == null ? failure : unreadable;
    }

    /** Verifies one file; returns the error if it cannot be read, otherwise null. */
    static LogKVException.@Nullable Io verify(
            String file, Check check, Consumer<LogKVException.Corruption> corrupt) {
        try {
            try {
                check.run();
            } finally {
                MappedReads.settle(); // an unreadable page is not corruption
            }
        } catch (LogKVException.Corruption cause) {
            corrupt.accept(cause);
        } catch (IOException | InternalError unreadable) {
            return new LogKVException.Io("cannot read " + file + " to verify it", unreadable);
        }
        return null;
    }

    /** Verifies an entire file, and throws {@link LogKVException.Corruption} if it is corrupt. */
    interface Check {
        void run() throws IOException;
    }
}
