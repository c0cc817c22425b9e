package dev.logkv.engine.index;

/**
 * Learns of the writes to one bucket, through any of its handles. It is called before each write,
 * without the store's write lock, and may itself write to the store.
 */
public interface KeyObserver {

    /** Called before a key is stored. */
    void beforePut(byte[] key, boolean expires);

    /**
     * Called before keys are deleted.
     *
     * @param first no deleted key is less
     * @param last no deleted key is greater; empty if there is no such bound
     */
    void beforeDelete(byte[] first, byte[] last);
}
