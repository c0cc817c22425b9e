package dev.logkv.cli.feed;

import dev.logkv.Bucket;
import dev.logkv.Change;
import dev.logkv.Cursor;
import dev.logkv.LogKV;
import dev.logkv.Range;
import dev.logkv.Snapshot;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Writes all buckets of a snapshot as batches, for {@code changes} and {@code export --all}. */
public final class SnapshotLines {

    private static final int BATCH_ENTRIES = 1_000;

    /** A batch also ends after this much output, because its reader holds it in memory. */
    private static final int BATCH_BYTES = 4 << 20;

    private SnapshotLines() {}

    /**
     * Writes a {@code clear}, then the entries. The caller writes the line that ends the snapshot.
     *
     * @param onEntry is called after each entry
     */
    public static void write(
            LogKV db, Snapshot snapshot, BatchLineWriter lines, boolean isExport, Runnable onEntry)
            throws IOException {
        lines.clear(isExport);
        lines.commit();
        List<String> buckets = new ArrayList<>(db.bucketNames());
        buckets.addFirst("");
        for (String name : buckets) {
            Bucket bucket = db.findBucket(name);
            if (bucket != null && !name.equals(AppliedChanges.BUCKET)) {
                try (Cursor cursor = snapshot.scan(bucket, Range.all())) {
                    writeBucket(name, cursor, lines, onEntry);
                }
            }
        }
    }

    private static void writeBucket(
            String name, Cursor cursor, BatchLineWriter lines, Runnable onEntry)
            throws IOException {
        boolean hasEntry = cursor.next();
        if (!hasEntry && !name.isEmpty()) {
            lines.bucket(name);
            lines.commit();
        }
        while (hasEntry) {
            long end = lines.bytes() + BATCH_BYTES;
            for (int i = 0; hasEntry && i < BATCH_ENTRIES && lines.bytes() < end; i++) {
                lines.change(new Change.Put(name, cursor.key(), cursor.value(), cursor.expiry()));
                onEntry.run();
                hasEntry = cursor.next();
            }
            lines.commit();
        }
    }
}
