package dev.logkv.engine.compaction;

import dev.logkv.engine.version.Run;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides when the upper runs are worth compacting into the bottom level for the sake of reads.
 * Such a compaction rewrites the bottom level however small its input is, so it must have enough
 * input. {@link Reclamation} starts it for the sake of space.
 */
final class BottomLevelCost {

    /**
     * Under write load, the upper levels must have at least this fraction of the bottom level's
     * size. Each of their bytes then causes about 1.5 bytes of the bottom level to be rewritten.
     */
    private static final double UNDER_LOAD = 0.65;

    /** The same fraction for a quiet store. */
    private static final double WHEN_QUIET = 0.15;

    /** A scan's seek in one run takes about as long as compacting this many bytes. */
    private static final long BYTES_PER_SEEK = 512;

    /**
     * Scans cause a compaction only in a store of up to this many full tables, which bounds the
     * bytes written per flush.
     */
    private static final int SCANNED_TABLES_MAX = 4;

    private BottomLevelCost() {}

    /** Returns whether a compaction into one run saves scans more time than it takes. */
    static boolean isEnoughForScans(
            List<Run> sources, @Nullable Run bottom, long scans, TreeShape shape) {
        long bytes = bytesOf(sources) + (bottom == null ? 0 : bottom.liveBytes());
        int savedSeeks = sources.size() - (bottom == null ? 1 : 0);
        return bytes <= SCANNED_TABLES_MAX * shape.tableBytes()
                && scans * savedSeeks * BYTES_PER_SEEK > bytes;
    }

    /** Returns whether sources of this size justify a compaction under write load. */
    static boolean isEnoughUnderLoad(long bytes, @Nullable Run bottom) {
        return bottom == null || bytes >= UNDER_LOAD * bottom.liveBytes();
    }

    /** Returns whether these sources justify a compaction. */
    static boolean isEnough(List<Run> sources, @Nullable Run bottom, Pressure pressure) {
        double fraction = pressure.isEager() ? WHEN_QUIET : UNDER_LOAD;
        return bottom == null || bytesOf(sources) >= fraction * bottom.liveBytes();
    }

    static long bytesOf(List<Run> runs) {
        return runs.stream().mapToLong(Run::liveBytes).sum();
    }
}
