package dev.logkv.engine.log.recovery;

import dev.logkv.Event;
import dev.logkv.LogKVException;
import dev.logkv.engine.base.entry.Loss;
import dev.logkv.engine.base.fs.Cleanup;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.log.LogAnchor;
import dev.logkv.engine.log.SegmentFiles;
import dev.logkv.engine.log.SegmentImage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A log's segments, mapped read-only for verification or salvage. Modifies nothing on disk. The
 * bytes passed to a {@link LogSink} stay readable until this is closed. Engine threads only.
 */
public final class StoredLog implements AutoCloseable {

    private final List<SegmentImage> images;

    private StoredLog(List<SegmentImage> images) {
        this.images = images;
    }

    /**
     * Opens the segments in a directory.
     *
     * @param from the lowest segment number to include
     */
    public static StoredLog open(Directory directory, long from) throws IOException {
        StoredLog log = new StoredLog(new ArrayList<>());
        try {
            for (String name : directory.list()) {
                long number = SegmentFiles.number(name).orElse(-1);
                if (number >= from) {
                    log.images.add(SegmentImage.open(directory, number, false));
                }
            }
            return log;
        } catch (Throwable failure) {
            Cleanup.after(failure, log::close);
            throw failure;
        }
    }

    /** Returns the names of the files, oldest first. */
    public List<String> names() {
        return images.stream().map(SegmentImage::name).toList();
    }

    /** Returns the total size of the files in bytes. */
    public long bytes() {
        return images.stream().mapToLong(image -> image.bytes().byteSize()).sum();
    }

    /** Returns the store id in the first intact segment header, or null if there is none. */
    public @Nullable UUID storeId() throws IOException {
        for (SegmentImage image : images) {
            if (image.hasIntactHeader()) {
                return image.header().storeId();
            }
        }
        return null;
    }

    /**
     * Returns the anchor of the oldest segment, or null if there is none or its header is corrupt.
     */
    public @Nullable LogAnchor anchor() throws IOException {
        return images.isEmpty() || !images.getFirst().hasIntactHeader()
                ? null
                : LogAnchor.at(images.getFirst().header());
    }

    /**
     * Validates the log as an open would, see {@link LogInspection}.
     *
     * @param sink receives the records up to the end of the log or the first invalid bytes
     * @return the torn tail that an open would truncate, or null
     * @throws LogKVException.Corruption if an open would fail
     * @throws LogKVException.UnsupportedFormat if a newer release wrote one of the files
     */
    public Event.@Nullable TailCut inspect(UUID storeId, LogAnchor anchor, LogSink sink)
            throws IOException {
        if (images.isEmpty()) {
            if (anchor.equals(LogAnchor.FIRST)) {
                return null; // an open would create the log
            }
            throw LogInspection.beginningIsMissing(anchor);
        }
        return LogInspection.of(images, storeId, anchor, sink).cut();
    }

    /**
     * Reads every intact record, including those after corruption, see {@link LogSalvage}.
     *
     * @param anchor the start of the log, or null if it is unknown
     * @param firstSequence used without an anchor; greater than all sequence numbers in tables
     * @param losses receives the losses due to corruption
     * @param torn receives the losses that a crash can explain, such as a torn tail
     * @throws LogKVException.UnsupportedFormat if a newer release wrote one of the files
     */
    public void salvage(
            UUID storeId,
            @Nullable LogAnchor anchor,
            long firstSequence,
            LogSink sink,
            Consumer<Loss> losses,
            Consumer<Loss> torn)
            throws IOException {
        new LogSalvage(images, storeId, sink, losses, torn).run(anchor, firstSequence);
    }

    @Override
    public void close() throws IOException {
        for (SegmentImage image : images) {
            image.close();
        }
    }
}
