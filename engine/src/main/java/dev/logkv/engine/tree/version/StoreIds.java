package dev.logkv.engine.tree.version;

import java.util.OptionalLong;
import java.util.UUID;
import java.util.random.RandomGenerator;

/**
 * Creates and decodes the store ids of repaired stores and the branch ids of checkpoints and
 * restored stores. A branch id distinguishes an independent copy of a store from the original.
 * Backups use both ids to determine a store's origin. Format: docs/format/backup.md.
 */
public final class StoreIds {

    /**
     * The tag that marks the branch id of a restored store, in the top 32 bits of the id's lower
     * half. On disk: never change.
     */
    private static final long RESTORED = 0x52535452L;

    /** The same for a store that was restored to an earlier state. On disk: never change. */
    private static final long ROLLED_BACK = 0x52535442L;

    /** The same for the id of a repaired store. On disk: never change. */
    private static final long REPAIRED = 0x52505244L;

    /**
     * The number of bits below the restore time, in the upper half of a restored store's branch id.
     * On disk: never change.
     */
    private static final int TIME_SHIFT = 16;

    /** The multiplier of {@link #hash}: 2^64 divided by the golden ratio. On disk: never change. */
    private static final long SEQUENCE_MIX = 0x9e3779b97f4a7c15L;

    private StoreIds() {}

    /**
     * Returns an id for a repaired store, with the original's upper half and another lower half.
     */
    public static UUID repaired(UUID original, UUID random) {
        long lower =
                (REPAIRED << Integer.SIZE)
                        | Integer.toUnsignedLong((int) random.getLeastSignificantBits());
        return new UUID(
                original.getMostSignificantBits(),
                lower == original.getLeastSignificantBits() ? lower ^ 1 : lower);
    }

    /** Returns whether a store's id is from a repair by release 0.9.0 or later. */
    public static boolean isRepaired(UUID store) {
        return store.getLeastSignificantBits() >>> Integer.SIZE == REPAIRED;
    }

    /** Returns whether two store ids are equal, or derive from the same store through repairs. */
    public static boolean areRelated(UUID one, UUID other) {
        return one.getMostSignificantBits() == other.getMostSignificantBits();
    }

    /**
     * Returns a new branch id that records a checkpoint's source store and next sequence number.
     */
    public static UUID checkpointBranch(UUID source, long nextSequence, RandomGenerator random) {
        return new UUID(
                random.nextLong(),
                ((source.getMostSignificantBits() ^ source.getLeastSignificantBits())
                                << Integer.SIZE)
                        | Integer.toUnsignedLong(hash(nextSequence)));
    }

    /** Returns whether a store is a checkpoint that has received no writes since its creation. */
    public static boolean isUnchangedCheckpoint(UUID branch, long nextSequence) {
        return (int) branch.getLeastSignificantBits() == hash(nextSequence);
    }

    /**
     * Hashes a sequence number to 32 bits. Truncating would not do, because a bulk load advances
     * the sequence number by a multiple of 2^32.
     */
    private static int hash(long sequence) {
        return (int) ((sequence * SEQUENCE_MIX) >>> Integer.SIZE);
    }

    /** Returns whether two checkpoints were made from the same store. */
    public static boolean haveSameSource(UUID branch, UUID other) {
        return (branch.getLeastSignificantBits() >>> Integer.SIZE)
                == (other.getLeastSignificantBits() >>> Integer.SIZE);
    }

    /**
     * Returns a new branch id that records when its store was restored, and to what.
     *
     * @param stamp identifies the writes that the repository had at that time
     * @param sequence the restored store's sequence number
     * @param isRollback whether the store lacks some of those writes
     */
    public static UUID restoredBranch(
            long nowMillis, int stamp, long sequence, boolean isRollback) {
        return new UUID(
                (nowMillis << TIME_SHIFT) | (hash(sequence) >>> TIME_SHIFT),
                ((isRollback ? ROLLED_BACK : RESTORED) << Integer.SIZE)
                        | Integer.toUnsignedLong(stamp));
    }

    public static boolean isRollback(UUID branch) {
        return (branch.getLeastSignificantBits() >>> Integer.SIZE) == ROLLED_BACK;
    }

    /** Returns whether a restored store began with this sequence number, judged by 16 bits. */
    public static boolean isRestoredTo(UUID branch, long sequence) {
        return (char) branch.getMostSignificantBits() == hash(sequence) >>> TIME_SHIFT;
    }

    /** Returns the fingerprint of a store's state. On disk: never change. */
    public static int fingerprint(UUID branch, long sequence) {
        // The complement keeps it apart from the hash in a checkpoint's branch id.
        return hash(~sequence ^ branch.getMostSignificantBits());
    }

    /** Returns whether a store was restored while the repository had this stamp. */
    public static boolean isRestoredAt(UUID branch, int stamp) {
        return restoredMillis(branch).isPresent()
                && (int) branch.getLeastSignificantBits() == stamp;
    }

    /** Returns when a store was restored, or empty if the branch id is not from a restore. */
    public static OptionalLong restoredMillis(UUID branch) {
        return (branch.getLeastSignificantBits() >>> Integer.SIZE) == RESTORED || isRollback(branch)
                ? OptionalLong.of(branch.getMostSignificantBits() >> TIME_SHIFT)
                : OptionalLong.empty();
    }
}
