package dev.logkv.engine.backup.continuous;

import dev.logkv.engine.backup.format.StoredBackup;
import dev.logkv.engine.backup.writer.RetentionRule;
import java.time.Duration;
import java.util.List;

/**
 * Decides when a continuous backup makes a {@linkplain Step base}. Times are in milliseconds since
 * the epoch. Not thread-safe.
 */
final class BaseSchedule {
    /**
     * The minimum log growth that triggers an early base. The log copied since the last base must
     * exceed both this size and the size of the tables. A new base shortens the log that a restored
     * store must replay.
     */
    private static final long LOG_BYTES_MIN = 256 << 20;

    /**
     * The log growth that triggers an early base regardless of the size of the tables, because a
     * restored store must fit the log's memtables into memory.
     */
    private static final long LOG_BYTES_MAX = 1 << 30;

    /** The delay before a failed base is retried, unless the next one is due sooner. */
    private static final long RETRY_MILLIS = 60_000;

    private final long everyMillis;
    private long dueMillis = Long.MIN_VALUE;
    private long retryMillis = RETRY_MILLIS;
    private boolean isOwed;
    private boolean hasFailed;

    // The sequence number and the size of the log of the last base that this writer has made.
    private long baseSequence = -1;
    private long baseLogBytes;

    BaseSchedule(Duration every) {
        everyMillis = every.toMillis();
    }

    /**
     * Makes the next base due one interval after the end of the last scheduled backup, or now if
     * there is none.
     *
     * @param logMillis the current time by the clock of the store's log
     */
    void resume(List<StoredBackup> continued, long logMillis, long nowMillis) {
        long waitMillis =
                continued.reversed().stream()
                        .filter(backup -> !backup.isExtra())
                        .mapToLong(backup -> logMillis - backup.madeMillis())
                        .map(age -> age < 0 ? 0 : everyMillis - age)
                        .findFirst()
                        .orElse(0);
        dueMillis = nowMillis + waitMillis;
        isOwed = waitMillis <= 0;
    }

    /** Limits the wait to one interval, in case the clock was set back. */
    void limitWait(long nowMillis) {
        dueMillis = Math.min(dueMillis, nowMillis + everyMillis);
    }

    boolean isDue(long nowMillis) {
        return nowMillis >= dueMillis;
    }

    /** Returns whether the log of the latest backup calls for an early base. */
    boolean hasLongLog(StoredBackup latest) {
        long logBytes = logBytes(latest);
        return !hasFailed
                && logBytes - baseLogBytes
                        > Math.clamp(latest.bytes() - logBytes, LOG_BYTES_MIN, LOG_BYTES_MAX);
    }

    /**
     * Returns whether a base was due at the start or is needed for a gap, and has not been pruned
     * yet.
     */
    boolean isOwed() {
        return isOwed;
    }

    /** Returns whether the latest base or prune has failed. */
    boolean hasFailed() {
        return hasFailed;
    }

    /**
     * Returns whether a base would only repeat the last one. Such a base is made only to displace
     * an outdated backup with other files, which may contain erased values, from the two newest. It
     * is also made if the newest backup's begin is unknown, since its predecessor is then kept for
     * as long as it grows.
     */
    boolean isRedundant(List<StoredBackup> backups, RetentionRule.ByAge rule) {
        int second = backups.size() - 2;
        StoredBackup newest = backups.getLast();
        boolean displaces =
                second >= 0
                        && rule.firstNeeded(RetentionRule.Dated.of(backups)) > second
                        && !backups.get(second).allFiles().equals(newest.allFiles());
        return newest.sequence() == baseSequence
                && !displaces
                && RetentionRule.Dated.hasKnownBegin(newest);
    }

    void begin(long nowMillis, boolean hasGap) {
        dueMillis = isDue(nowMillis) ? nowMillis + everyMillis : dueMillis;
        isOwed |= hasGap;
    }

    void committed(StoredBackup base) {
        baseSequence = base.sequence();
        baseLogBytes = logBytes(base);
    }

    void pruned() {
        isOwed = false;
        hasFailed = false;
        retryMillis = RETRY_MILLIS;
    }

    void failed(long nowMillis) {
        dueMillis = nowMillis + Math.min(retryMillis, everyMillis);
        hasFailed = true;
    }

    /** Doubles the delay of a failed base, whose chunks were deleted and must be uploaded again. */
    void postpone(long nowMillis) {
        if (hasFailed) {
            retryMillis = Math.min(2 * retryMillis, everyMillis);
            failed(nowMillis);
        }
    }

    /** Makes a failed base due at once. */
    void retry(long nowMillis) {
        dueMillis = hasFailed ? nowMillis : dueMillis;
    }

    private static long logBytes(StoredBackup backup) {
        return backup.log().stream().mapToLong(part -> part.file().bytes()).sum();
    }
}
