import module java.base;

import dev.logkv.Backup;
import dev.logkv.BackupStorage;
import dev.logkv.ContinuousBackup;
import dev.logkv.LogKV;

/** An application that writes steadily under a continuous backup, and is then restored. */
public final class BackupTrial {
    private static final int VALUE_BYTES = 1_000;
    private static final Duration PATIENCE = Duration.ofSeconds(25);

    /**
     * An object store in memory. Each request has the latency, and all uploads share the bandwidth.
     */
    private static final class Link implements BackupStorage {
        final ConcurrentSkipListMap<String, byte[]> objects = new ConcurrentSkipListMap<>();
        final AtomicLong requests = new AtomicLong();
        final AtomicLong busyUntil = new AtomicLong(System.nanoTime());
        final String name;
        final long latencyMillis;
        final long megabits;
        volatile boolean isDelaying = true;

        Link(long latencyMillis, long megabits) {
            this.name = latencyMillis + " ms, " + megabits + " Mbit/s";
            this.latencyMillis = latencyMillis;
            this.megabits = megabits;
        }

        private void request(int bytes) {
            requests.incrementAndGet();
            long now = System.nanoTime();
            long sent =
                    bytes < 4_096
                            ? now
                            : busyUntil.updateAndGet(
                                    until -> Math.max(until, now) + bytes * 8_000L / megabits);
            long reply = sent + latencyMillis * 1_000_000;
            while (isDelaying && System.nanoTime() < reply) {
                LockSupport.parkNanos(reply - System.nanoTime());
            }
        }

        @Override
        public String location() {
            return "link://backups";
        }

        @Override
        public void put(String name, byte[] content) {
            request(content.length);
            objects.put(name, content.clone());
        }

        @Override
        public boolean putIfAbsent(String name, byte[] content) {
            request(content.length);
            return objects.putIfAbsent(name, content.clone()) == null;
        }

        @Override
        public byte[] get(String name, long offset, int bytesMax) {
            request(0);
            byte[] object = objects.get(name);
            return object == null
                    ? null
                    : Arrays.copyOfRange(
                            object, (int) offset, (int) Math.min(offset + bytesMax, object.length));
        }

        @Override
        public SortedMap<String, Long> list(String prefix) {
            request(0);
            var sizes = new TreeMap<String, Long>();
            objects.subMap(prefix, prefix + Character.MAX_VALUE)
                    .forEach((name, object) -> sizes.put(name, (long) object.length));
            return sizes;
        }

        @Override
        public void delete(List<String> names) {
            request(0);
            names.forEach(objects::remove);
        }
    }

    public static void main(String[] arguments) throws Exception {
        Path directory = Path.of(arguments[0]);
        switch (arguments[1]) {
            case "full" -> fillRepository(directory);
            case "slow" ->
                    runTogether(
                            List.of(
                                    () -> backUp(directory.resolve("wide"), new Link(1_200, 200)),
                                    () -> backUp(directory.resolve("narrow"), new Link(600, 16))));
            default ->
                    runTogether(
                            List.of(
                                    () ->
                                            follow(
                                                    directory.resolve("trickle"),
                                                    new Link(20, 100),
                                                    1),
                                    () ->
                                            follow(
                                                    directory.resolve("near"),
                                                    new Link(2, 1_000),
                                                    300),
                                    () ->
                                            follow(
                                                    directory.resolve("distant"),
                                                    new Link(250, 200),
                                                    300),
                                    () ->
                                            follow(
                                                    directory.resolve("narrow"),
                                                    new Link(30, 8),
                                                    60)));
        }
    }

    /** Runs the links at the same time, since they mostly wait. */
    private static void runTogether(List<Callable<Void>> runs) throws Exception {
        try (ExecutorService pool = Executors.newCachedThreadPool()) {
            for (Future<Void> run : pool.invokeAll(runs)) {
                run.get();
            }
        }
    }

