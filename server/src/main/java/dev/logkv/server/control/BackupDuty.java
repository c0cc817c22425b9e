package dev.logkv.server.control;

import dev.logkv.ContinuousBackup;
import dev.logkv.server.spi.BackupState;
import dev.logkv.server.spi.SlotRange;
import dev.logkv.server.spi.Topology;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Tells a replica's backup what the topology says about its shard. The replica that backs a shard
 * up keeps that duty, because any other would have to upload its own files. It is replaced if it
 * declines, or has been down or failing for about as long as such an upload takes. The repository
 * fences writers off, so replicas that disagree about the successor do no harm. Thread-safe.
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

    /** How long no replica has worked on the backup although there was a leader. */
    private long idleNanos;

    /** How long the writer has been reporting that it does not continue. */
    private long declinedNanos;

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
        boolean isIdle = shard().copies().stream().noneMatch(this::works);
        if (isIdle) {
            idleNanos += step;
        } else if (!shard().lacksBackup() || copyOf(writer).filter(this::works).isPresent()) {
            idleNanos = 0; // but not for another's attempt to take over, which may fail again
        }
        declinedNanos =
                isIdle && copyOf(writer).filter(BackupDuty::declines).isPresent()
                        ? declinedNanos + step
                        : 0;
        if (isUnable()) { // after an outage of the repository, the writer gets the first chance
            idleNanos =
                    Math.min(
                            idleNanos,
                            TimeUnit.SECONDS.toNanos(graceSeconds() - GRACE_SECONDS_MIN));
        }
        if (copyOf(node()).filter(Topology.Copy::isCurrent).isPresent()) {
            lapses += currentNanos != null && now - currentNanos > STALENESS_MAX.toNanos() ? 1 : 0;
            currentNanos = now;
        }
    }

    /** Returns how long this replica has seen no other work on the backup. */
    synchronized Duration idleTime() {
        return Duration.ofNanos(idleNanos);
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
        if (other == null) {
            // After a split, the parent's writer has the files that the repository has already.
            long ageSeconds = TimeUnit.NANOSECONDS.toSeconds(nanos.getAsLong() - createdNanos);
            boolean leads = topology.self().equals(shard().leader());
            // A replica that fails keeps trying, so that it keeps reporting its error.
            boolean isNext = isSuccessor() || (isUnable() && shard().lacksBackup());
            return backsUpParent
                    || (isNext && ((leads && parent.isEmpty()) || ageSeconds >= GRACE_SECONDS_MIN));
        }
        declinedNanos = other.equals(writer) ? declinedNanos : 0;
        writer = other;
        return isSuccessor()
                && (copyOf(writer).isEmpty()
                        || idleTime().toSeconds() >= graceSeconds()
                        || TimeUnit.NANOSECONDS.toSeconds(declinedNanos) >= GRACE_SECONDS_MIN);
    }

    /**
     * Prefers the later {@link BackupState}, so that a node with another repository comes last, and
     * then the leader.
     */
    private boolean isSuccessor() {
        return shard().copies().stream()
                .filter(copy -> copy.isCurrent() && !idOf(copy.member()).equals(writer))
                .filter(copy -> copy.backup().compareTo(BackupState.UNABLE) > 0)
                .max(
                        Comparator.comparing(Topology.Copy::backup)
                                .thenComparing(copy -> copy.member().equals(shard().leader())))
                .map(copy -> copy.member().equals(topology.self()))
                .orElse(false);
    }

    private long graceSeconds() {
        long bytes = shard().copies().stream().mapToLong(Topology.Copy::bytes).max().orElse(0);
        return Math.clamp(bytes / UPLOAD_BYTES_PER_SECOND, GRACE_SECONDS_MIN, GRACE_SECONDS_MAX);
    }

    /** This replica's own takeover does not count, since it asks again before it claims. */
    private boolean works(Topology.Copy copy) {
        return copy.isCurrent()
                && switch (copy.backup()) {
                    case ACTIVE -> true;
                    case BEHIND -> !copy.member().equals(topology.self());
                    case UNKNOWN -> idOf(copy.member()).equals(writer);
                    default -> false;
                };
    }

    /** A writer that receives a snapshot loses its files, and with them its advantage. */
    private static boolean declines(Topology.Copy copy) {
        return copy.snapshotBytes() > 0
                || switch (copy.backup()) {
                    case OFF -> true;
                    case WAITING, STANDBY -> copy.isCurrent();
                    default -> false;
                };
    }

    private boolean isUnable() {
        return copyOf(node()).filter(copy -> copy.backup() == BackupState.UNABLE).isPresent();
    }

    private Optional<Topology.Copy> copyOf(@Nullable UUID node) {
        return shard().copies().stream().filter(copy -> idOf(copy.member()).equals(node)).findAny();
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
