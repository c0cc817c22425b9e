package dev.logkv.tests.cluster.history;

import java.util.List;
import java.util.stream.Collectors;

/**
 * Something that breaks the {@link Guarantee} of an operation.
 *
 * @param evidence the operations that show it
 */
public record Violation(Kind kind, List<Operation> evidence) {

    Violation(Kind kind, Operation... evidence) {
        this(kind, List.of(evidence));
    }

    @Override
    public String toString() {
        return kind + evidence.stream().map(op -> "\n    " + op).collect(Collectors.joining());
    }

    public enum Kind {
        /** An acknowledged append is not in the final list. */
        LOST,
        /** A value is in the final list twice. */
        DUPLICATED,
        /** A refused append is in the final list. */
        REFUSED_BUT_APPLIED,
        /** The final list has a value that no client appended. */
        INVENTED,
        /** An append is not at the position that its reply stated. */
        MISPLACED,
        /** A transaction was applied although its watched list had changed. */
        WATCH_IGNORED,
        /** A transaction was applied to only one of its lists. */
        NOT_ATOMIC,
        /** A read is not a prefix of the final list. */
        DIVERGED,
        /** A read lacks a value that was acknowledged or read before it started. */
        STALE_READ,
        /** A stale read after {@code READONLY}, although the cluster was healthy. */
        STALE_FOLLOWER_READ,
        /** A read that may be stale lacks a value that its node had acknowledged or returned. */
        NOT_MONOTONIC,
        /** An append was placed before something that had ended before it started. */
        REORDERED,
        /** The operations on a register or queue have no valid sequential order. */
        NOT_LINEARIZABLE
    }
}
