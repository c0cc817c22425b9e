package dev.logkv.tests.support;

import dev.logkv.LogKV;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * A child program that writes to a store until it is killed. Each batch sets all keys to the next
 * value of a counter. Segments and tables are small, so flushes and compactions run constantly.
 */
public final class BusyWriter {

    public static final String OPEN = "open";

    /** The number of keys in each batch. */
    public static final int KEYS = 20;

    /** Batches between syncs of the log. */
    private static final int SYNC_EACH = 100;

    private BusyWriter() {}

    public static void main(String[] args) {
        try (LogKV db = TreeStore.open(Path.of(args[0]))) {
            byte[] last = db.get(key(0));
            long next = last == null ? 1 : ByteBuffer.wrap(last).getLong() + 1;
            for (boolean told = false; ; next++) {
                byte[] value = value(next);
                db.write(batch -> {
                    for (int key = 0; key < KEYS; key++) {
                        batch.put(key(key), value);
                    }
                });
                if (next % SYNC_EACH == 0) {
                    db.sync();
                }
                if (!told) {
                    System.out.println(OPEN);
                    told = true;
                }
            }
        }
    }

    public static byte[] key(int number) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
    }

    /** Returns a batch's value. One in thirty is large enough to stay in the value log. */
    private static byte[] value(long number) {
        byte[] value = new byte[number % 30 == 0 ? 3_000 : 30];
        Arrays.fill(value, (byte) number);
        ByteBuffer.wrap(value).putLong(number);
        return value;
    }

    /**
     * Returns the number of the batch that wrote a value.
     *
     * @throws AssertionError if no batch wrote it
     */
    public static long numberOf(byte[] value) {
        long number = ByteBuffer.wrap(value).getLong();
        if (!Arrays.equals(value, value(number))) {
            throw new AssertionError("no batch has written " + Arrays.toString(value));
        }
        return number;
    }
}
