package dev.logkv.engine.log.recovery;

import dev.logkv.LogKVException;
import dev.logkv.engine.entry.Loss;
import dev.logkv.engine.log.LogAnchor;
import dev.logkv.engine.log.RecordScanner;
import dev.logkv.engine.log.SegmentFiles;
import dev.logkv.engine.log.SegmentHeader;
import dev.logkv.engine.log.SegmentImage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Takes every whole record of a log, before damage and after it. Each record is checked by itself,
 * with its place in its segment, so none is taken for what it is not; and as it is a whole batch,
 * no batch comes in part. What is not a record is searched for the next one at every offset.
 *
 * <p>The operations of a segment have numbers without gaps, so the next record tells how many are
 * missing. A sink sees a new segment after each gap, which begins with the number of its first
 * operation.
 *
 * <p>What a crash can have left is told apart from damage as {@link LogInspection} does it: no
 * record knew that the log was durable up to there.
 */
public final class LogSalvage {

    /** The position of what no crash explains: before all that can be known to be durable. */
    private static final long NEVER_TORN = -1;

    private final List<SegmentImage> images;
    private final UUID storeId;
    private final LogSink sink;
    private final Consumer<Loss> losses;
    private final Consumer<Loss> torn;
    private final List<Missing> found = new ArrayList<>();

    /** Number of the operation that comes next, and whether anything tells so. */
    private long nextSequence;

    private boolean nextIsKnown;

    /** Log position where the next segment begins, as far as anything tells. */
    private long nextPosition;

    /** The greatest log position that a record knew to be durable. */
    private long durablePosition;

    /** Where the records of the last segment end, should the next one miss some before it. */
    private @Nullable Place end;

    /** What is missing before the next operation; how much, shows when that was found. */
    private @Nullable Place pending;

    /**
     * A place where something is wrong.
     *
     * @param position where that is in the log, or {@link #NEVER_TORN}
     */
    private record Place(String file, long offset, String problem, long position) {}

    /** Something that is missing from a place on. */
    private record Missing(Place place, long operations) {

        Loss toLoss() {
            return Loss.anywhere(place.file(), place.offset(), place.problem(), operations);
        }
    }

    /**
     * @param images oldest first
     * @param losses takes what is damaged
     * @param torn takes what a crash may have left, and nobody was promised
     */
    public LogSalvage(
            List<SegmentImage> images,
            UUID storeId,
            LogSink sink,
            Consumer<Loss> losses,
            Consumer<Loss> torn) {
        this.images = images;
        this.storeId = storeId;
        this.sink = sink;
        this.losses = losses;
        this.torn = torn;
    }

    /** See {@link StoredLog#salvage}. */
    public void run(@Nullable LogAnchor anchor, long firstSequence) throws IOException {
        nextIsKnown = anchor != null;
        nextSequence = anchor == null ? firstSequence : anchor.firstSequence();
        nextPosition = anchor == null ? 0 : anchor.basePosition();
        long expected = anchor == null ? 0 : anchor.number();
        boolean isNew = images.isEmpty() && LogAnchor.FIRST.equals(anchor);
        if (images.isEmpty() && anchor != null && !isNew) {
            lost(
                    SegmentFiles.name(expected),
                    0,
                    "the file is missing, and the log begins with it",
                    NEVER_TORN);
        }
        for (SegmentImage image : images) {
            if (expected > 0 && expected < image.number()) {
                missing(expected, image.number() - 1);
            }
            expected = image.number() + 1;
            if (!image.isBlank() || image.isRecycled()) {
                segment(image);
            } else if (image.number() != images.getLast().number()) {
                lost(image.name(), 0, "it is empty, but later segments exist", nextPosition);
            }
        }
        settle("", Loss.UNKNOWN);
        for (Missing missing : found) {
            boolean wasDurable = missing.place().position() < durablePosition;
            (wasDurable ? losses : torn).accept(missing.toLoss());
        }
    }

    /** One loss for all of a row: the name of a file may say that it is the millionth. */
    private void missing(long first, long last) {
        lost(
                SegmentFiles.name(first),
                0,
                first == last
                        ? "the file is missing"
                        : "the file is missing, and so are all others up to "
                                + SegmentFiles.name(last),
                NEVER_TORN);
    }

    private void segment(SegmentImage image) {
        try {
            SegmentHeader header = headerOf(image);
            if (header != null) {
                records(image, header);
                checkLength(image, header);
            }
        } catch (LogKVException.Corruption problem) {
            lost(problem.file(), problem.offset(), problem.problem(), NEVER_TORN);
        } catch (IOException e) {
            lost(image.name(), 0, "it cannot be read: " + e.getMessage(), NEVER_TORN);
        }
    }

