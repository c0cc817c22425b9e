package dev.logkv.benchmarks.record;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * The CPU time of all processors since boot.
 *
 * @param total all of it, including idle time
 * @param stolen the steal time: the part that the hypervisor gave to other machines
 */
record CpuTicks(long total, long stolen) {

    /** The position of the steal time. The guest times after it repeat earlier columns. */
    private static final int STEAL_COLUMN = 8;

    static CpuTicks now() throws IOException {
        return parse(Files.readAllLines(Path.of("/proc/stat")).getFirst());
    }

    /** Parses the first line of Linux's {@code /proc/stat}. */
    static CpuTicks parse(String line) {
        long[] ticks =
                Arrays.stream(line.split(" +", -1), 1, STEAL_COLUMN + 1)
                        .mapToLong(Long::parseLong)
                        .toArray();
        return new CpuTicks(Arrays.stream(ticks).sum(), ticks[STEAL_COLUMN - 1]);
    }

    /** Returns the steal time since an earlier reading, in percent of the CPU time. */
    int stolenPercentSince(CpuTicks earlier) {
        return Math.round(100f * (stolen - earlier.stolen) / Math.max(1, total - earlier.total));
    }
}
