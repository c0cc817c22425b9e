package dev.logkv.cli.feed;

import dev.logkv.Batch;
import dev.logkv.Bucket;
import dev.logkv.Change;
import dev.logkv.LogKV;
import dev.logkv.Range;

/** Translates the {@link Change}s of a feed or batch file into batch operations. */
public final class Changes {

    private Changes() {}

    /**
     * Adds a change to a batch. Only a put creates its bucket; a deletion in a missing bucket is
     * skipped. A batch cannot drop a bucket, so a drop becomes a deletion of all its keys.
     */
    public static void add(Change change, LogKV db, Batch batch) {
        String name = change.bucket();
        Bucket bucket = change instanceof Change.Put ? db.bucket(name) : db.findBucket(name);
        if (bucket == null) {
            return;
        }
        switch (change) {
            case Change.Put put when put.expiry() != null ->
                    batch.put(bucket, put.key(), put.value(), put.expiry());
            case Change.Put put -> batch.put(bucket, put.key(), put.value());
            case Change.Delete delete -> batch.delete(bucket, delete.key());
            case Change.DeleteRange delete -> batch.deleteRange(bucket, delete.range());
            case Change.DropBucket _ -> batch.deleteRange(bucket, Range.all());
        }
    }
}
