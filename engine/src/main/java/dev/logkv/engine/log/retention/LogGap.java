package dev.logkv.engine.log.retention;

import dev.logkv.engine.log.LogFiles;
import dev.logkv.engine.log.LogPosition;
import dev.logkv.engine.log.RecordFormat;
import dev.logkv.engine.log.SegmentHeader;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Says that a part of the log is gone that somebody still wanted to read: the store was done with
 * it, and nobody held it, or not long enough. Or the files were replaced by those of another
 * history.
 */
@SuppressWarnings("serial") // nobody serializes it
public final class LogGap extends IOException {

    private final LogPosition wanted;
    private final @Nullable LogPosition first;
    private final boolean isReplaced;

    private LogGap(LogPosition wanted, @Nullable LogPosition first, boolean isReplaced) {
        super(
                "the log is gone from operation %s on%s"
                        .formatted(
                                wanted.nextSequence(),
                                first == null ? "" : " up to " + first.nextSequence()));
        this.wanted = wanted;
        this.first = first;
        this.isReplaced = isReplaced;
    }

    /** Returns the gap after a position, or null if every operation after it is there. */
    public static @Nullable LogGap after(LogFiles files, LogPosition wanted) throws IOException {
        try {
            resume(files, wanted);
            return null;
        } catch (LogGap gap) {
            return gap;
        }
    }

    /**
     * Returns a position itself, or the start of a later segment if the deleted ones before that
     * had no operation after the position: only marks, or nothing.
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

    /** Returns the gap where the files do not continue the log that was read up to a position. */
    public static LogGap ofReplaced(LogPosition wanted) {
        return new LogGap(wanted, null, true);
    }

    /**
     * Returns the gap where a bulk load is missing that nobody has kept.
     *
     * @param wanted where the log ends before it
     * @param sequence of all that was loaded
     */
    public static LogGap ofLoad(LogPosition wanted, long sequence) {
        return new LogGap(wanted, new LogPosition(wanted.segment() + 1, 0, sequence + 1), false);
    }

    /** Returns whether a segment begins right after what was read to its end. */
    public static boolean continues(SegmentHeader header, LogPosition end) {
        return header.previousNumber() == end.segment()
                && header.previousBytes() == end.offset()
                && header.firstSequence() == end.nextSequence();
    }

    /** Returns whether the files have another history, rather than a shorter one. */
    public boolean isReplaced() {
        return isReplaced;
    }

    /** Returns from where on the log was wanted. */
    public LogPosition wanted() {
        return wanted;
    }

    /** Returns the first position after the gap, or null if there is none yet. */
    public @Nullable LogPosition first() {
        return first;
    }
}
