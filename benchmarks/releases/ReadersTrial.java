import module java.base;

import dev.logkv.Codec;
import dev.logkv.Cursor;
import dev.logkv.Index;
import dev.logkv.KeyCodec;
import dev.logkv.LogKV;
import dev.logkv.Range;
import dev.logkv.Snapshot;
import dev.logkv.Transaction;
import dev.logkv.TypedBucket;

/** A service whose requests use snapshots, transactions, cursors and an index. */
public final class ReadersTrial {
    private static final int ACCOUNTS = 20_000;
    private static final int CITIES = 5_000;
    private static final Index<String, String> BY_CITY =
            Index.of("city", KeyCodec.ofString(), city -> city);

    public static void main(String[] arguments) {
        String threads = arguments[1];
        try (LogKV db = LogKV.open(Path.of(arguments[0], "store"))) {
            TypedBucket<Integer, String> cities =
                    db.bucket("cities", KeyCodec.ofInt(), Codec.ofString(), List.of(BY_CITY));
            for (int i = 0; i < ACCOUNTS; i++) {
                db.put(Trials.key(i), Trials.text(i, 100));
                cities.put(i, "city " + i % CITIES);
            }
            db.compact();
            serve("snapshot, cursor, entry and query", threads, 60_000, () -> read(db, cities));
            serve("transaction with a cursor", threads, 25_000, () -> update(db));
            if (threads.equals("1")) {
                List<Snapshot> reports = Stream.generate(db::snapshot).limit(2_000).toList();
                serve("transaction beside 2,000 snapshots", threads, 25_000, () -> update(db));
                Trials.reportCall("stats beside 2,000 snapshots", 500, db::stats);
                reports.forEach(Snapshot::close);
                seekAmongDeletions(db, 10);
                seekAmongDeletions(db, 5_000);
            }
            Trials.check(
                    db.stats().snapshots() + db.stats().cursors() == 0,
                    "a reader is still registered");
        }
    }

    private static byte[] anyAccount() {
        return Trials.key(ThreadLocalRandom.current().nextInt(ACCOUNTS));
    }

    private static void read(LogKV db, TypedBucket<Integer, String> cities) {
        try (Snapshot snapshot = db.snapshot();
                Cursor cursor = snapshot.scan(Range.from(anyAccount()).limit(5))) {
            while (cursor.next()) {
                cursor.value();
            }
        }
        db.entry(anyAccount());
        String city = "city " + ThreadLocalRandom.current().nextInt(CITIES);
        Trials.check(
                cities.query(BY_CITY).equalTo(city).count() == ACCOUNTS / CITIES, "wrong count");
    }

    private static void update(LogKV db) {
        db.update(
                transaction -> {
                    try (Cursor cursor = transaction.scan(Range.from(anyAccount()).limit(1))) {
                        cursor.next();
                        transaction.put(cursor.key(), cursor.value());
                    }
                });
    }

    private static void seekAmongDeletions(LogKV db, int deletions) {
        try (Transaction transaction = db.begin()) {
            IntStream.range(0, deletions).forEach(i -> transaction.delete(Trials.key(i)));
            try (Cursor cursor = transaction.scan(Range.all())) {
                int calls = deletions > 100 ? 500 : 40_000;
                Trials.reportCall(
                        "seek among " + deletions + " own deletions",
                        calls,
                        () -> cursor.seek(anyAccount()));
            }
        }
    }

    /**
     * Reports the CPU time of a request in the fastest round. Virtual threads have no CPU clock, so
     * theirs is the time of the process, which includes the JIT compiler.
     */
    private static void serve(String name, String threads, int requests, Runnable request) {
        boolean isVirtual = threads.equals("virtual");
        int count = isVirtual ? 100 : Integer.parseInt(threads);
        long best = Long.MAX_VALUE;
        try (ExecutorService pool =
                isVirtual
                        ? Executors.newVirtualThreadPerTaskExecutor()
                        : Executors.newFixedThreadPool(count)) {
            for (int round = 0; round < 8; round++) {
                var nanos = new AtomicLong();
                if (isVirtual) {
                    long began = Trials.processNanos();
                    for (int done = 0; done < requests; done += count) {
                        runAll(pool, count, request);
                    }
                    nanos.set(Trials.processNanos() - began);
                } else {
                    runAll(
                            pool,
                            count,
                            () -> nanos.addAndGet(Trials.nanosOf(requests / count, request)));
                }
                best = Math.min(best, nanos.get());
            }
        }
        Trials.report(name + ", CPU us", best / 1e3 / requests);
    }

    private static void runAll(ExecutorService pool, int count, Runnable task) {
        Stream.generate(() -> CompletableFuture.runAsync(task, pool))
                .limit(count)
                .toList()
                .forEach(CompletableFuture::join);
    }
}
