package dev.logkv.engine.tree.version;

import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.FileFailure;
import dev.logkv.engine.log.LogFiles;
import dev.logkv.engine.log.SegmentFiles;
import java.io.IOException;
import java.util.List;

/**
 * The extent of the log when a reader in another process started, used to detect that the reader
 * missed part of it. The writer may flush the next segment and delete its file before the reader
 * gets there, so that the log appears to end early. The missing data is then in the tables of a
 * later manifest.
 */
public final class LogReach {

    private final Directory directory;

    /**
     * The number of the newest segment file when the reader started. The file may still be blank.
     */
    private final long newest;

    private LogReach(Directory directory, long newest) {
        this.directory = directory;
        this.newest = newest;
    }

    /** Records the current extent of the log. Must be called before the manifest is read. */
    public static LogReach of(Directory directory) throws IOException {
        List<Long> numbers = LogFiles.of(directory).numbers();
        return new LogReach(directory, numbers.isEmpty() ? 0 : numbers.getLast());
    }

    /**
     * Checks that the reader has missed no segment that existed when the reader started. Later
     * writes are not required, because the reader might never catch up with the writer. Call this
     * method within {@link LiveManifest#read}.
     *
     * @param last number of the last segment that the reader found
     * @throws IOException if the next segment is {@linkplain FileFailure#isMissing missing}
     */
    public void check(long last) throws IOException {
        long next = last + 1;
        boolean isWhole =
                last >= newest
                        || directory.list().contains(SegmentFiles.name(next))
                        || LiveManifest.newest(directory).version().log().number() <= next;
        if (!isWhole) {
            throw FileFailure.missing(
                    directory.path().resolve(SegmentFiles.name(next)),
                    "the writer has flushed and deleted this segment");
        }
    }
}
