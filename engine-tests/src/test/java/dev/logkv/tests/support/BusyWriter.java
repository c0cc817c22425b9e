package dev.logkv.tests.support;

import dev.logkv.LogKV;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * Writes to a store until it is killed: each batch gives all keys one value, which is one higher
 * than the last. Segments and tables are small, so flushes and merges go on all the time.
 */
public final class BusyWriter {

    public static final String OPEN = "open";

    /** How many keys there are. */
    public static final int KEYS = 20;

    /** Every so many batches the log is forced. */
    private static final int SYNC_EACH = 100;

    private BusyWriter() {}

    public static void main(String[] args) {
        try (LogKV db = TreeStore.open(Path.of(args[0]))) {
            byte[] last = db.get(key(0));
            long next = last == null ? 1 : ByteBuffer.wrap(last).getLong() + 1;
            for (boolean told = false; ; next++) {
                byte[] value = value(next);
                db.write(
                        batch -> {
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

    /** One in thirty is long enough to stay in the log. */
    private static byte[] value(long number) {
        byte[] value = new byte[number % 30 == 0 ? 3_000 : 30];
        Arrays.fill(value, (byte) number);
        ByteBuffer.wrap(value).putLong(number);
        return value;
    }

    /**
     * Returns the number of the batch that a value is of.
     *
     * @throws AssertionError if no batch has written it
     */
    public static long numberOf(byte[] value) {
        long number = ByteBuffer.wrap(value).getLong();
        if (!Arrays.equals(value, value(number))) {
            throw new AssertionError("no batch has written " + Arrays.toString(value));
        }
        return number;
    }
}
