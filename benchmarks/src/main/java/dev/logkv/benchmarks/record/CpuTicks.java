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

    /**
     * The column of the steal time in a {@code cpu} line, whose label is column 0. The later
     * columns are guest times, which the user times already include, so the total omits them.
     */
    private static final int STEAL_COLUMN = 8;

    static CpuTicks now() throws IOException {
        return parse(Files.readAllLines(Path.of("/proc/stat")).getFirst());
    }

    /**
     * Parses the first line of Linux's {@code /proc/stat}, which sums the ticks of all processors.
     */
    static CpuTicks parse(String line) {
        long[] ticks =
                Arrays.stream(line.split(" +", -1), 1, STEAL_COLUMN + 1)
                        .mapToLong(Long::parseLong)
                        .toArray();
        return new CpuTicks(Arrays.stream(ticks).sum(), ticks[STEAL_COLUMN - 1]);
    }

    /**
     * Returns the steal time between an earlier reading and this one, in percent of the total time
     * between them.
     */
    int stolenPercentSince(CpuTicks earlier) {
        return Math.round(100f * (stolen - earlier.stolen) / Math.max(1, total - earlier.total));
    }
}
