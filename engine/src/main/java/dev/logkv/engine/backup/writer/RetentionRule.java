package dev.logkv.engine.backup.writer;

import dev.logkv.engine.backup.format.Series;
import dev.logkv.engine.backup.format.StoredBackup;
import dev.logkv.engine.backup.format.StoredPart;
import java.util.List;

/**
 * Decides which backups of a {@link Series} a prune keeps. It keeps one backup and all later ones.
 * Each rule is a pure function.
 */
public sealed interface RetentionRule {

    /** Returns the number of the oldest backup to keep. */
    long oldestKept(List<Dated> backups);

    /** Returns whether a backup's age alone allows a prune to delete it. */
    boolean isOutdated(Dated backup);

    /**
     * What a rule needs to know of a backup.
     *
     * @param endMillis see {@link StoredBackup#knownMillis}
     * @param baseMillis the time before which the backup's log needs the tables of the previous
     *     backup, or {@link Long#MIN_VALUE} if the backup has no such log
     */
    record Dated(long number, boolean isExtra, long endMillis, long baseMillis) {
        public static List<Dated> of(Series series) {
            return series.backups().stream().map(Dated::of).toList();
        }

        private static Dated of(StoredBackup backup) {
            List<StoredPart> log = backup.log();
            long baseMillis =
                    log.size() < backup.parts().size()
                            ? log.getFirst().createdMillis()
                            : Long.MIN_VALUE;
            return new Dated(backup.number(), backup.isExtra(), backup.knownMillis(), baseMillis);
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
     * Keeps the backups that a restore to any time in the retention period needs. It also keeps the
     * two newest, so that a clock that jumps ahead cannot expire all but one.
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
                            && backups.get(first).baseMillis > nowMillis - periodMillis;
            return needsPrevious ? first - 1 : first;
        }
    }
}
