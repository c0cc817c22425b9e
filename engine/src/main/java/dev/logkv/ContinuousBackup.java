package dev.logkv;

import java.time.Duration;
import java.util.Optional;

/**
 * A backup that {@linkplain Backup#start runs in the background} and copies a store's new writes
 * about once a second. It never blocks a writer. A failure is logged, shown in the {@link #status},
 * and retried. Thread-safe.
 */
public interface ContinuousBackup extends AutoCloseable {

    /** Returns the current state, without blocking. */
    Status status();

    /**
     * Copies the remaining writes and stops. If a base backup was due at the start and has not
     * completed, this also copies the new tables and prunes, so that the repository of a program
     * that runs only briefly stays bounded.
     *
     * <p>This waits for at most ten seconds. If the repository then lacks writes, a warning is
     * logged and {@link Status#problem} is present. The next backup of the store continues an
     * unfinished upload. The store may be open or closed. Idempotent.
     */
    @Override
    void close();

    /**
     * The settings of a continuous backup.
     *
     * @param retention how long a state stays restorable after it was last current. The two newest
     *     backups are kept regardless
     * @param every the interval between base backups, which shorten the log that a restore replays.
     *     They are more frequent under heavy writes, and an unchanged store gets only one after
     *     each start
     * @param logBytesMax the disk space for log that has yet to be copied. If the log exceeds this
     *     during an outage, the backup resumes from the tables, and the points in time in between
     *     cannot be restored
     * @param interval the time between log copies, from a second to a minute. A longer interval
     *     needs fewer requests, but more writes are lost if the machine is lost
     */
    record Policy(Duration retention, Duration every, long logBytesMax, Duration interval) {
        private static final Duration TIME_MAX = Duration.ofDays(36_500);

        /** Seven days of retention, hourly backups, and 1 GiB of log. */
        public static final Policy DEFAULT =
                new Policy(Duration.ofDays(7), Duration.ofHours(1), 1L << 30);

        public Policy {
            check("retention", retention);
            check("interval", every);
            if (interval.toSeconds() < 1 || interval.toMillis() > 60_000) {
                throw new IllegalArgumentException(
                        "the interval between log copies is %s ms; must be between 1 second and 1 minute"
                                .formatted(interval.toMillis()));
            }
            if (logBytesMax < 1) {
                throw new IllegalArgumentException(
                        "the log kept for backups is "
                                + logBytesMax
                                + " bytes; must be at least 1");
            }
        }

        /** Creates a policy that copies the log every second. */
        public Policy(Duration retention, Duration every, long logBytesMax) {
            this(retention, every, logBytesMax, Duration.ofSeconds(1));
        }

        /** Returns this policy with another retention period. */
        public Policy withRetention(Duration period) {
            return new Policy(period, every, logBytesMax, interval);
        }

        private static void check(String name, Duration time) {
            if (time.toSeconds() < 1 || time.compareTo(TIME_MAX) > 0) {
                throw new IllegalArgumentException(
                        "the %s of backups is %s s; must be between 1 second and 100 years"
                                .formatted(name, time.toSeconds()));
            }
        }
    }

    /**
     * The state of a continuous backup.
     *
     * @param hasBackup whether the store has been copied since the start; while standing by,
     *     whether another replica has made a copy recently: within {@link Policy#interval} plus 90
     *     seconds
     * @param lag all writes older than this are in the repository; without a backup, the time since
     *     the start. While standing by, it is 0 as long as another replica's copy is recent
     * @param sequence the sequence number of the newest operation in the repository; 0 without a
     *     backup
     * @param uploadedBytes the bytes written to the repository since the start
     * @param failures the number of failed attempts since the start
     * @param problem why the backup is failing, is waiting for another writer, or has diverged from
     *     another copy's; empty while it works
     * @param warning a problem that does not prevent restoring the newest state, such as a refused
     *     deletion
     * @param isStandingBy whether this is a replica of a cluster that currently leaves its shard's
     *     backup to another replica
     */
    record Status(
            boolean hasBackup,
            Duration lag,
            long sequence,
            long uploadedBytes,
            long failures,
            Optional<String> problem,
            Optional<String> warning,
            boolean isStandingBy) {}
}
