package dev.logkv.cluster.placement;

import dev.logkv.cluster.base.Decoder;
import dev.logkv.cluster.base.Encoder;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What a node tells the others about itself, about twice a second.
 *
 * @param run a random number for each start of the node
 * @param serial orders the reports of one run
 * @param formatMax the newest format version that it reads
 * @param mayLead false if it is stopping or its clock is wrong
 */
public record Report(
        String id,
        long run,
        long serial,
        int formatMax,
        long placementVersion,
        long clockMillis,
        long headroomBytes,
        boolean mayLead,
        List<Copy> copies) {

    /**
     * The state of one replica.
     *
     * @param isRunning whether it has its data and follows the log
     * @param leads whether it serves commands
     * @param applied its applied index; while it is copying, the snapshot's, or else -1
     * @param configuration its latest Raft configuration, committed or not
     * @param lags if it leads, how many committed entries each replica lacks
     */
    public record Copy(
            int shard,
            boolean isRunning,
            boolean leads,
            long term,
            long applied,
            Configuration configuration,
            Map<String, Long> lags,
            long bytes,
            long snapshotBytes) {}

    /**
     * The voters of a shard.
     *
     * @param index of its log entry
     * @param isStable whether it is committed, and no change is in progress
     */
    public record Configuration(long index, boolean isStable, List<String> voters) {
        public static final Configuration UNKNOWN = new Configuration(-1, false, List.of());

        /** Returns whether a node certainly has no vote. */
        public boolean excludes(String id) {
            return isStable && !voters.contains(id);
        }
    }

    public @Nullable Copy copy(int shard) {
        return copies.stream().filter(copy -> copy.shard() == shard).findAny().orElse(null);
    }

    public Encoder writeTo(Encoder out) {
        return out.putString(id)
                .putLong(run)
                .putLong(serial)
                .putByte(formatMax)
                .putLong(placementVersion)
                .putLong(clockMillis)
                .putLong(headroomBytes)
                .putBoolean(mayLead)
                .putAll(
                        copies,
                        copy ->
                                out.putInt(copy.shard)
                                        .putBoolean(copy.isRunning)
                                        .putBoolean(copy.leads)
                                        .putLong(copy.term)
                                        .putLong(copy.applied)
                                        .putLong(copy.configuration.index)
                                        .putBoolean(copy.configuration.isStable)
                                        .putAll(copy.configuration.voters, out::putString)
                                        .putAll(
                                                copy.lags.entrySet(),
                                                lag ->
                                                        out.putString(lag.getKey())
                                                                .putLong(lag.getValue()))
                                        .putLong(copy.bytes)
                                        .putLong(copy.snapshotBytes));
    }

    public static Report readFrom(Decoder in) {
        return new Report(
                in.getString(),
                in.getLong(),
                in.getLong(),
                in.getByte(),
                in.getLong(),
                in.getLong(),
                in.getLong(),
                in.getBoolean(),
                in.getAll(
                        () ->
                                new Copy(
                                        in.getInt(),
                                        in.getBoolean(),
                                        in.getBoolean(),
                                        in.getLong(),
                                        in.getLong(),
                                        new Configuration(
                                                in.getLong(),
                                                in.getBoolean(),
                                                in.getAll(in::getString)),
                                        in.getMap(in::getLong),
                                        in.getLong(),
                                        in.getLong())));
    }
}
