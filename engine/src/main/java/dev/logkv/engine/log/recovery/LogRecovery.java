package dev.logkv.engine.log.recovery;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.fs.Cleanup;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.log.LogAnchor;
import dev.logkv.engine.log.RecoveredLog;
import dev.logkv.engine.log.Segment;
import dev.logkv.engine.log.SegmentFiles;
import dev.logkv.engine.log.SegmentHeader;
import dev.logkv.engine.log.SegmentImage;
import dev.logkv.engine.log.retention.SegmentFactory;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.UUID;

/**
 * Recovers the log when a store opens: lists the segments, {@linkplain LogInspection scans} them
 * and {@linkplain TornTailRepair truncates} a torn tail. Recovery can itself crash at any point and
 * be run again.
 *
 * <p>Segments before the {@link LogAnchor} are flushed and are not read. Hard-linked segments are
 * first replaced with copies, see {@link LinkedSegments}.
 */
public final class LogRecovery {

    private final Directory directory;
    private final SegmentFactory factory;
    private final LogSink sink;

    public LogRecovery(Directory directory, SegmentFactory factory, LogSink sink) {
        this.directory = directory;
        this.factory = factory;
        this.sink = sink;
    }

    /**
     * Recovers the log, or creates the log of a new store.
     *
     * @param storeId the store id, which every segment must have
     * @param anchor the start of the log; {@link LogAnchor#FIRST} without any segment means a new
     *     store
     * @param segmentBytes the capacity of new segments
     * @throws LogKVException.Corruption if durable bytes are corrupt; nothing was changed
     * @throws LogKVException.UnsupportedFormat if a newer release wrote the log; nothing was
     *     changed
     */
    public RecoveredLog recover(UUID storeId, LogAnchor anchor, long segmentBytes, long nowMillis)
            throws IOException {
        List<Long> numbers = new ArrayList<>();
        List<String> obsolete = new ArrayList<>();
        List<String> unfinished = new ArrayList<>();
        for (String name : directory.list()) {
            OptionalLong number = SegmentFiles.number(name);
            if (number.isPresent() && number.getAsLong() < anchor.number()) {
                obsolete.add(name);
            } else if (number.isPresent()) {
                numbers.add(number.getAsLong());
            } else if (SegmentFiles.isUnfinished(name)) {
                unfinished.add(name);
            }
        }
        RecoveredLog recovered;
        if (!numbers.isEmpty()) {
            SegmentHeader first = anchor.header(storeId, nowMillis, segmentBytes);
            recovered = recoverExisting(first, numbers, obsolete);
        } else if (anchor.equals(LogAnchor.FIRST)) {
            recovered = startNew(storeId, segmentBytes, nowMillis);
        } else {
            throw LogInspection.beginningIsMissing(anchor);
        }
        try {
            deleteUnfinished(unfinished);
            return recovered;
        } catch (Throwable failure) {
            Cleanup.after(failure, recovered::close);
            throw failure;
        }
    }

    private void deleteUnfinished(List<String> names) throws IOException {
        for (String name : names) {
            directory.deleteIfPresent(name);
        }
    }

    private RecoveredLog startNew(UUID storeId, long segmentBytes, long nowMillis)
            throws IOException {
        SegmentHeader header = LogAnchor.FIRST.header(storeId, nowMillis, segmentBytes);
        Segment first = factory.createFirst(header);
        RecoveredLog started =
                new RecoveredLog(
                        List.of(first),
                        header.firstSequence(),
                        first.endPosition(),
                        first.endPosition(),
                        first.endPosition(),
                        null,
                        null,
                        List.of());
        try {
            sink.segment(header, first.bytes());
            return started;
        } catch (Throwable failure) {
            Cleanup.after(failure, started::close);
            throw failure;
        }
    }

    private RecoveredLog recoverExisting(
            SegmentHeader first, List<Long> numbers, List<String> obsolete) throws IOException {
        List<SegmentImage> images = new ArrayList<>();
        new LinkedSegments(directory).separate(numbers);
        try {
            for (long number : numbers) {
                images.add(SegmentImage.open(directory, number, true));
            }
            LogInspection inspection =
                    LogInspection.of(images, first.storeId(), LogAnchor.at(first), sink);
            return new TornTailRepair(directory, images, inspection, first, sink).repair(obsolete);
        } catch (Throwable failure) {
            for (SegmentImage image : images) {
                Cleanup.after(failure, image::close);
            }
            throw failure;
        }
    }
}
