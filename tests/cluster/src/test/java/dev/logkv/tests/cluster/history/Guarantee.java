package dev.logkv.tests.cluster.history;

import org.jspecify.annotations.NullMarked;

/** What the cluster promises about an operation. */
@NullMarked
public enum Guarantee {
    /** An operation without {@code READONLY}, which is always linearizable. */
    LEADER,
    /** A read after {@code READONLY} in a healthy cluster, which is linearizable too. */
    CURRENT,
    /**
     * A read after {@code READONLY} during a fault. It returns a committed state, which is no older
     * than any earlier reply of the same node.
     */
    POSSIBLY_STALE
}
