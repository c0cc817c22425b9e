package dev.logkv.testkit;

import dev.logkv.Compression;
import dev.logkv.Options;
import java.util.Base64;
import java.util.SplittableRandom;

/** Options and values for tests with compression. */
public final class Compressed {
    private static final int PATTERN_BYTES = 16;

    private Compressed() {}

    /** Returns the same options with another compression. */
    public static Options with(Options options, Compression compression) {
        return new Options(
                options.durability(),
                options.syncInterval(),
                options.segmentBytes(),
                options.memoryBudget(),
                options.tableBytes(),
                options.valueSeparationBytes(),
                compression,
                options.freeSpaceFloor(),
                options.stallTimeout(),
                options.eventListener(),
                options.resources(),
                options.expiryClock(),
                options.scrubBytesPerSecond(),
                options.diskBytesMax(),
                options.logClock());
    }

    /** Returns random bytes; for half of the seeds they repeat, so that they compress. */
    public static byte[] mixedValue(long seed, int length) {
        SplittableRandom random = new SplittableRandom(seed);
        byte[] value = new byte[length];
        random.nextBytes(value);
        return random.nextBoolean() ? repeating(value) : value;
    }

    /** Returns random letters and digits, which LZ4 cannot compress. Each seed gives others. */
    public static String noise(long seed, int length) {
        byte[] bytes = new byte[length];
        new SplittableRandom(seed).nextBytes(bytes);
        return Base64.getUrlEncoder().encodeToString(bytes).substring(0, length);
    }

    /**
     * Returns a JSON record of about 180 bytes, which compresses well only with a dictionary.
     * Golden files contain these records, so they must never change.
     */
    public static String record(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        return "{\"customer\":"
                + random.nextInt(100_000)
                + ",\"status\":\""
                + (random.nextBoolean() ? "delivered" : "awaiting payment")
                + "\",\"warehouse\":\"Rotterdam\",\"currency\":\"EUR\",\"total\":"
                + random.nextInt(1_000)
                + ",\"shipping\":{\"method\":\"express\",\"insured\":true},\"gift\":false,\"items\":"
                + random.nextInt(9)
                + "}";
    }

    /** Overwrites a value with repetitions of its first bytes, and returns it. */
    public static byte[] repeating(byte[] value) {
        for (int i = PATTERN_BYTES; i < value.length; i++) {
            value[i] = value[i - PATTERN_BYTES];
        }
        return value;
    }

    /**
     * Returns options without compression, for tests that fill a store with zeros and check its
     * sizes.
     */
    public static Options.Builder never() {
        return Options.builder().compression(Compression.NONE);
    }
}
