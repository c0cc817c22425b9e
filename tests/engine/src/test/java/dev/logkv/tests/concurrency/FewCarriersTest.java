package dev.logkv.tests.concurrency;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Bucket;
import dev.logkv.ChangeFeed;
import dev.logkv.Codec;
import dev.logkv.Durability;
import dev.logkv.FeedStart;
import dev.logkv.Index;
import dev.logkv.KeyCodec;
import dev.logkv.LogKV;
import dev.logkv.Migration;
import dev.logkv.Options;
import dev.logkv.ProgressListener;
import dev.logkv.Range;
import dev.logkv.TypedBucket;
import dev.logkv.TypedEntry;
import dev.logkv.build.ChildJvm;
import dev.logkv.build.Effort;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs 10,000 virtual threads on a fixed number of carriers, also inside monitors. */
@Tag("long")
final class FewCarriersTest {

    private static final int THREADS = 10_000;
    private static final int KINDS = 10;
    private static final int TASKS_PER_REPORT = 100;

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void everyKindOfCall_fromVirtualThreads_completes(int carriers, @TempDir Path temp)
            throws IOException {
        List<String> options =
                List.of(
                        "-Djdk.virtualThreadScheduler.parallelism=" + carriers,
                        "-Djdk.virtualThreadScheduler.maxPoolSize=" + carriers);
        try (var child = ChildJvm.start(Program.class, options, temp.toString())) {
            // Each progress report has its own timeout, so that a busy disk is not taken for a
            // hang.
            for (int done = TASKS_PER_REPORT; done <= THREADS; done += TASKS_PER_REPORT) {
                assertThat(child.limited(child::line)).isEqualTo("done " + done);
            }
            assertThat(child.limited(child::lines))
                    .containsExactly(
                            "plain 4000", "sum 1000", "typed 2000", "indexed 2000", "ids 1000");
        }
    }

    static final class Program {
        private static final byte[] SUM = {1};
        private static final Index<String, String> BY_VALUE =
                Index.of("value", KeyCodec.ofString(), value -> value);

        private final Map<String, Bucket> buckets = new ConcurrentHashMap<>();
        private final LogKV db;

        private Program(LogKV db) {
            this.db = db;
        }

        public static void main(String[] arguments) throws Exception {
            // Small segments make the holder of the write lock wait for the next one often.
            Options options = Options.builder().segmentBytes(64 << 10).build();
            try (LogKV db = LogKV.open(Path.of(arguments[0], "store"), options);
                    ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
                var program = new Program(db);
                threads.submit(program::waitInFunctions).get();
                List<Callable<Object>> tasks = new ArrayList<>();
                for (int i = 0; i < THREADS; i++) {
                    int number = i;
                    tasks.add(() -> program.run(number, Path.of(arguments[0])));
                }
                Collections.shuffle(tasks, new Random(Effort.seed(1)));
                var completed = new ExecutorCompletionService<Object>(threads);
                tasks.forEach(completed::submit);
                for (int done = 1; done <= THREADS; done++) {
                    completed.take().get();
                    if (done % TASKS_PER_REPORT == 0) {
                        System.out.println("done " + done);
                    }
                }
                program.report();
            }
        }

        /** Runs functions that wait for another virtual thread, as one that logs may do. */
        private void waitInFunctions() {
            UnaryOperator<Long> waiting =
                    old ->
                            CompletableFuture.supplyAsync(() -> 1L, Thread::startVirtualThread)
                                    .join();
            KeyCodec<Long> longs = KeyCodec.ofLong();
            var typed =
                    db.bucket(
                            "waiting",
                            longs,
                            longs,
                            List.of(Index.<Long, Long>of("waiting", longs, waiting)));
            typed.put(2L, 2L);
            db.update(tx -> typed.in(tx).delete(2L));
            db.update(tx -> typed.in(tx).compute(1L, waiting));
            db.update(tx ->
                    tx.asMap(db.bucket("map"), longs, longs)
                            .compute(1L, (key, old) -> waiting.apply(old)));
            db.bucket("map").compute(longs.encode(1L), old -> longs.encode(waiting.apply(0L)));
            db.bucket("waiting", longs, longs, List.of(), Migration.step(1, longs, longs, waiting));
        }

