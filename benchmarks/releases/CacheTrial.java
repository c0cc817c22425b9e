import module java.base;

import dev.logkv.Bucket;
import dev.logkv.Compression;
import dev.logkv.Cursor;
import dev.logkv.LogKV;
import dev.logkv.Options;
import dev.logkv.Range;

/**
 * A compressed catalog of small products, medium pages and large manuals, with 16 MiB of memory.
 */
public final class CacheTrial {
    private static final int PRODUCTS = 100_000;

    /** The blocks of these products take most of the cache. */
    private static final int HOT_PRODUCTS = 37_000;

    private static final int PAGES = 800;
    private static final int MANUALS = 300;
    private static final int MIXES = 10_000;

    public static void main(String[] arguments) {
        Path store = Path.of(arguments[0], "store");
        Options options =
                Options.builder()
                        .compression(Compression.valueOf(arguments[1].toUpperCase(Locale.ROOT)))
                        .memoryBudget(16 << 20)
                        .build();
        try (LogKV db = LogKV.open(store, options)) {
            load(db.bucket("products"), PRODUCTS, 200);
            load(db.bucket("pages"), PAGES, 30_000);
            load(db.bucket("manuals"), MANUALS, 150_000);
        }
        try (LogKV db = LogKV.open(store, options)) {
            read(db, db.bucket("products"), db.bucket("pages"), db.bucket("manuals"));
        }
    }

    private static void load(Bucket bucket, int count, int bytes) {
        bucket.load(
                load ->
                        IntStream.range(0, count)
                                .forEach(i -> load.put(Trials.key(i), Trials.text(i, bytes))));
    }

    private static void read(LogKV db, Bucket products, Bucket pages, Bucket manuals) {
        var random = new SplittableRandom(1);
        IntFunction<byte[]> keyBelow = bound -> Trials.key(random.nextInt(bound));
        Runnable hotGets =
                () -> {
                    for (int i = 0; i < 200; i++) {
                        Trials.check(
                                products.get(keyBelow.apply(HOT_PRODUCTS)).length == 200,
                                "wrong product");
                    }
                };
        Trials.reportCall("200 hot gets", 500, hotGets);
        reportMix(db, "a cold 150 KB get", hotGets, () -> manuals.get(keyBelow.apply(MANUALS)));
        reportMix(
                db,
                "a scan of 3 x 30 KB",
                hotGets,
                () -> {
                    try (Cursor cursor = pages.scan(Range.from(keyBelow.apply(PAGES)).limit(3))) {
                        while (cursor.next()) {
                            cursor.value();
                        }
                    }
                });
        Trials.reportCall("cold 150 KB get", 200, () -> manuals.get(keyBelow.apply(MANUALS)));
        Trials.reportCall("hot 150 KB get", 400, () -> manuals.get(keyBelow.apply(5)));
        Trials.reportCall("hot 30 KB get", 2_000, () -> pages.get(keyBelow.apply(20)));
        Trials.reportCall(
                "hot 30 KB floor", 2_000, () -> pages.floor(Trials.key(100 + random.nextInt(20))));
    }

    /** Reports means, because a rare eviction would be absent from the fastest round. */
    private static void reportMix(LogKV db, String name, Runnable hotGets, Runnable largeRead) {
        long misses = db.stats().cache().misses();
        long began = Trials.threadNanos();
        for (int i = 0; i < MIXES; i++) {
            hotGets.run();
            largeRead.run();
        }
        Trials.report(
                "those and " + name + ", CPU us", (Trials.threadNanos() - began) / 1e3 / MIXES);
        Trials.report(
                "those and " + name + ", cache misses",
                (db.stats().cache().misses() - misses) / (double) MIXES);
    }
}
