package dev.logkv.benchmarks.shape;

import static dev.logkv.benchmarks.shape.Entries.PREFIX;
import static dev.logkv.benchmarks.shape.Entries.VALUE;
import static dev.logkv.benchmarks.shape.Entries.check;
import static dev.logkv.benchmarks.shape.Entries.expect;
import static dev.logkv.benchmarks.shape.Entries.expectKey;
import static dev.logkv.benchmarks.shape.Entries.key;

import dev.logkv.Bucket;
import dev.logkv.Entry;
import dev.logkv.LogKV;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntConsumer;

/** Shapes whose number of buckets grows with the number of steps. */
final class BucketShapes {

    private static final int STEPS_PER_BUCKET = 10;
    private static final int BATCHES = 100;

    private BucketShapes() {}

    /** Puts a key into the newest bucket, and creates a bucket in every tenth step. */
    static IntConsumer perTenant(Fixture store) {
        LogKV db = store.logkv();
        return step -> {
            db.bucket("t" + step / STEPS_PER_BUCKET).put(key(PREFIX, step), VALUE);
            if (step == store.steps() - 1) {
                expect(db.bucket("t0").get(key(PREFIX, 0)), VALUE);
            }
        };
    }

    /** Puts a key into a job's bucket and reads its first entry; drops it after ten steps. */
    static IntConsumer perJob(Fixture store) {
        LogKV db = store.logkv();
        return step -> {
            Bucket job = db.bucket("j" + step / STEPS_PER_BUCKET);
            job.put(key(PREFIX, step), VALUE);
            Entry first = job.first();
            int position = step % STEPS_PER_BUCKET;
            expectKey(first == null ? null : first.key(), PREFIX, step - position);
            if (position == STEPS_PER_BUCKET - 1) {
                check(db.dropBucket(job.name()), "a bucket is missing");
            }
        };
    }

    /**
     * Writes {@value #BATCHES} batches, each with one put for every bucket. A step is one such put
     * and a get of it, so a run of two million steps has 20,000 buckets. Batches across column
     * families are measured in https://github.com/facebook/rocksdb/issues/15204, and
     * https://github.com/facebook/rocksdb/issues/2426 asks for thousands of column families.
     */
    static IntConsumer batchOverBuckets(Fixture store) {
        LogKV db = store.logkv();
        List<Bucket> buckets = new ArrayList<>();
        for (int i = 0; i < Math.ceilDiv(store.steps(), BATCHES); i++) {
            buckets.add(db.bucket("b" + i));
        }
        return step -> {
            byte[] key = key(PREFIX, step / buckets.size());
            int position = step % buckets.size();
            if (position == 0) {
                db.write(batch -> buckets.forEach(bucket -> batch.put(bucket, key, VALUE)));
            }
            expect(buckets.get(position).get(key), VALUE);
        };
    }
}