    /** Returns the header, or one that takes its place, or null if this is no segment of ours. */
    private @Nullable SegmentHeader headerOf(SegmentImage image) throws IOException {
        long bytes = image.bytes().byteSize();
        if (bytes < SegmentHeader.BYTES) {
            lost(image.name(), bytes, "the file ends within its header", NEVER_TORN);
            return null;
        }
        if (!image.hasIntactHeader()) {
            SegmentHeader assumed =
                    new SegmentHeader(
                            storeId,
                            image.number(),
                            nextSequence,
                            nextPosition,
                            0,
                            bytes,
                            image.number() - 1,
                            0,
                            0);
            if (isUnused(image, assumed)) {
                return null;
            }
            boolean isFirst = image.number() == LogAnchor.FIRST.number(); // had it before its name
            lost(
                    image.name(),
                    0,
                    "the header of the segment is damaged or incomplete",
                    isFirst ? NEVER_TORN : nextPosition);
            return assumed;
        }
        SegmentHeader header = image.header();
        if (!header.storeId().equals(storeId)) {
            lost(image.name(), 0, "it belongs to another store, " + header.storeId(), NEVER_TORN);
            return null;
        }
        settle(image.name(), header.firstSequence());
        return header;
    }

    /**
     * Returns whether a file was recycled and holds nothing of its new use; or was to be, and has
     * its old name: what it holds is in tables then.
     */
    private static boolean isUnused(SegmentImage image, SegmentHeader assumed) throws IOException {
        return image.wasToBeRecycled()
                && (!image.isRecycled() || !new RecordScanner(image, assumed).isFollowed());
    }

    /** What came after the end of a file that was shortened is missing. */
    private void checkLength(SegmentImage image, SegmentHeader header) {
        if (header.capacity() != image.bytes().byteSize()) {
            LogKVException.Corruption other = image.lengthIsWrong(header.capacity());
            lost(image.name(), other.offset(), other.problem(), NEVER_TORN);
        }
    }

    private void records(SegmentImage image, SegmentHeader header) throws IOException {
        RecordScanner scanner = new RecordScanner(image, header);
        boolean continues = false;
        while (true) {
            if (scanner.next()) {
                if (!continues) {
                    settle(image.name(), scanner.firstSequence());
                    sink.segment(header.withFirstSequence(scanner.firstSequence()), image.bytes());
                }
                continues = true;
                sink.record(scanner);
                nextSequence = scanner.nextSequence();
                nextIsKnown = true;
                durablePosition = Math.max(durablePosition, scanner.durablePosition());
            } else {
                long stopped = scanner.end();
                long position = header.basePosition() + stopped;
                boolean isFollowed = scanner.resume();
                if (isFollowed || !scanner.stoppedAtBlank()) {
                    lost(image.name(), stopped, scanner.stop(), position);
                }
                continues = false;
                if (!isFollowed) {
                    String problem = scanner.stop() + ", and the next segment follows";
                    end = new Place(image.name(), stopped, problem, position);
                    nextPosition = position;
                    return;
                }
            }
        }
    }

    /** Remembers that something is missing; of neighbours in one file, the first. */
    private void lost(String file, long offset, String problem, long position) {
        if (pending != null && !pending.file().equals(file)) {
            settle("", Loss.UNKNOWN);
        }
        if (pending == null) {
            pending = new Place(file, offset, problem, position);
        } else if (position == NEVER_TORN) {
            pending = new Place(file, pending.offset(), pending.problem(), position);
        }
    }

    /**
     * Finds out how much is missing before an operation.
     *
     * @param file the segment that the operation is in
     * @param sequence number of the operation, or {@link Loss#UNKNOWN}
     */
    private void settle(String file, long sequence) {
        boolean isCounted = nextIsKnown && sequence != Loss.UNKNOWN;
        long missing = isCounted ? Math.max(0, sequence - nextSequence) : Loss.UNKNOWN;
        if (pending != null) {
            found.add(new Missing(pending, missing));
            pending = null;
        } else if (missing > 0) {
            Place place =
                    end == null
                            ? new Place(file, 0, "the log before it is not complete", NEVER_TORN)
                            : end;
            found.add(new Missing(place, missing));
        }
        if (sequence != Loss.UNKNOWN) {
            nextSequence = sequence;
            nextIsKnown = true;
        }
    }
}
