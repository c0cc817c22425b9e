import module java.base;

import dev.logkv.Backup;
import dev.logkv.BackupStorage;
import dev.logkv.ContinuousBackup;
import dev.logkv.LogKV;

/**
 * Measures a continuous backup over a simulated link with 50 ms of latency. It uses only the public
 * API, so it runs with the jar of any release:
 *
 * <pre>java -cp logkv.jar benchmarks/BackupRate.java NEW_DIRECTORY MEGABYTES MBIT_PER_SECOND</pre>
 *
 * <p>It times the first backup of a loaded store, and then a backlog of the same size in the log.
 */
public final class BackupRate {
    private static final long LATENCY_NANOS = 50_000_000;
    private static final int VALUE_BYTES = 400;

    /** An object store that keeps only the sizes of data chunks. All uploads share the bandwidth. */
    private static final class Link implements BackupStorage {
        final ConcurrentSkipListMap<String, byte[]> metadata = new ConcurrentSkipListMap<>();
        final ConcurrentSkipListMap<String, Long> sizes = new ConcurrentSkipListMap<>();
        final AtomicLong requests = new AtomicLong();
        final AtomicLong freeAt = new AtomicLong(System.nanoTime());
        final long megabits;

        Link(long megabits) {
            this.megabits = megabits;
        }

        @Override
        public String location() {
            return "link://backups";
        }

        @Override
        public void put(String name, byte[] content) {
            send(content.length);
            if (!name.matches(".*\\.(table|values|log)")) {
                metadata.put(name, content);
            }
            sizes.put(name, (long) content.length);
        }

        @Override
        public boolean putIfAbsent(String name, byte[] content) {
            send(content.length);
            sizes.putIfAbsent(name, (long) content.length);
            return metadata.putIfAbsent(name, content) == null;
        }

        @Override
        public byte[] get(String name, long offset, int bytesMax) {
            send(0);
            byte[] all = metadata.get(name);
            return all == null
                    ? null
                    : Arrays.copyOfRange(all, (int) offset, (int) Math.min(offset + bytesMax, all.length));
        }

        @Override
        public SortedMap<String, Long> list(String prefix) {
            send(0);
            return new TreeMap<>(sizes.subMap(prefix, prefix + Character.MAX_VALUE));
        }

        @Override
        public void delete(List<String> names) {
            send(0);
            names.forEach(metadata::remove);
            names.forEach(sizes::remove);
        }

        private void send(int bytes) {
            requests.incrementAndGet();
            long now = System.nanoTime();
            long sent = bytes < 16_384 ? now : freeAt.updateAndGet(free -> Math.max(free, now) + bytes * 8_000L / megabits);
            while (System.nanoTime() < sent + LATENCY_NANOS) {
                LockSupport.parkNanos(sent + LATENCY_NANOS - System.nanoTime());
            }
        }
    }

    public static void main(String[] arguments) throws InterruptedException {
        Path store = Path.of(arguments[0]);
        long megabytes = Long.parseLong(arguments[1]);
        var link = new Link(Long.parseLong(arguments[2]));
        var policy = new ContinuousBackup.Policy(Duration.ofDays(1), Duration.ofDays(1), 1L << 40);
        long count = megabytes * 1_000_000 / VALUE_BYTES;
        try (LogKV db = LogKV.open(store)) {
            db.load(load -> LongStream.range(0, count).forEach(i -> load.put(key(i), value(i))));
            measure("tables", db, store, link, policy, megabytes);
            LongStream.range(count, 2 * count).forEach(i -> db.put(key(i), value(i)));
            db.flush();
            measure("log", db, store, link, policy, megabytes);
        }
    }

    private static void measure(
            String name, LogKV db, Path store, Link link, ContinuousBackup.Policy policy, long megabytes)
            throws InterruptedException {
        Thread.sleep(3_000); // for the store's background work
        link.requests.set(0);
        long began = System.nanoTime();
        try (ContinuousBackup backup = Backup.in(link).start(store, policy)) {
            while (backup.status().sequence() < db.stats().sequence()) {
                Thread.sleep(10);
            }
            double seconds = (System.nanoTime() - began) / 1e9;
            System.out.printf(
                    Locale.ROOT, "%s: %.1f MB/s, %d requests%n", name, megabytes / seconds, link.requests.get());
        }
    }

    private static byte[] key(long number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
    }

    private static byte[] value(long number) {
        byte[] value = new byte[VALUE_BYTES];
        new SplittableRandom(number).nextBytes(value);
        return value;
    }
}
