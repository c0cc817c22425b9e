package dev.logkv.benchmarks.workload;

import dev.logkv.ChangeBatch;
import dev.logkv.ChangeFeed;
import dev.logkv.FeedStart;
import dev.logkv.LogKV;
import dev.logkv.benchmarks.engine.Capability;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;

/**
 * Measures how much a change feed slows a writer that overwrites random keys. Intervals without a
 * feed, with a consumer that keeps up, and with an idle consumer alternate. Rates exclude the time
 * that a rate-limited writer sleeps.
 */
final class FeedCost extends Family {

    private static final String NONE = "feed-none";
    private static final String READING = "feed-reading";
    private static final String IDLE = "feed-idle";
    private static final String FEED = "cost";
    private static final int PUTS_PER_CLOCK_READ = 1_000;
    private static final int BATCHES_PER_ACKNOWLEDGEMENT = 100_000;

    FeedCost() {
        super("feed", List.of(NONE, READING, IDLE), Capability.LOGKV_API);
    }

    @Override
    public void run(Session session, int step) {
        Plan plan = session.plan();
        try (Subject subject = Subject.of(session.openWithBackgroundSync(), plan)) {
            session.fill("load", subject, plan.entries());
            span(READING, subject, plan); // warm-up
            var rates = new LinkedHashMap<String, List<Double>>();
            for (int i = 0; i < plan.standalone().spans(); i++) {
                for (String workload : workloads()) {
                    rates.computeIfAbsent(workload, _ -> new ArrayList<>())
                            .add(span(workload, subject, plan));
                }
            }
            rates.forEach(
                    (workload, samples) ->
                            session.report(workload, Samples.spread("puts / s", samples)));
        }
    }

    private static double span(String workload, Subject subject, Plan plan) {
        if (workload.equals(NONE)) {
            return write(subject, plan);
        }
        LogKV db = subject.engine().logkv();
        try (ChangeFeed feed = db.changes(FEED, FeedStart.now())) {
            var stopped = new AtomicBoolean(workload.equals(IDLE));
            var consumer =
                    CompletableFuture.runAsync(
                            () -> consume(feed, stopped), Thread.ofPlatform()::start);
            try {
                return write(subject, plan);
            } finally {
                stopped.set(true);
                consumer.join();
            }
        } finally {
            db.dropFeed(FEED);
        }
    }

    /** Writes for one interval, and returns the puts per second of busy time. */
    private static double write(Subject subject, Plan plan) {
        long rate = plan.standalone().putsPerSecond();
        byte[] key = new byte[Keys.BYTES];
        byte[] value = subject.values().value(0, (byte) 0);
        long began = System.nanoTime();
        long busyNanos = 0;
        long puts = 0;
        do {
            long now = System.nanoTime();
            for (int i = 0; i < PUTS_PER_CLOCK_READ; i++) {
                long entry = Mix.below(subject.model().count(), began, puts++);
                subject.engine().put(subject.keys().key(entry, key), value);
            }
            long ended = System.nanoTime();
            busyNanos += ended - now;
            if (rate > 0) {
                LockSupport.parkNanos(began + (long) (puts * 1e9 / rate) - ended);
            }
        } while (Session.millisSince(began) < plan.standalone().spanSeconds() * 1e3);
        return puts * 1e9 / busyNanos;
    }

    private static void consume(ChangeFeed feed, AtomicBoolean stopped) {
        try {
            long batches = 0;
            while (!stopped.get()) {
                ChangeBatch batch = feed.next(Duration.ofMillis(100));
                if (batch != null) {
                    Subject.expect("changes in a batch", 1, batch.changes().size());
                }
                if (batch == null || ++batches % BATCHES_PER_ACKNOWLEDGEMENT == 0) {
                    feed.acknowledge();
                }
            }
        } catch (InterruptedException e) {
            throw new IllegalStateException(e); // nothing interrupts this thread
        }
    }
}
