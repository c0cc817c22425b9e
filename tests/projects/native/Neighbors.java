import dev.logkv.Compression;
import dev.logkv.LogKV;
import dev.logkv.Options;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.SplittableRandom;
import org.rocksdb.CompressionType;
import org.rocksdb.FlushOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Loads native libraries that contain Zstandard in a given order, and uses them. It prints "works",
 * or why LogKV refuses to open. The arguments are a new directory, the path of the system's libzstd,
 * and the order: any of {@code rocksdb}, {@code system}, {@code zstd-jni} and {@code logkv}.
 */
final class Neighbors {
    private static final int RECORDS = 15_000;

    private Neighbors() {}

    public static void main(String[] arguments) throws Exception {
        Path directory = Files.createDirectory(Path.of(arguments[0]));
        Path store = directory.resolve("logkv");
        try {
            for (String library : Arrays.copyOfRange(arguments, 2, arguments.length)) {
                switch (library) {
                    case "rocksdb" -> useRocksDb(directory.resolve("rocksdb"));
                    case "system" -> System.load(arguments[1]);
                    case "zstd-jni" -> com.github.luben.zstd.Zstd.compress(record(0));
                    case "logkv" -> open(store).close();
                    default -> throw new IllegalArgumentException(library);
                }
            }
        } catch (IllegalStateException refusal) {
            System.out.println(Files.exists(store) ? "refused after a write" : refusal.getMessage());
            return;
        }
        try (LogKV db = open(store)) {
            db.load(
                    load -> {
                        for (int i = 0; i < RECORDS; i++) {
                            load.put(key(i), record(i));
                        }
                    });
            for (int i = 0; i < RECORDS; i++) {
                check(db.get(key(i)), i);
            }
        }
        System.out.println(LogKV.verify(store).isSound() ? "works" : "corrupt");
    }

    private static LogKV open(Path store) {
        return LogKV.open(store, Options.builder().compression(Compression.ZSTD).build());
    }

    private static void useRocksDb(Path directory) throws RocksDBException {
        RocksDB.loadLibrary();
        try (var options = new org.rocksdb.Options();
                RocksDB db =
                        RocksDB.open(
                                options.setCreateIfMissing(true)
                                        .setCompressionType(CompressionType.ZSTD_COMPRESSION),
                                directory.toString());
                var flush = new FlushOptions()) {
            db.put(key(1), record(1));
            db.flush(flush);
            check(db.get(key(1)), 1);
        }
    }

    private static void check(byte[] value, int number) {
        if (!Arrays.equals(value, record(number))) {
            throw new AssertionError("record " + number + " has a wrong value");
        }
    }

    private static byte[] key(int number) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
    }

    /** Returns text whose words recur between blocks, so that a table gets a dictionary. */
    private static byte[] record(int number) {
        var random = new SplittableRandom(number);
        var text = new StringBuilder();
        while (text.length() < 300) {
            text.append(Long.toHexString(new SplittableRandom(random.nextInt(400)).nextLong())).append(' ');
        }
        return text.toString().getBytes(StandardCharsets.US_ASCII);
    }
}
