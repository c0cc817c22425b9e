package dev.logkv.engine.log.retention;

import dev.logkv.engine.log.LogFiles;
import dev.logkv.engine.log.LogPosition;
import dev.logkv.engine.log.RecordFormat;
import dev.logkv.engine.log.SegmentHeader;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when a reader needs a part of the log that no longer exists. Either the segments were
 * released because no hold covered them long enough, or the files were replaced by those of another
 * timeline.
 */
@SuppressWarnings("serial") // never serialized
public final class LogGap extends IOException {

    private final LogPosition wanted;
    private final @Nullable LogPosition first;
    private final boolean isReplaced;

    private LogGap(LogPosition wanted, @Nullable LogPosition first, boolean isReplaced) {
        super(
                "the log no longer has the operations from sequence number %s%s"
                        .formatted(
                                wanted.nextSequence(),
                                first == null ? " on" : "; it resumes at " + first.nextSequence()));
        this.wanted = wanted;
        this.first = first;
        this.isReplaced = isReplaced;
    }

    /** Returns the gap after a position, or null if every later operation is still in the log. */
    public static @Nullable LogGap after(LogFiles files, LogPosition wanted) throws IOException {
        try {
            resume(files, wanted);
            return null;
        } catch (LogGap gap) {
            return gap;
        }
    }

    /**
     * Returns where to resume reading: the position itself, or the start of a later segment if the
     * deleted segments in between had no operations after the position.
     *
     * @throws LogGap if an operation is missing
     */
    public static LogPosition resume(LogFiles files, LogPosition wanted) throws IOException {
        List<Long> numbers = files.numbers();
        if (numbers.isEmpty() || numbers.getLast() < wanted.segment()) {
            throw ofReplaced(wanted); // a store never deletes its newest segment
        }
        long first = numbers.getLast();
        for (long number : numbers.reversed()) {
            first = number >= first - 1 ? number : first;
        }
        if (first <= wanted.segment()) {
            return wanted;
        }
        SegmentHeader header = files.header(first);
        if (header == null) {
            if (!files.numbers().contains(first)) {
                return resume(files, wanted); // deleted since it was listed
            }
            throw new LogGap(wanted, null, false);
        }
        if (header.firstSequence() > wanted.nextSequence()) {
            throw new LogGap(wanted, LogPosition.at(header), false);
        }
        long markBytes =
                header.previousNumber() == wanted.segment()
                        ? header.previousBytes() - wanted.offset()
                        : 0;
        if (header.firstSequence() < wanted.nextSequence()
                || markBytes < 0
                || markBytes % RecordFormat.HEADER_BYTES != 0) {
            throw ofReplaced(wanted);
        }
        return LogPosition.at(header);
    }

    /** Returns the gap for files that do not continue the log that was read up to a position. */
    public static LogGap ofReplaced(LogPosition wanted) {
        return new LogGap(wanted, null, true);
    }

    /**
     * Returns the gap for a bulk load whose files were not kept.
     *
     * @param wanted the end of the log before the load
     * @param sequence the sequence number of the loaded entries
     */
    public static LogGap ofLoad(LogPosition wanted, long sequence) {
        return new LogGap(wanted, new LogPosition(wanted.segment() + 1, 0, sequence + 1), false);
    }

    /** Returns whether a segment directly follows the given end of its predecessor. */
    public static boolean continues(SegmentHeader header, LogPosition end) {
        return header.previousNumber() == end.segment()
                && header.previousBytes() == end.offset()
                && header.firstSequence() == end.nextSequence();
    }

    /** Returns whether the files belong to another timeline, as opposed to having been released. */
    public boolean isReplaced() {
        return isReplaced;
    }

    /** Returns the position that the reader asked for. */
    public LogPosition wanted() {
        return wanted;
    }

    /** Returns the first position after the gap, or null if there is none yet. */
    public @Nullable LogPosition first() {
        return first;
    }
}
