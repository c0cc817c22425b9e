package dev.logkv.cluster.placement;

import dev.logkv.cluster.base.Decoder;
import dev.logkv.cluster.base.Encoder;
import dev.logkv.cluster.base.ShardId;
import dev.logkv.server.spi.BackupState;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The status that a node sends to all other nodes, about twice a second, or once a second if it is
 * idle.
 *
 * @param run a random number for each start of the node
 * @param serial orders the reports of one run
 * @param formatMax the newest format version that the node can read
 * @param mayLead false if the node is stopping, or its clock is wrong or its disk slow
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
        List<Copy> copies,
        Details details) {

    /**
     * The fields of a report that are encoded at the end of a message.
     *
     * @param zone empty if the node was started without one
     * @param unreached the members that do not answer the node
     * @param leaderless the shards whose replica runs, but knows no leader
     * @param logStarts by shard, the first index of the node's Raft log
     * @param splits the node's replicas that are part of an unfinished split
     * @param backups the backup state of each shard
     */
    public record Details(
            String zone,
            boolean isStopping,
            long fsyncMillis,
            List<String> unreached,
            List<Integer> leaderless,
            Map<Integer, Long> logStarts,
            List<Split> splits,
            Map<Integer, BackupState> backups) {
        public static final Details NONE =
                new Details("", false, 0, List.of(), List.of(), Map.of(), List.of(), Map.of());

        public Encoder writeTo(Encoder out) {
            return out.putString(zone)
                    .putBoolean(isStopping)
                    .putLong(fsyncMillis)
                    .putAll(unreached, out::putString)
                    .putAll(leaderless, out::putInt)
                    .putAll(
                            new TreeMap<>(logStarts).entrySet(),
                            start -> out.putInt(start.getKey()).putLong(start.getValue()))
                    .putAll(
                            splits,
                            split ->
                                    out.putInt(split.shard)
                                            .putInt(split.generation)
                                            .putInt(split.lastSlot)
                                            .putLong(split.progress))
                    .putAll(
                            new TreeMap<>(backups).entrySet(),
                            backup ->
                                    out.putInt(backup.getKey())
                                            .putString(backup.getValue().name()));
        }
    }

    /**
     * The state of a replica during an unfinished shard split. The replica is preparing the split,
     * owns a slot range that differs from the placement's, or still stores keys of the slots that
     * it has given up.
     *
     * @param lastSlot the end of the replica's slot range as of its last applied entry, and
     *     therefore a committed value
     * @param progress the number of keys that the replica has counted or deleted as a leader
     */
    public record Split(int shard, int generation, int lastSlot, long progress) {}

    /**
     * The state of one replica.
     *
     * @param isRunning whether it has its data and follows the log
     * @param leads whether it serves commands
     * @param applied its applied index; while it fetches a snapshot, the snapshot's index; -1 if it
     *     has neither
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
     * @param index the log index of the configuration entry
     * @param isStable whether the configuration is committed, and no change is in progress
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

    /**
     * Returns whether the node's state has changed since an earlier report. Clock and disk
     * measurements are ignored, because they vary on an idle node too.
     */
    boolean differsFrom(Report earlier) {
        return run != earlier.run
                || mayLead != earlier.mayLead
                || !copies.equals(earlier.copies)
                || !details.leaderless().equals(earlier.details.leaderless());
    }

    /**
     * Returns the split state of the node's replica of a shard, if the replica takes part in a
     * split and belongs to the given generation of the shard's Raft group.
     */
    public Optional<Split> split(ShardId shard) {
        return details.splits().stream()
                .filter(split ->
                        split.shard() == shard.index() && split.generation() == shard.generation())
                .findAny();
    }

    /**
     * Returns the lowest applied index from which a store can catch up using this node's Raft log
     * of a shard, or -1 if the start of that log is unknown.
     */
    public long indexMin(int shard) {
        return details.logStarts().getOrDefault(shard, 0L) - 1;
    }

    /**
     * Returns a copy of this report with the {@link Details} decoded from the rest of a message.
     */
    public Report withDetailsFrom(Decoder in) {
        var read =
                new Details(
                        in.getString(),
                        in.getBoolean(),
                        in.getLong(),
                        in.getAll(in::getString),
                        in.getAll(in::getInt),
                        byShard(in, in::getLong),
                        in.getAll(() ->
                                new Split(in.getInt(), in.getInt(), in.getInt(), in.getLong())),
                        byShard(in, () -> BackupState.of(in.getString())));
        return new Report(
                id,
                run,
                serial,
                formatMax,
                placementVersion,
                clockMillis,
                headroomBytes,
                mayLead,
                copies,
                read);
    }

    private static <T> Map<Integer, T> byShard(Decoder in, Supplier<T> reader) {
        return in.getAll(() -> Map.entry(in.getInt(), reader.get())).stream()
                .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    /** Encodes all fields except the {@link Details}, which belong at the end of the message. */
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
                in.getAll(() ->
                        new Copy(
                                in.getInt(),
                                in.getBoolean(),
                                in.getBoolean(),
                                in.getLong(),
                                in.getLong(),
                                new Configuration(
                                        in.getLong(), in.getBoolean(), in.getAll(in::getString)),
                                in.getMap(in::getLong),
                                in.getLong(),
                                in.getLong())),
                Report.Details.NONE);
    }
}
