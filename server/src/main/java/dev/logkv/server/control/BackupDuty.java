package dev.logkv.server.control;

import dev.logkv.ContinuousBackup;
import dev.logkv.server.spi.SlotRange;
import dev.logkv.server.spi.Topology;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Tells a replica's backup what the topology says about its shard. The replica that backs a shard
 * up keeps that duty, because any other would have to upload its own files. Only if it has been
 * behind for about as long as such an upload takes does the leader replace it. Thread-safe.
 */
final class BackupDuty implements ContinuousBackup.Replica {
    private static final long UPLOAD_BYTES_PER_SECOND = 10 << 20;
    private static final long GRACE_SECONDS_MIN = 10;
    private static final long GRACE_SECONDS_MAX = 600;

    /** A longer time between observations is a pause of this node, and not another's absence. */
    private static final long STEP_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

    private static final Duration NEVER_CURRENT = Duration.ofDays(1);

    private final int index;
    private final LongSupplier term;
    private final SlotRange slots;
    private final OptionalInt parent;
    private final LongSupplier nanos;
    private final long createdNanos;

    /**
     * For each node with a replica, how long that has not been current although there was a leader.
     */
    private final Map<UUID, Long> behindNanos = new HashMap<>();

    private Topology topology;
    private long observedNanos;
    private @Nullable Long currentNanos;
    private long lapses;
    private boolean backsUpParent;
    private @Nullable UUID writer;

    /**
     * Creates the duty.
     *
     * @param parent empty unless this node has seen a split make the shard
     */
    BackupDuty(
            int index,
            LongSupplier term,
            SlotRange slots,
            OptionalInt parent,
            Topology topology,
            LongSupplier nanos) {
        this.index = index;
        this.term = term;
        this.slots = slots;
        this.parent = parent;
        this.topology = topology;
        this.nanos = nanos;
        createdNanos = nanos.getAsLong();
        observedNanos = createdNanos;
    }

    /** Takes in the current topology, and whether this node backs the {@link #parent} up. */
    synchronized void observe(Topology current, boolean hasParent) {
        topology = current;
        backsUpParent = hasParent;
        long now = nanos.getAsLong();
        long step = shard().leader() == null ? 0 : Math.min(now - observedNanos, STEP_NANOS_MAX);
        observedNanos = now;
        Map<UUID, Long> before = Map.copyOf(behindNanos);
        behindNanos.clear();
        for (Topology.Copy copy : shard().copies()) {
            UUID node = idOf(copy.member());
            behindNanos.put(node, copy.isCurrent() ? 0 : before.getOrDefault(node, 0L) + step);
            if (copy.isCurrent() && copy.member().equals(current.self())) {
                lapses +=
                        currentNanos != null && now - currentNanos > STALENESS_MAX.toNanos()
                                ? 1
                                : 0;
                currentNanos = now;
            }
        }
    }

    /**
     * Returns how far the other node that backs the shard up is behind, or nothing if this replica
     * knows of no such node.
     */
    synchronized Optional<Duration> writersLag() {
        return Optional.ofNullable(writer).map(behindNanos::get).map(Duration::ofNanos);
    }

    synchronized boolean leads() {
        return topology.self().equals(shard().leader());
    }

    @Override
    public synchronized ContinuousBackup.Leader identity() {
        return new ContinuousBackup.Leader(
                topology.clusterId(), index, term.getAsLong(), slots.first(), slots.last());
    }

    @Override
    public synchronized UUID node() {
        return idOf(topology.self());
    }

    @Override
    public synchronized Duration staleness() {
        return currentNanos == null
                ? NEVER_CURRENT
                : Duration.ofNanos(nanos.getAsLong() - currentNanos);
    }

    @Override
    public synchronized long lapses() {
        return lapses;
    }

    @Override
    public synchronized boolean replaces(@Nullable UUID other) {
        writer = other;
        if (other == null) {
            // After a split, the parent's writer has the files that the repository has already.
            long ageSeconds = TimeUnit.NANOSECONDS.toSeconds(nanos.getAsLong() - createdNanos);
            return backsUpParent
                    || (leads() && (parent.isEmpty() || ageSeconds >= GRACE_SECONDS_MIN));
        }
        long bytes = shard().copies().stream().mapToLong(Topology.Copy::bytes).max().orElse(0);
        long graceSeconds =
                Math.clamp(bytes / UPLOAD_BYTES_PER_SECOND, GRACE_SECONDS_MIN, GRACE_SECONDS_MAX);
        return leads() && writersLag().map(lag -> lag.toSeconds() >= graceSeconds).orElse(true);
    }

    @Override
    public OptionalInt parent() {
        return parent;
    }

    private Topology.Shard shard() {
        return topology.shards().get(index);
    }

    private static UUID idOf(String member) {
        return UUID.nameUUIDFromBytes(member.getBytes(StandardCharsets.UTF_8));
    }
}