        private Object run(int number, Path directory) throws InterruptedException {
            byte[] key = Codec.ofLong().encode((long) number);
            byte[] value = new byte[2_000];
            int turn = number / KINDS;
            switch (number % KINDS) {
                case 0 -> db.bucket("plain").put(key, value);
                case 1 -> db.bucket("plain").put(key, value, Durability.SYNC);
                case 2 -> { // the map calls this inside a monitor
                    buckets.computeIfAbsent("cached" + turn % 50, db::bucket).put(key, value);
                    db.bucket("plain").put(key, value);
                }
                case 3 -> {
                    synchronized (this) { // as an application's own lock
                        db.bucket("plain").put(key, value);
                    }
                }
                case 4 -> db.compute(SUM, Program::increment);
                case 5 ->
                        typed(turn, List.of())
                                .withDurability(Durability.SYNC)
                                .put((long) number, "a");
                case 6 -> { // adds an index while other threads write without one
                    if (turn % 3 == 0) {
                        index(number);
                    } else {
                        synchronized (this) {
                            index(number);
                        }
                    }
                }
                case 7 -> {
                    if (turn % 2 == 0) {
                        insert(turn);
                    } else {
                        synchronized (this) {
                            insert(turn);
                        }
                    }
                }
                case 8 -> db.bucket("plain").first(Range.all());
                default -> administer(turn, key, directory);
            }
            return number;
        }

        private void index(int number) {
            int turn = number / KINDS;
            TypedBucket<Long, String> typed = typed(turn, List.of(BY_VALUE));
            // A callback may lose its carrier.
            ProgressListener yielding = (done, total) -> Thread.yield();
            switch (turn % 100 < 10 ? turn / 100 % 4 : -1) {
                case 0 ->
                        typed.load(
                                Stream.of(new TypedEntry<>((long) number, "a"))
                                        .peek(entry -> Thread.yield()));
                case 1 -> typed.rebuildIndexes(yielding);
                case 2 -> typed.buildIndexes(yielding);
                default -> {}
            }
            typed.put((long) number, "a");
        }

        /** Races for the first open of a bucket, and for the next id. */
        private void insert(int turn) {
            db.bucket("new" + turn / 10, KeyCodec.ofLong(), Codec.ofString(), List.of());
            db.bucket("ids", KeyCodec.ofLong(), Codec.ofString(), List.of()).insert("a");
        }

        private TypedBucket<Long, String> typed(int turn, List<Index<String, ?>> indexes) {
            return db.bucket("typed" + turn % 100, KeyCodec.ofLong(), Codec.ofString(), indexes);
        }

        private void administer(int turn, byte[] key, Path directory) throws InterruptedException {
            switch (turn % 100) {
                case 0 -> db.compact();
                case 1 -> db.checkpoint(directory.resolve("checkpoint" + turn));
                case 2 -> db.bucket("loaded" + turn).load(load -> load.put(key, key));
                case 3 -> {
                    try (ChangeFeed feed = db.changes("feed" + turn, FeedStart.now())) {
                        db.put(key, key);
                        feed.next(Duration.ofMinutes(1));
                        feed.acknowledge();
                    }
                }
                case 4, 5, 6, 7 -> {
                    db.bucket("dropped" + turn).put(key, key);
                    db.dropBucket("dropped" + turn);
                }
                default -> db.stats();
            }
        }

        private static byte[] increment(byte[] old) {
            return Codec.ofLong().encode(old == null ? 1 : Codec.ofLong().decode(old) + 1);
        }

        private long count(String bucket) {
            return db.bucket(bucket).asMap(KeyCodec.ofBytes(), Codec.ofBytes()).size();
        }

        private void report() {
            long records = 0;
            long indexed = 0;
            for (int turn = 0; turn < 100; turn++) {
                TypedBucket<Long, String> typed = typed(turn, List.of(BY_VALUE));
                records += typed.query().count();
                indexed += typed.query(BY_VALUE).equalTo("a").count();
            }
            System.out.println("plain " + count("plain"));
            System.out.println("sum " + Codec.ofLong().decode(db.get(SUM)));
            System.out.println("typed " + records);
            System.out.println("indexed " + indexed);
            System.out.println("ids " + count("ids"));
        }
    }
}
