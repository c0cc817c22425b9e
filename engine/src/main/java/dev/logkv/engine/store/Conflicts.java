package dev.logkv.engine.store;

import dev.logkv.LogKVException;

/**
 * Counts the failed attempts of one transaction by their cause, and times its body. Not
 * thread-safe.
 */
final class Conflicts {

    private int writes;
    private int expiries;
    private boolean isLastExpiry;
    private long slowestMillis;

    void add(LogKVException.Conflict conflict) {
        isLastExpiry = conflict.isExpiry();
        if (isLastExpiry) {
            expiries++;
        } else {
            writes++;
        }
    }

    void addDuration(long millis) {
        slowestMillis = Math.max(slowestMillis, millis);
    }

    /** Returns the longest recorded run of the body. */
    long slowestMillis() {
        return slowestMillis;
    }

    int count() {
        return writes + expiries;
    }

    boolean isLastExpiry() {
        return isLastExpiry;
    }

    /** Returns the exception for a transaction that is not retried again. */
    LogKVException.Conflict summary() {
        return new LogKVException.Conflict(message(), isLastExpiry);
    }

    private String message() {
        if (expiries == 0) {
            return "the transaction conflicted with concurrent writes in every attempt: make it"
                    + " shorter, or write less often to the keys that it reads";
        }
        if (writes == 0) {
            return "in every attempt, a value that the transaction read expired before the commit:"
                    + " make it shorter, or read fewer values that are about to expire";
        }
        return "the transaction conflicted with concurrent writes in "
                + writes
                + " of "
                + count()
                + " attempts, and a value that it read expired in the others: make it shorter";
    }
}
