package dev.logkv.server.control;

import dev.logkv.engine.serving.BackupReplica;
import dev.logkv.engine.serving.Leader;
import dev.logkv.server.spi.BackupState;
import dev.logkv.server.spi.SlotRange;
import dev.logkv.server.spi.Topology;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides from the cluster topology whether this replica should back up its shard. The replica that
 * currently uploads, the <i>writer</i>, keeps that duty, because another replica would have to
 * upload all its own files first. The writer is replaced if it gives up the duty, or has been down
 * or failing for about as long as a full upload takes. The repository fences off old writers, so
 * replicas may safely disagree about the successor. Thread-safe.
 */
final class BackupDuty implements BackupReplica {
    private static final long UPLOAD_BYTES_PER_SECOND = 10 << 20;
    private static final long GRACE_SECONDS_MIN = 10;
    private static final long GRACE_SECONDS_MAX = 600;

    /**
     * The cap on the time counted between two observations, so that a pause of this node is not
     * mistaken for the writer's absence.
     */
    private static final long STEP_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

    private static final Duration NEVER_CURRENT = Duration.ofDays(1);

    private final int index;
    private final LongSupplier term;
    private final LongSupplier complete;
    private final SlotRange slots;
    private final OptionalInt parent;
    private final LongSupplier nanos;
    private final long createdNanos;

    /** How long no replica has worked on the backup although there was a leader. */
    private long idleNanos;

    /** How long the writer has been reporting that it has given up the duty. */
    private long declinedNanos;

    private Topology topology;
    private long observedNanos;
    private @Nullable Long currentNanos;
    private long completeMillis;
    private boolean backsUpParent;
    private @Nullable UUID writer;

    /**
     * Creates the duty.
     *
     * @param complete see {@link dev.logkv.server.spi.Replica#completeMillis}
     * @param parent the shard from which this shard was split, or empty if this node did not see
     *     the split
     */
    BackupDuty(
            int index,
            LongSupplier term,
            LongSupplier complete,
            SlotRange slots,
            OptionalInt parent,
            Topology topology,
            LongSupplier nanos) {
        this.index = index;
        this.term = term;
        this.complete = complete;
        this.slots = slots;
        this.parent = parent;
        this.topology = topology;
        this.nanos = nanos;
        createdNanos = nanos.getAsLong();
        observedNanos = createdNanos;
    }

    /**
     * Updates the timers from the current topology.
     *
     * @param hasParent whether this node backs up the {@link #parent} shard
     */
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
            // Reset only if the backup is healthy or its writer is working. Another replica's
            // takeover attempt does not count, because it may fail.
            idleNanos = 0;
        }
        declinedNanos =
                isIdle && copyOf(writer).filter(BackupDuty::declines).isPresent()
                        ? declinedNanos + step
                        : 0;
        // Keep the idle time below the grace period while this replica cannot back up either, so
        // that the writer can resume first after a repository outage.
        if (isUnable()) {
            idleNanos =
                    Math.min(
                            idleNanos,
                            TimeUnit.SECONDS.toNanos(graceSeconds() - GRACE_SECONDS_MIN));
        }
        long millis = complete.getAsLong();
        if (millis > 0 && copyOf(node()).filter(Topology.Copy::isCurrent).isPresent()) {
            completeMillis = millis;
            currentNanos = now;
        }
    }

    /** Returns how long no replica has been seen working on the backup. */
    synchronized Duration idleTime() {
        return Duration.ofNanos(idleNanos);
    }

    @Override
    public synchronized Leader identity() {
        return new Leader(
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
    public synchronized Instant completeUntil() {
        return Instant.ofEpochMilli(completeMillis);
    }

    @Override
    public synchronized boolean replaces(@Nullable UUID other) {
        if (other == null) {
            // The shard has no usable writer. After a split, prefer the parent shard's writer,
            // whose files are already in the repository.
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
     * Returns whether this replica is the best candidate to become the writer. The highest {@link
     * BackupState} wins, which ranks a node with a different repository last. Ties go to the
     * leader.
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

    /**
     * Returns whether a replica is working on the backup. This replica's own unfinished takeover
     * does not count, because {@link #replaces} is called again before the claim, and must stay
     * true.
     */
    private boolean works(Topology.Copy copy) {
        return copy.isCurrent()
                && switch (copy.backup()) {
                    case ACTIVE -> true;
                    case BEHIND -> !copy.member().equals(topology.self());
                    case UNKNOWN -> idOf(copy.member()).equals(writer);
                    default -> false;
                };
    }

    /**
     * Returns whether the writer has given up the duty. Receiving a Raft snapshot counts too,
     * because the snapshot replaces the files that the writer has uploaded.
     */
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
