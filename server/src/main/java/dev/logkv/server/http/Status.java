package dev.logkv.server.http;

import dev.logkv.server.control.Backups;
import dev.logkv.server.control.CompactionStatus;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Everything that the status page shows.
 *
 * @param problems why requests fail
 * @param warnings what needs attention although requests succeed
 * @param lastMinute the last minute's metrics, or null just after the server's start
 * @param points the chart points of {@code range}, oldest first
 */
record Status(
        Server server,
        List<String> problems,
        List<String> warnings,
        Reading reading,
        @Nullable Interval lastMinute,
        History.Range range,
        Collection<History.Point> points,
        LoopProbe.SlowCommands slowCommands,
        CompactionStatus compaction,
        Backups.@Nullable Summary backup) {

    /**
     * General information about the server.
     *
     * @param address where it listens for Redis clients
     * @param syncs whether a standalone server fsyncs writes before their replies
     * @param keys the number of keys in all databases or replicas; -1 if unknown
     * @param headroomBytes the disk space left for writes, or {@link Long#MAX_VALUE} if the disk
     *     has no known limit
     */
    record Server(
            String version,
            String address,
            long uptimeSeconds,
            boolean syncs,
            long keys,
            long headroomBytes) {}

    String verdict() {
        if (!problems.isEmpty()) {
            return "unhealthy";
        }
        return warnings.isEmpty() ? "healthy" : "degraded";
    }
}
