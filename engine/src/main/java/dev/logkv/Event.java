package dev.logkv;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * A background event that may interest an operator. Events are delivered to the {@linkplain
 * Options.Builder#eventListener event listener}. They are immutable and thread-safe, apart from the
 * exceptions that they refer to.
 */
public sealed interface Event {

    /** Returns a one-line, human-readable description. */
    String message();

    /** Returns whether this event reports a failure. Other events are informational. */
    boolean isFault();

    /**
     * Recovery truncated a torn tail of the log. The tail contained writes that were not yet
     * durable when the machine or the process stopped.
     *
     * @param file the name of the truncated segment
     * @param offset the byte offset in the file at which its records now end
     * @param reason what recovery found at that offset
     */
    record TailCut(String file, long offset, String reason) implements Event {
        @Override
        public String message() {
            return "truncated the torn tail of " + file + " at offset " + offset + ": " + reason;
        }

        @Override
        public boolean isFault() {
            return false;
        }
    }

    /**
     * A background task failed. It is retried later, unless it has failed too many times in a row.
     * A failure for lack of memory or threads is always retried.
     *
     * <p>This event also reports each of the {@link Stats#corruptFiles} once. In that case, the
     * task is {@code compaction}, and the cause is a {@link LogKVException.Corruption} that names
     * the file. Compaction continues immediately without that file, and no {@link TaskRecovered}
     * follows.
     *
     * @param task the task name
     * @param failures the number of consecutive failures
     * @param retryMillis the delay until the retry, in milliseconds, or {@link #NO_RETRY}
     * @param cause the exception that the task threw
     */
    record TaskFailed(String task, int failures, long retryMillis, Throwable cause)
            implements Event {

        /** The value of {@code retryMillis} for a task that will not be retried. */
        public static final long NO_RETRY = -1;

        @Override
        public String message() {
            if (retryMillis == 0 && cause instanceof LogKVException.Corruption) {
                return LogKVException.words(cause);
            }
            return "background task '%s' failed (%s in a row) and %s: %s"
                    .formatted(
                            task,
                            failures,
                            retryMillis == NO_RETRY
                                    ? "will not be retried"
                                    : "will be retried in " + retryMillis + " ms",
                            LogKVException.words(cause));
        }

        @Override
        public boolean isFault() {
            return true;
        }
    }

    /**
     * A background task succeeded after earlier failures.
     *
     * @param task the task name
     * @param failures the number of consecutive failures before the success
     */
    record TaskRecovered(String task, int failures) implements Event {
        @Override
        public String message() {
            return "background task '%s' has recovered (consecutive failures: %s)"
                    .formatted(task, failures);
        }

        @Override
        public boolean isFault() {
            return false;
        }
    }

    /**
     * The store has become read-only. It rejects writes until it is closed and reopened.
     *
     * @param reason a human-readable reason
     * @param cause the failure that caused it, or null
     */
    record TurnedReadOnly(String reason, @Nullable Throwable cause) implements Event {
        @Override
        public String message() {
            return "the store is now read-only: " + reason;
        }

        @Override
        public boolean isFault() {
            return true;
        }
    }

    /**
     * A segment's memtable failed and was rebuilt from the log.
     *
     * @param segment the segment's file name
     * @param entries the number of operations in the memtable
     * @param cause the failure of the old memtable
     */
    record IndexRebuilt(String segment, long entries, Throwable cause) implements Event {
        @Override
        public String message() {
            return String.format(
                    Locale.ROOT,
                    "rebuilt the memtable of %s (%,d entries) after a failure: %s",
                    segment,
                    entries,
                    LogKVException.words(cause));
        }

        @Override
        public boolean isFault() {
            return true;
        }
    }

    /**
     * A cursor, snapshot or transaction became unreachable without being closed. The store has
     * released its resources. Use try-with-resources to close these objects.
     *
     * @param what {@code cursor}, {@code snapshot} or {@code transaction}
     * @param ageMillis the time since it was opened, in milliseconds
     * @param place the stack trace of the call that opened it, or null if none was recorded. An
     *     open store records one for the first 1,000 such objects, then for one in 1,024. Until a
     *     leak with a stack trace has been reported, each leak raises that sampling rate
     */
    record Leaked(String what, long ageMillis, @Nullable Throwable place) implements Event {
        @Override
        public String message() {
            return String.format(
                    Locale.ROOT,
                    "a %s was opened %,d ms ago and never closed%s",
                    what,
                    ageMillis,
                    place == null ? "; later leak reports will include a stack trace" : "");
        }

        @Override
        public boolean isFault() {
            return true;
        }
    }

    /**
     * The disk is low on space, and flushes and compactions currently cannot reclaim any. All
     * writes except deletions are rejected until space is available.
     *
     * @param freeBytes the free disk space, in bytes
     * @param neededBytes the free space that the next log segment needs, in bytes
     */
    record SpaceLow(long freeBytes, long neededBytes) implements Event {
        @Override
        public String message() {
            return String.format(
                    Locale.ROOT,
                    "writes are refused: the disk has %,d bytes free, but %,d are needed",
                    freeBytes,
                    neededBytes);
        }

        @Override
        public boolean isFault() {
            return true;
        }
    }
}
