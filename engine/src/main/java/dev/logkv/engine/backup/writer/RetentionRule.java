package dev.logkv.engine.backup.writer;

import dev.logkv.engine.backup.format.Lineage;
import dev.logkv.engine.backup.format.StoredBackup;
import java.util.List;

/**
 * Decides which of a writer's backups a prune keeps. It keeps one backup and all later ones. Each
 * rule is a pure function.
 */
public sealed interface RetentionRule {

    RetentionRule KEEP_ALL = new ByCount(Integer.MAX_VALUE);

    /** Returns the number of the oldest backup to keep. */
    long oldestKept(List<Dated> backups);

    /** Returns whether a backup's age alone allows a prune to delete it. */
    boolean isOutdated(Dated backup);

    /**
     * What a rule needs to know of a backup.
     *
     * @param endMillis the last time at which the backup's state is known to have been current
     * @param beginMillis the time from which the backup's own tables and log have the store's
     *     states. Until then, the previous backup's last state may have been current
     */
    record Dated(long number, boolean isExtra, long endMillis, long beginMillis) {
        public static List<Dated> of(List<StoredBackup> backups) {
            return backups.stream().map(Dated::of).toList();
        }

        private static Dated of(StoredBackup backup) {
            long endMillis = Math.max(backup.madeMillis(), backup.lastMillis());
            // A restored store's log is older than the restore, which has ended the previous state.
            long beginMillis =
                    hasKnownBegin(backup)
                            ? Math.max(
                                    backup.log().getFirst().createdMillis(),
                                    backup.lineage().fork().millis())
                            : endMillis;
            return new Dated(backup.number(), backup.isExtra(), endMillis, beginMillis);
        }

        /**
         * Returns false for the first backup of a store that has replaced another at an unknown
         * time, as when older files were put back. Its end then stands in for its begin.
         */
        public static boolean hasKnownBegin(StoredBackup backup) {
            Lineage.Fork fork = backup.lineage().fork();
            return fork.isExact()
                    || fork.number() != backup.number()
                    || fork.millis() == Long.MIN_VALUE;
        }
    }

    /** Keeps a number of scheduled backups, and the extra backups among and after them. */
    record ByCount(int count) implements RetentionRule {
        @Override
        public long oldestKept(List<Dated> backups) {
            List<Dated> counted = backups.stream().filter(backup -> !backup.isExtra).toList();
            return counted.size() < count ? 0 : counted.get(counted.size() - count).number;
        }

        @Override
        public boolean isOutdated(Dated backup) {
            return true;
        }
    }

    /**
     * Keeps every state that was current at some time in the retention period. A backup's last
     * state stays current after the backup ends, until the next one begins. The rule also keeps the
     * two newest backups, so that a clock that jumps ahead cannot expire all but one.
     */
    record ByAge(long nowMillis, long periodMillis) implements RetentionRule {
        @Override
        public long oldestKept(List<Dated> backups) {
            return backups.get(Math.clamp(backups.size() - 2, 0, firstNeeded(backups))).number;
        }

        @Override
        public boolean isOutdated(Dated backup) {
            return backup.endMillis < nowMillis - periodMillis;
        }

        /**
         * Returns the index of the first backup that the period needs, or the list's size if it
         * needs none.
         *
         * <p>A backup that is dated in the future is needed until the later backups span the
         * period. Their longest interval does not count, because it may be a jump from another
         * wrong clock.
         */
        public int firstNeeded(List<Dated> backups) {
            int first = backups.size();
            long laterMillis = nowMillis;
            long gapMillisMax = 0;
            for (int i = backups.size() - 1; i >= 0; i--) {
                Dated backup = backups.get(i);
                if (backup.endMillis > nowMillis) {
                    first = nowMillis - laterMillis - gapMillisMax <= periodMillis ? i : first;
                } else {
                    first = isOutdated(backup) ? first : i;
                    gapMillisMax = Math.max(gapMillisMax, laterMillis - backup.endMillis);
                    laterMillis = backup.endMillis;
                }
            }
            boolean needsPrevious =
                    first > 0
                            && first < backups.size()
                            && backups.get(first).beginMillis > nowMillis - periodMillis;
            return needsPrevious ? first - 1 : first;
        }
    }
}