    /** Makes one backup of a store of 20 MB. */
    private static Void backUp(Path directory, Link link) throws IOException {
        Path store = Files.createDirectories(directory).resolve("store");
        try (LogKV db = LogKV.open(store)) {
            write(db, 0, 20_000);
        }
        long began = System.nanoTime();
        Backup.in(link).create(store);
        Trials.report(link.name + ": backup of 20 MB, s", (System.nanoTime() - began) / 1e9);
        Trials.report(link.name + ": requests", link.requests.get());
        link.isDelaying = false;
        checkRestore(Backup.in(link), directory.resolve("restored"), 19_999);
        return null;
    }

    /** Writes 60 batches, ten in a second, and then restarts the backup as a brief job would. */
    private static Void follow(Path directory, Link link, int batch) throws Exception {
        Path store = Files.createDirectories(directory).resolve("store");
        int count = 60 * batch;
        try (LogKV db = LogKV.open(store)) {
            try (ContinuousBackup backup = Backup.in(link).start(store)) {
                Trials.check(
                        Trials.await(PATIENCE, () -> backup.status().hasBackup()),
                        "no first backup");
                long lagMillis = 0;
                for (int i = 0; i < count; i += batch) {
                    write(db, i, i + batch);
                    Thread.sleep(100);
                    lagMillis = Math.max(lagMillis, backup.status().lag().toMillis());
                }
                Trials.check(catchesUp(db, backup, PATIENCE), "the backup stays behind");
                Trials.report(link.name + ": longest lag, ms", lagMillis);
                Trials.report(link.name + ": requests", link.requests.getAndSet(0));
            }
            long began = System.nanoTime();
            try (ContinuousBackup _ = Backup.in(link).start(store)) {
                write(db, count, count + 1);
                db.sync();
            }
            Trials.report(link.name + ": brief job, ms", (System.nanoTime() - began) / 1e6);
            Trials.report(link.name + ": brief job, requests", link.requests.get());
        }
        link.isDelaying = false;
        checkRestore(Backup.in(link), directory.resolve("restored"), count);
        return null;
    }

    /** Fills the repository's disk, and lets the first backups expire while it is full. */
    private static void fillRepository(Path directory) throws Exception {
        Path store = directory.resolve("store");
        Path filler = directory.resolve("small/filler");
        Backup repository = Backup.in(directory.resolve("small/repository"));
        var policy =
                new ContinuousBackup.Policy(Duration.ofSeconds(1), Duration.ofSeconds(2), 1L << 30);
        try (LogKV db = LogKV.open(store)) {
            for (int version = 0; version < 4; version++) {
                write(db, 0, 10_000);
                db.compact();
                repository.create(store);
            }
            Trials.fillDisk(filler);
            Thread.sleep(2_000);
            write(db, 0, 10_001);
            try (ContinuousBackup backup = repository.start(store, policy)) {
                Trials.report(
                        "stays behind on the full disk (1 = yes)",
                        catchesUp(db, backup, Duration.ofSeconds(6)) ? 0 : 1);
                Files.delete(filler);
                Trials.check(catchesUp(db, backup, PATIENCE), "the backup does not resume");
            }
        }
        checkRestore(repository, directory.resolve("restored"), 10_000);
    }

    private static void write(LogKV db, int from, int to) {
        IntStream.range(from, to).forEach(i -> db.put(Trials.key(i), Trials.noise(i, VALUE_BYTES)));
    }

    private static boolean catchesUp(LogKV db, ContinuousBackup backup, Duration limit)
            throws InterruptedException {
        long sequence = db.stats().sequence();
        return Trials.await(limit, () -> backup.status().sequence() >= sequence);
    }

    private static void checkRestore(Backup repository, Path target, int last) {
        repository.restore(target);
        try (LogKV db = LogKV.open(target)) {
            Trials.check(
                    Arrays.equals(db.get(Trials.key(last)), Trials.noise(last, VALUE_BYTES)),
                    "the last write is lost");
        }
    }
}
