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
 * @param lastMinute null just after the start
 * @param points those of the range, oldest first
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
     * The basic facts.
     *
     * @param address where it listens for Redis clients
     * @param syncs whether a standalone server fsyncs writes before their replies
     * @param keys in all databases or replicas; -1 if unknown
     * @param headroomBytes {@link Long#MAX_VALUE} if the disk has no known limit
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
