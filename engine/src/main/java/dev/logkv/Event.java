package dev.logkv;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Something that happened in the background and that an operator may want to know about. */
public sealed interface Event {

    /** Returns a description for people, on one line. */
    String message();

    /** Returns whether this is a fault. Other events only inform. */
    boolean isFault();

    /**
     * Opening the store cut off the end of the log. It held writes that were not yet durable when
     * the machine or the process stopped.
     *
     * @param file name of the segment that was cut
     * @param offset where its records end now, in bytes from the start of the file
     * @param reason what was found there
     */
    record TailCut(String file, long offset, String reason) implements Event {
        @Override
        public String message() {
            return "cut the torn tail of " + file + " at offset " + offset + ": " + reason;
        }

        @Override
        public boolean isFault() {
            return false;
        }
    }

    /**
     * A background task failed. It runs again later, unless it has failed too often in a row.
     *
     * <p>This also reports each of {@link Stats#corruptFiles} once: the task is {@code compaction},
     * and the cause is a {@link LogKVException.Corruption} that names the file. Compaction
     * continues at once without that file, and no {@link TaskRecovered} follows.
     *
     * @param task name of the task
     * @param failures how often it has failed in a row
     * @param retryMillis time until it runs again, in milliseconds, or {@link #NO_RETRY}
     * @param cause what the task threw
     */
    record TaskFailed(String task, int failures, long retryMillis, Throwable cause)
            implements Event {

        /** In place of a delay: the task is given up and does not run again. */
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
                                    ? "is given up"
                                    : "runs again in " + retryMillis + " ms",
                            LogKVException.words(cause));
        }

        @Override
        public boolean isFault() {
            return true;
        }
    }

    /**
     * A background task that had failed works again.
     *
     * @param task name of the task
     * @param failures how often it had failed in a row
     */
    record TaskRecovered(String task, int failures) implements Event {
        @Override
        public String message() {
            return "background task '%s' works again (failures before: %s)"
                    .formatted(task, failures);
        }

        @Override
        public boolean isFault() {
            return false;
        }
    }

    /**
     * The store has become read-only. It takes no more writes until it is closed and opened again.
     *
     * @param reason why, in words
     * @param cause the fault that caused it, or null
     */
    record TurnedReadOnly(String reason, @Nullable Throwable cause) implements Event {
        @Override
        public String message() {
            return "the store is read-only from now on: " + reason;
        }

        @Override
        public boolean isFault() {
            return true;
        }
    }

    /**
     * The index of a segment had failed and was rebuilt from the log.
     *
     * @param segment name of the segment's file
     * @param entries how many operations the index contains
     * @param cause the failure of the old index
     */
    record IndexRebuilt(String segment, long entries, Throwable cause) implements Event {
        @Override
        public String message() {
            return String.format(
                    Locale.ROOT,
                    "rebuilt the index of %s, %,d entries, after a failure: %s",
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
     * A cursor, a snapshot or a transaction was never closed, and the program no longer refers to
     * it. The store has released what it kept. Use {@code try (...)} to close them.
     *
     * @param what {@code cursor}, {@code snapshot} or {@code transaction}
     * @param ageMillis how long ago it was opened, in milliseconds
     * @param place a stack trace of where it was opened, or null if that was not recorded. It is
     *     recorded for the first 1,000 of an open store, then for one in 1,024, and for all once a
     *     leak was found
     */
    record Leaked(String what, long ageMillis, @Nullable Throwable place) implements Event {
        @Override
        public String message() {
            return String.format(
                    Locale.ROOT,
                    "a %s was opened %,d ms ago and never closed%s",
                    what,
                    ageMillis,
                    place == null
                            ? "; from now on the store records where each one is opened"
                            : "");
        }

        @Override
        public boolean isFault() {
            return true;
        }
    }

    /**
     * The device has too little free space, and flushes and merges cannot free any at present.
     * Until there is space again, all writes except deletions are refused.
     *
     * @param freeBytes free space on the device, in bytes
     * @param neededBytes free space that the next segment of the log needs, in bytes
     */
    record SpaceLow(long freeBytes, long neededBytes) implements Event {
        @Override
        public String message() {
            return String.format(
                    Locale.ROOT,
                    "writes are refused: the device has %,d bytes free, and %,d are needed",
                    freeBytes,
                    neededBytes);
        }

        @Override
        public boolean isFault() {
            return true;
        }
    }
}
