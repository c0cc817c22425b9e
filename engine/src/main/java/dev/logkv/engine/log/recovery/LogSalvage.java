package dev.logkv.engine.log.recovery;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.entry.Loss;
import dev.logkv.engine.log.LogAnchor;
import dev.logkv.engine.log.RecordFormat;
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
 * Reads every intact record of a corrupt log, for verification and repair. After invalid bytes it
 * searches every offset for the next record. A record's checksum includes its segment and offset,
 * which rules out false matches. A record is a complete batch, so no batch is salvaged in part.
 *
 * <p>Sequence numbers are contiguous within a segment, so the next intact record shows how many
 * operations are lost. After each gap the sink sees a new segment that starts at that record's
 * sequence number.
 *
 * <p>As in {@link LogInspection}, a gap counts as a torn tail, not as corruption, if no record
 * witnesses that it was durable.
 */
public final class LogSalvage {

    /**
     * The log position given to a loss that a crash cannot explain. It is below every durable
     * position, so the loss always counts as corruption.
     */
    private static final long NEVER_TORN = -1;

    private final List<SegmentImage> images;
    private final UUID storeId;
    private final LogSink sink;
    private final Consumer<Loss> losses;
    private final Consumer<Loss> torn;
    private final List<Missing> found = new ArrayList<>();

    /** The expected next sequence number, and whether it is known. */
    private long nextSequence;

    private boolean nextIsKnown;

    /** Best estimate of the next segment's base position. */
    private long nextPosition;

    /** The greatest durable position stored in any record so far. */
    private long durablePosition;

    /** The end of the previous segment's records, to report if operations are missing after it. */
    private @Nullable Place end;

    /** A loss whose size is unknown until the next intact operation is found. */
    private @Nullable Place pending;

    /**
     * The location and description of a problem.
     *
     * @param position its log position, or {@link #NEVER_TORN}
     */
    private record Place(String file, long offset, String problem, long position) {}

    /** A loss: where it starts and how many operations it covers. */
    private record Missing(Place place, long operations) {

        Loss toLoss() {
            return Loss.anywhere(place.file(), place.offset(), place.problem(), operations);
        }
    }

    /**
     * @param images the segments, oldest first
     * @param losses receives the losses due to corruption
     * @param torn receives the losses that a crash can explain, which were not known to be durable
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
                    "the file is missing; it is the first segment of the log",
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

    /**
     * Reports consecutive missing files as one loss, since a stray file name can imply millions.
     */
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

    /**
     * Returns the header, a substitute for a corrupt one, or null if the file is not a used segment
     * of this store.
     */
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
            boolean isFirst =
                    // The first segment's header is synced before the file gets its name, so it
                    // cannot be torn.
                    image.number() == LogAnchor.FIRST.number();
            lost(
                    image.name(),
                    0,
                    "invalid or incomplete segment header",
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
     * Returns whether a file has the recycled marker and no new records. If it still has its old
     * name, its records are already in tables.
     */
    private static boolean isUnused(SegmentImage image, SegmentHeader assumed) throws IOException {
        return image.wasToBeRecycled()
                && (!image.isRecycled() || !new RecordScanner(image, assumed).isFollowed());
    }

    /**
     * Reports a file whose length differs from its header; a truncated one has lost its tail. A
     * file that {@code SegmentTrimmer} has shortened is complete: it ends with the zero terminator
     * after its last record.
     */
    private void checkLength(SegmentImage image, SegmentHeader header) {
        long bytes = image.bytes().byteSize();
        long trimmedBytes = nextPosition - header.basePosition() + RecordFormat.HEADER_BYTES;
        if (bytes != header.capacity() && bytes != trimmedBytes) {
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
                    String problem = scanner.stop() + ", but the log continues in the next segment";
                    end = new Place(image.name(), stopped, problem, position);
                    nextPosition = position;
                    return;
                }
            }
        }
    }

    /** Records a loss. Adjacent losses in one file are reported as the first of them. */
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
     * Computes how many operations are missing before the given one, and records the loss.
     *
     * @param file the segment that contains the operation
     * @param sequence the operation's sequence number, or {@link Loss#UNKNOWN}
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
                            ? new Place(
                                    file,
                                    0,
                                    "the log is incomplete before this segment",
                                    NEVER_TORN)
                            : end;
            found.add(new Missing(place, missing));
        }
        if (sequence != Loss.UNKNOWN) {
            nextSequence = sequence;
            nextIsKnown = true;
        }
    }
}
