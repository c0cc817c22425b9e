import module java.base;

import dev.logkv.ChangeFeed;
import dev.logkv.FeedStart;
import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.Options;
import dev.logkv.Range;

/** A service with a store for each tenant, and a store whose disk another program fills. */
public final class FilesTrial {
    private static final int TENANTS = 30;
    private static final Options OPTIONS =
            Options.builder()
                    .memoryBudget(16 << 20)
                    .segmentBytes(4 << 20)
                    .freeSpaceFloor(8 << 20)
                    .build();

    public static void main(String[] arguments) throws Exception {
        Path directory = Path.of(arguments[0]);
        if (arguments[1].equals("full")) {
            fillDisk(directory.resolve("small"));
        } else {
            serveTenants(directory);
        }
    }

    private static void serveTenants(Path directory) throws InterruptedException {
        long began = Trials.processNanos();
        var stores = new ArrayList<LogKV>();
        var feeds = new ArrayList<ChangeFeed>();
        for (int tenant = 0; tenant < TENANTS; tenant++) {
            LogKV db = LogKV.open(directory.resolve("tenant-" + tenant), OPTIONS);
            stores.add(db);
            feeds.add(db.changes(FeedStart.now()));
            for (int i = 0; i < 1_000; i++) {
                db.put(Trials.key(i), Trials.noise(i, 200));
            }
            db.flush();
            feeds.getLast().next();
            db.checkpoint(directory.resolve("checkpoint-" + tenant));
        }
        Trials.report(
                "create, write and checkpoint a store, CPU ms",
                (Trials.processNanos() - began) / 1e6 / TENANTS);
        Thread.sleep(1_000);
        began = Trials.processNanos();
        Thread.sleep(3_000);
        Trials.report("30 idle stores for 3 s, CPU ms", (Trials.processNanos() - began) / 1e6);
        Trials.report("descriptors of 30 stores", descriptors());
        Path first = directory.resolve("tenant-0");
        Trials.reportCall("open and close a reader", 50, () -> LogKV.openReadOnly(first).close());
        try (LogKV reader = LogKV.openReadOnly(first)) {
            Trials.reportCall(
                    "write and refresh a reader",
                    500,
                    () -> {
                        stores.getFirst().put(Trials.key(0), Trials.key(0));
                        reader.refresh();
                    });
        }
        stores.forEach(LogKV::close);
        Trials.report("descriptors after close, with open feeds", descriptors());
        feeds.forEach(ChangeFeed::close);
        Trials.reportCall(
                "reopen and close a store", 200, () -> LogKV.open(first, OPTIONS).close());
    }

    private static int descriptors() {
        return new File("/proc/self/fd").list().length;
    }

    private static void fillDisk(Path disk) throws Exception {
        Path store = disk.resolve("store");
        Path filler = disk.resolve("filler");
        int acknowledged = 0;
        try (LogKV db = LogKV.open(store, OPTIONS)) {
            while (acknowledged < 20_000) {
                Trials.check(tryPut(db, acknowledged++), "a write is refused early");
            }
            db.flush();
            Trials.fillDisk(filler);
            while (acknowledged < 200_000 && tryPut(db, acknowledged)) {
                acknowledged++;
            }
            Thread.sleep(500);
            long began = Trials.processNanos();
            Thread.sleep(2_000);
            Trials.report(
                    "idle on the full disk for 2 s, CPU ms", (Trials.processNanos() - began) / 1e6);
            Files.delete(filler);
            began = System.nanoTime();
            int next = acknowledged;
            Trials.check(
                    Trials.await(Duration.ofSeconds(20), () -> tryPut(db, next)),
                    "writes do not resume");
            Trials.report("until writes resume, ms", (System.nanoTime() - began) / 1e6);
        }
        try (LogKV db = LogKV.open(store, OPTIONS);
                var entries = db.stream(Range.all())) {
            Trials.report("lost writes", acknowledged + 1 - entries.count());
        }
    }

    private static boolean tryPut(LogKV db, int number) {
        try {
            db.put(Trials.key(number), Trials.noise(number, 1_000));
            return true;
        } catch (LogKVException refused) {
            return false;
        }
    }
}
