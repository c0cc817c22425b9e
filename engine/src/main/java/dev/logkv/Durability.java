package dev.logkv;

/** Whether a write waits for the write-ahead log (WAL) to be fsynced before it returns. */
public enum Durability {

    /**
     * The write returns once it is in the operating system's page cache. It survives a process
     * crash, but a power loss can undo it.
     *
     * <p>A background fsync every {@link Options#syncInterval()} limits the loss, and {@link
     * LogKV#sync} fsyncs immediately. Only the newest writes can be lost: if a write survives, so
     * do all earlier ones.
     */
    BUFFERED,

    /**
     * The write returns after an fsync of the log. It survives a power loss, as does every write
     * that completed before it. Concurrent writers share one fsync (group commit).
     */
    SYNC
}
