package dev.logkv.benchmarks.quiet;

import dev.logkv.LogKV;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * A program that embeds a store and writes small entries at a fixed rate. It reads each entry back,
 * and fails if the value is wrong. It runs until it is killed or its parent has ended.
 */
public final class TrickleProgram {

    /** The line that the program prints once it has stored its first entry. */
    static final String READY = "ready";

    /** The length of a key and its value together. */
    static final int ENTRY_BYTES = 20;

    private static final int KEYS = 100_000;
    private static final int BURST_VALUE_BYTES = 1_000;

    private interface Store {
        /** Stores an entry, and returns the value that a read then finds. */
        byte @Nullable [] putAndGet(byte[] key, byte[] value) throws SQLException;
    }

    private TrickleProgram() {}

    /**
     * Takes {@code LogKV} or {@code SQLite}, the directory, the writes per second, and the number
     * of larger entries to write at full speed first.
     */
    public static void main(String[] args) throws SQLException {
        Path directory = Path.of(args[1]);
        int rate = Integer.parseInt(args[2]);
        Store store = args[0].equals("LogKV") ? openLogKV(directory) : openSqlite(directory);
        var random = new SplittableRandom(1);
        write(store, random, ENTRY_BYTES - Long.BYTES);
        System.out.println(READY);
        for (int i = Integer.parseInt(args[3]); i > 0; i--) {
            write(store, random, BURST_VALUE_BYTES);
        }
        ProcessHandle parent = ProcessHandle.current().parent().orElseThrow();
        long second = Duration.ofSeconds(1).toNanos();
        for (long due = System.nanoTime(); parent.isAlive(); due += second) {
            for (int i = 0; i < rate; i++) {
                LockSupport.parkNanos(due + i * second / rate - System.nanoTime());
                write(store, random, ENTRY_BYTES - Long.BYTES);
            }
            LockSupport.parkNanos(due + second - System.nanoTime());
        }
    }

    private static void write(Store store, SplittableRandom random, int valueBytes)
            throws SQLException {
        byte[] key = ByteBuffer.allocate(Long.BYTES).putLong(random.nextInt(KEYS)).array();
        byte[] value = new byte[valueBytes];
        random.nextBytes(value);
        if (!Arrays.equals(store.putAndGet(key, value), value)) {
            throw new IllegalStateException("a read has returned a wrong value");
        }
    }

    private static Store openLogKV(Path directory) {
        LogKV db = LogKV.open(directory);
        return (key, value) -> {
            db.put(key, value);
            return db.get(key);
        };
    }

    /** With these settings, SQLite does not fsync a commit, and neither does LogKV by default. */
    private static Store openSqlite(Path directory) throws SQLException {
        Connection db =
                DriverManager.getConnection(
                        "jdbc:sqlite:"
                                + directory.resolve("entries.db")
                                + "?jdbc.get_generated_keys=false");
        try (Statement setup = db.createStatement()) {
            setup.execute("PRAGMA journal_mode=WAL");
            setup.execute("PRAGMA synchronous=NORMAL");
            setup.execute("CREATE TABLE entries (key BLOB PRIMARY KEY, value BLOB) WITHOUT ROWID");
        }
        PreparedStatement put = db.prepareStatement("INSERT OR REPLACE INTO entries VALUES (?, ?)");
        PreparedStatement get = db.prepareStatement("SELECT value FROM entries WHERE key = ?");
        return (key, value) -> {
            put.setBytes(1, key);
            put.setBytes(2, value);
            put.executeUpdate();
            get.setBytes(1, key);
            try (ResultSet found = get.executeQuery()) {
                return found.next() ? found.getBytes(1) : null;
            }
        };
    }
}
