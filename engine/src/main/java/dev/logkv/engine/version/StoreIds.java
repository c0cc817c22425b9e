package dev.logkv.engine.version;

import java.util.OptionalLong;
import java.util.UUID;
import java.util.random.RandomGenerator;

/**
 * Creates and decodes the store ids of repaired stores and the branch ids of checkpoints and
 * restored stores. Backups use them to determine the origin of such a store. Format:
 * docs/format/backup.md.
 */
public final class StoreIds {

    /** The top 32 bits of the lower half of a restored store's branch. On disk: never change. */
    private static final long RESTORED = 0x52535452L;

    /** Random bits below the time, in the upper half of that branch. On disk: never change. */
    private static final int TIME_SHIFT = 16;

    /** 2^64 divided by the golden ratio. On disk: never change. */
    private static final long SEQUENCE_MIX = 0x9e3779b97f4a7c15L;

    private StoreIds() {}

    /** Returns the id of a repaired store: never that of the original, but related to it. */
    public static UUID repaired(UUID original, UUID random) {
        long lower = random.getLeastSignificantBits();
        return new UUID(
                original.getMostSignificantBits(),
                lower == original.getLeastSignificantBits() ? ~lower : lower);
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

    /** Returns whether a store is a checkpoint that was not written to. */
    public static boolean isUnchangedCheckpoint(UUID branch, long nextSequence) {
        return (int) branch.getLeastSignificantBits() == hash(nextSequence);
    }

    /** Mixes all bits, because a bulk load advances a sequence number by a multiple of 2^32. */
    private static int hash(long sequence) {
        return (int) ((sequence * SEQUENCE_MIX) >>> Integer.SIZE);
    }

    /** Returns whether two checkpoints were made from the same store. */
    public static boolean haveSameSource(UUID branch, UUID other) {
        return (branch.getLeastSignificantBits() >>> Integer.SIZE)
                == (other.getLeastSignificantBits() >>> Integer.SIZE);
    }

    /** Returns a new branch that records when its store was restored. */
    public static UUID restoredBranch(long nowMillis, RandomGenerator random) {
        return new UUID(
                (nowMillis << TIME_SHIFT) | random.nextInt(1 << TIME_SHIFT),
                (RESTORED << Integer.SIZE) | Integer.toUnsignedLong(random.nextInt()));
    }

    /** Returns when a store was restored, if its branch records that. */
    public static OptionalLong restoredMillis(UUID branch) {
        return (branch.getLeastSignificantBits() >>> Integer.SIZE) == RESTORED
                ? OptionalLong.of(branch.getMostSignificantBits() >> TIME_SHIFT)
                : OptionalLong.empty();
    }
}
