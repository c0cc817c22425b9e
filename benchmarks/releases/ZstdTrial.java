import module java.base;

import com.github.luben.zstd.Zstd;

import dev.logkv.Compression;
import dev.logkv.Cursor;
import dev.logkv.LogKV;
import dev.logkv.Options;
import dev.logkv.Range;

/** An archive of orders and attachments in Zstandard tables, or with the default options. */
public final class ZstdTrial {
    private static final int ORDERS = 150_000;
    private static Options options =
            Options.builder().compression(Compression.ZSTD).memoryBudget(16 << 20).build();

    public static void main(String[] arguments) throws IOException {
        Path directory = Path.of(arguments[0]);
        if (arguments[1].equals("off")) {
            options = Options.defaults();
        } else if (arguments[1].equals("shared")) {
            byte[] message = Trials.text(0, 20_000);
            Runnable roundTrip = () -> Zstd.decompress(Zstd.compress(message), message.length);
            Trials.reportCall("the application's own round trip", 300, roundTrip);
            Thread.ofPlatform()
                    .daemon()
                    .start(
                            () -> {
                                while (true) {
                                    roundTrip.run();
                                    LockSupport.parkNanos(5_000_000);
                                }
                            });
        }
        write("orders", directory.resolve("orders"), ORDERS, i -> Trials.text(i, 300));
        write("small store", directory.resolve("branch"), 5_000, i -> Trials.text(i, 300));
        write(
                "binary attachments",
                directory.resolve("images"),
                400,
                i -> Trials.noise(i, 100_000));
        write("mixed attachments", directory.resolve("mail"), 400, ZstdTrial::mail);
        Trials.reportCall(
                "open, get and close",
                10,
                () -> {
                    try (LogKV db = LogKV.openReadOnly(directory.resolve("orders"), options)) {
                        db.get(Trials.key(1));
                    }
                });
        try (LogKV db = LogKV.open(directory.resolve("orders"), options)) {
            var random = new SplittableRandom(1);
            Trials.reportCall("get", 20_000, () -> db.get(Trials.key(random.nextInt(ORDERS))));
            Trials.reportCall(
                    "scan of all orders",
                    1,
                    () -> {
                        try (Cursor cursor = db.scan(Range.all())) {
                            while (cursor.next()) {
                                cursor.value();
                            }
                        }
                    });
        }
    }

    /** Returns text with binary data in its middle. */
    private static byte[] mail(int seed) {
        byte[] mail = Trials.text(seed, 100_000);
        System.arraycopy(Trials.noise(seed, 60_000), 0, mail, 20_000, 60_000);
        return mail;
    }

    private static void write(String name, Path store, int count, IntFunction<byte[]> value)
            throws IOException {
        List<byte[]> values = IntStream.range(0, count).mapToObj(value).toList();
        long began = Trials.processNanos();
        try (LogKV db = LogKV.open(store, options)) {
            db.load(
                    load ->
                            IntStream.range(0, count)
                                    .forEach(i -> load.put(Trials.key(i), values.get(i))));
            Trials.report(name + ": load, CPU ms", (Trials.processNanos() - began) / 1e6);
            Trials.check(
                    Arrays.equals(db.get(Trials.key(count - 1)), values.getLast()), "wrong value");
        }
        try (Stream<Path> files = Files.list(store)) {
            long bytes =
                    files.filter(file -> file.toString().matches(".*\\.(table|values)"))
                            .mapToLong(file -> file.toFile().length())
                            .sum();
            Trials.report(name + ": size, KB", bytes / 1e3);
        }
    }
}
