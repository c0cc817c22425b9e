package dev.logkv.engine.tree.compaction;

/** What a flush or compaction does with an input operation, and why. */
public enum Fate {
    /** Written unchanged. */
    KEPT,

    /** Written as a tombstone: its value has expired, but it may shadow an older version. */
    KEPT_AS_TOMBSTONE,

    /** Dropped: every reader that could see it sees a newer operation on its key. */
    SHADOWED,

    /** Dropped: every reader that could see it sees a range tombstone that covers it. */
    COVERED,

    /** Dropped: it is a tombstone with no older version left to shadow. */
    DELETED,

    /** Dropped: its value has expired, and it shadows no older version. */
    EXPIRED
}
