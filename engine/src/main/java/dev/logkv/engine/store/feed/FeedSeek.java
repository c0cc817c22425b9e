package dev.logkv.engine.store.feed;

import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.log.LogFiles;
import dev.logkv.engine.log.LogPosition;
import dev.logkv.engine.log.SegmentHeader;
import dev.logkv.engine.log.retention.LoadedFiles;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds the log position at which a change feed starts, using the segment headers. Engine threads
 * only.
 */
public final class FeedSeek {

    private FeedSeek() {}

    /**
     * Returns the start of the segment in which the log continues after a sequence number.
     *
     * @param afterSequence the sequence number of an existing operation, or the last one before the
     *     log starts
     * @return null if that part of the log has been deleted
     */
    public static @Nullable LogPosition before(Directory directory, long afterSequence)
            throws IOException {
        for (SegmentHeader header : headers(directory, ignored -> true)) {
            if (header.firstSequence() <= afterSequence + 1) {
                return at(header);
            }
        }
        return null;
    }

    /**
     * Returns the oldest position from which the log is complete, including bulk loads; null if
     * there is no segment.
     */
    public static @Nullable LogPosition oldest(Directory directory, LoadedFiles loads)
            throws IOException {
        List<SegmentHeader> headers = headers(directory, loads::isComplete);
        return headers.isEmpty() ? null : at(headers.getLast());
    }

    /** Returns the headers from the newest back to the first gap. */
    private static List<SegmentHeader> headers(Directory directory, Loads loads)
            throws IOException {
        LogFiles files = LogFiles.of(directory);
        List<SegmentHeader> headers = new ArrayList<>();
        for (long number : files.numbers().reversed()) {
            SegmentHeader header = files.header(number);
            boolean isPrepared = header == null && headers.isEmpty();
            boolean follows = headers.isEmpty() || follows(headers.getLast(), number, loads);
            if (header != null && follows) {
                headers.add(header);
            } else if (!isPrepared) {
                break;
            }
        }
        return headers;
    }

    /**
     * Returns whether {@code next} continues the segment with the given number without a gap. A
     * bulk load between the two is not a gap if its files were retained.
     */
    private static boolean follows(SegmentHeader next, long number, Loads loads)
            throws IOException {
        return next.previousNumber() == number
                || (next.isAfterLoad() && next.number() == number + 1 && loads.areKept(number));
    }

    /** Tests whether the files of the bulk load after a segment were retained. */
    @FunctionalInterface
    private interface Loads {
        boolean areKept(long segment) throws IOException;
    }

    private static LogPosition at(SegmentHeader header) {
        return new LogPosition(header.number(), SegmentHeader.BYTES, header.firstSequence());
    }
}
