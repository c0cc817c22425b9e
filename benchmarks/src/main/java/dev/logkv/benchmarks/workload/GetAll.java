package dev.logkv.benchmarks.workload;

import dev.logkv.LogKV;
import dev.logkv.benchmarks.engine.Capability;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Compares one {@code getAll} of 100 random keys with 100 gets, alternately, on a compacted store.
 */
final class GetAll extends Family {

    private static final int KEYS = 100;

    GetAll() {
        super("get-all", List.of("get-all"), Capability.LOGKV_API);
    }

    @Override
    public void run(Session session, int step) {
        Plan plan = session.plan();
        int calls = Math.max(1, plan.operations() / KEYS);
        var random = new SplittableRandom(plan.seed());
        var single = new ArrayList<Double>();
        var batched = new ArrayList<Double>();
        try (Subject subject = Subject.of(session.openWithBackgroundSync(), plan)) {
            session.fill("load", subject, plan.entries());
            LogKV db = subject.engine().logkv();
            db.compact();
            for (int span = 0; span <= plan.standalone().spans(); span++) {
                double singleNanos = 0;
                double batchedNanos = 0;
                for (int i = 0; i < calls; i++) {
                    singleNanos += timeGets(db, keys(subject, random));
                    batchedNanos += timeGetAll(db, keys(subject, random));
                }
                if (span > 0) { // the first one is the warm-up
                    single.add(singleNanos / calls / KEYS);
                    batched.add(batchedNanos / calls / KEYS);
                }
            }
        }
        var figures = new HashMap<>(Samples.spread("get ns / key", single));
        figures.putAll(Samples.spread("getAll ns / key", batched));
        session.report(name(), figures);
    }

    private static List<byte[]> keys(Subject subject, SplittableRandom random) {
        return random.ints(KEYS, 0, subject.model().count()).mapToObj(subject.keys()::key).toList();
    }

    private static double timeGets(LogKV db, List<byte[]> keys) {
        long began = System.nanoTime();
        int found = 0;
        for (byte[] key : keys) {
            found += db.get(key) == null ? 0 : 1;
        }
        return nanosSince(began, found);
    }

    private static double timeGetAll(LogKV db, List<byte[]> keys) {
        long began = System.nanoTime();
        int found = 0;
        for (byte[] value : db.getAll(keys)) {
            found += value == null ? 0 : 1;
        }
        return nanosSince(began, found);
    }

    private static double nanosSince(long began, int found) {
        Subject.expect("keys found", KEYS, found);
        return (double) (System.nanoTime() - began);
    }
}
