package dev.logkv.server.control;

import dev.logkv.LogKV;
import dev.logkv.Stats;
import dev.logkv.server.executor.Executor;
import dev.logkv.server.spi.Replica;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The stores of a server: its only one, or those of a node's replicas. */
public final class Stores {
    private Stores() {}

    /**
     * Returns the current stores. Outside the event loop, a replica's may be closed at any time.
     *
     * @param standalone null for a node of a cluster
     */
    public static List<LogKV> of(@Nullable LogKV standalone, Executor executor) {
        return standalone == null
                ? executor.replicas().stream().map(Replica::store).toList()
                : List.of(standalone);
    }

    /** Returns the {@link Stats.TreeStats#compressionRatio} of several stores together. */
    public static double compressionRatio(List<Stats> stores) {
        long bytes = stores.stream().mapToLong(stats -> stats.tree().bytes()).sum();
        long uncompressed =
                stores.stream().mapToLong(stats -> stats.tree().uncompressedBytes()).sum();
        return bytes == 0 ? 0 : (double) uncompressed / bytes;
    }
}
