package dev.logkv.engine.store.background;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.cache.Residency;
import dev.logkv.engine.base.entry.SegmentId;
import dev.logkv.engine.base.fs.Cleanup;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.log.Segment;
import dev.logkv.engine.log.SegmentFiles;
import dev.logkv.engine.log.values.ValueSegment;
import dev.logkv.engine.log.values.ValueSegments;
import dev.logkv.engine.store.read.View;
import dev.logkv.engine.tree.version.SegmentMeta;
import dev.logkv.engine.tree.version.Version;
import dev.logkv.engine.tree.version.VersionChange;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

/**
 * The open value segments that a store's tables point to. Not thread-safe: guarded by the monitor
 * of the {@link TableSet} that owns it.
 */
final class SegmentSet {

    private final Directory directory;
    private final UUID storeId;
    private final Residency residency;

    /** The open segments, by id. */
    private final Map<Long, ValueSegment> open = new HashMap<>();

    SegmentSet(Directory directory, UUID storeId, Residency residency) {
        this.directory = directory;
        this.storeId = storeId;
        this.residency = residency;
    }

    /**
     * Opens the segments of a version that are not open yet. Modifies no files.
     *
     * @param names the names of the files in the directory
     * @throws LogKVException.Corruption if a segment is missing or does not match the manifest
     */
    void open(Version version, Set<String> names) throws IOException {
        for (SegmentMeta meta : version.segments()) {
            if (isOpen(meta.id())) {
                continue;
            }
            String name = SegmentFiles.name(meta.id());
            if (!names.contains(name)) {
                throw new LogKVException.Corruption(
                        name,
                        0,
                        "the file is missing, and it contained values that tables point to");
            }
            open(meta.id(), meta.fileBytes(), false);
        }
    }

    /**
     * Opens a segment that an edit adds.
     *
     * @param view a view that contains the segment, if it is a log segment
     */
    void add(VersionChange.AddSegment added, View view) throws IOException {
        if (SegmentId.isOfLog(added.id())) {
            Segment segment = view.segment(added.id());
            keep(ValueSegment.of(added.id(), segment.bytes(), segment.arena(), residency));
        } else {
            open(added.id(), added.fileBytes(), true);
        }
    }

    private void open(long id, long fileBytes, boolean fresh) throws IOException {
        ValueSegment segment = ValueSegment.open(directory, id, residency, fresh);
        try {
            segment.check(storeId, fileBytes);
        } catch (Throwable failure) {
            segment.close();
            throw failure;
        }
        keep(segment);
    }

    private void keep(ValueSegment segment) {
        try {
            open.put(segment.id(), segment);
        } catch (Throwable failure) {
            closeUnlessInLog(segment);
            throw failure;
        }
    }

    /** Undoes {@link #add} after the version edit has failed. */
    void remove(VersionChange.AddSegment added) {
        ValueSegment segment = open.remove(added.id());
        if (segment != null) {
            closeUnlessInLog(segment);
        }
    }

    /** Closes a segment unless it is a log segment. The log still owns a log segment's mapping. */
    private static void closeUnlessInLog(ValueSegment segment) {
        if (!SegmentId.isOfLog(segment.id())) {
            segment.close();
        }
    }

    boolean isOpen(long id) {
        return open.containsKey(id);
    }

    /**
     * Returns an open segment.
     *
     * @throws LogKVException.Corruption if the segment is not open, which means that no table lists
     *     it
     */
    ValueSegment segment(long id) {
        ValueSegment segment = open.get(id);
        if (segment == null) {
            throw ValueSegments.notListed(id);
        }
        return segment;
    }

    /** Returns the value segments of a version; they must be open. */
    ValueSegments of(Version version) {
        return ValueSegments.of(
                version.segments().stream().map(meta -> segment(meta.id())).toList());
    }

    /** Returns the open segments that a version does not list. */
    List<ValueSegment> unneeded(Version version) {
        return open.values().stream()
                .filter(segment -> version.segment(segment.id()) == null)
                .toList();
    }

    void forget(ValueSegment segment) {
        assert open.get(segment.id()) == segment : "the segment is not in this set";
        open.remove(segment.id());
    }

    /** Closes all segments, even if they are being read. */
    void close() throws IOException {
        Cleanup cleanup = new Cleanup();
        for (ValueSegment segment : open.values()) {
            cleanup.run(segment::close);
        }
        cleanup.finish();
        open.clear();
    }
}
