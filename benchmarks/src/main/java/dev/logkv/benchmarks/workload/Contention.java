package dev.logkv.benchmarks.workload;

import dev.logkv.Bucket;
import dev.logkv.Durability;
import dev.logkv.LogKV;
import dev.logkv.Range;
import dev.logkv.Transaction;
import dev.logkv.benchmarks.engine.Capability;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Measures what concurrency costs: a commit while few or many transactions are open, and synced
 * updates of one key or queue beside synced puts. The kinds alternate.
 */
final class Contention extends Family {

    private static final int THREADS = 32;
    private static final int COMMITS = 100_000;
    private static final int SYNCED_WRITES = 6_400;

    private static final byte[] PUT = {-1, 0};
    private static final byte[] ADDED = {-1, 1};
    private static final byte[] COMPUTED = {-1, 2};

    Contention() {
        super("contention", List.of("contention"), Capability.LOGKV_API);
    }

    @Override
    public void run(Session session, int step) {
        Plan plan = session.plan();
        Map<String, List<Double>> samples = new LinkedHashMap<>();
        try (Subject subject = Subject.of(session.openWithBackgroundSync(), plan)) {
            LogKV db = subject.engine().logkv();
            for (int span = 0; span <= plan.standalone().spans(); span++) {
                if (span == 1) {
                    samples.clear(); // the first one is the warm-up
                }
                measure(db)
                        .forEach(
                                (name, value) ->
                                        samples.computeIfAbsent(name, _ -> new ArrayList<>())
                                                .add(value));
            }
        }
        Map<String, Double> figures = new HashMap<>();
        samples.forEach((name, values) -> figures.putAll(Samples.spread(name, values)));
        session.report(name(), figures);
    }

    private static Map<String, Double> measure(LogKV db) {
        db.delete(ADDED);
        db.delete(COMPUTED);
        Bucket queue = db.bucket("queue");
        IntStream.range(0, SYNCED_WRITES).forEach(i -> queue.put(key(i), PUT));
        Map<String, Double> figures =
                Map.of(
                        "commit ns, 50 open", commitNanos(db, 50),
                        "commit ns, 20,000 open", commitNanos(db, 20_000),
                        "synced puts / s", rate(() -> db.put(PUT, PUT, Durability.SYNC)),
                        "synced adds / s", rate(() -> db.add(ADDED, 1, Durability.SYNC)),
                        "synced takes / s",
                                rate(
                                        () ->
                                                Objects.requireNonNull(
                                                        queue.takeFirst(
                                                                Range.all(), Durability.SYNC))),
                        "synced transactions / s",
                                rate(
                                        () ->
                                                db.compute(
                                                        COMPUTED,
                                                        Contention::increment,
                                                        Durability.SYNC)));
        Subject.expect("adds", SYNCED_WRITES, db.add(ADDED, 0));
        Subject.expect("transactions", SYNCED_WRITES, db.add(COMPUTED, 0));
        Subject.expect("entries left", 0, queue.first(Range.all()) == null ? 0 : 1);
        return figures;
    }

    /** Returns the time of a commit, among transactions that each read and write their own key. */
    private static double commitNanos(LogKV db, int open) {
        long nanos = 0;
        for (int done = 0; done < COMMITS; done += open) {
            List<Transaction> all = new ArrayList<>();
            for (int i = 0; i < open; i++) {
                Transaction transaction = db.begin();
                all.add(transaction.put(key(i), increment(transaction.get(key(i)))));
            }
            long began = System.nanoTime();
            all.forEach(Transaction::commit);
            nanos += System.nanoTime() - began;
        }
        return (double) nanos / COMMITS;
    }

    private static double rate(Runnable write) {
        long began = System.nanoTime();
        try (ExecutorService threads = Executors.newFixedThreadPool(THREADS)) {
            for (Future<Object> done :
                    threads.invokeAll(
                            Collections.nCopies(SYNCED_WRITES, Executors.callable(write)))) {
                done.get();
            }
        } catch (InterruptedException | ExecutionException e) {
            throw new IllegalStateException(e);
        }
        return SYNCED_WRITES * 1e9 / (System.nanoTime() - began);
    }

    private static byte[] increment(byte @Nullable [] counter) {
        return key(counter == null ? 1 : ByteBuffer.wrap(counter).getLong() + 1);
    }

    private static byte[] key(long number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
    }
}
