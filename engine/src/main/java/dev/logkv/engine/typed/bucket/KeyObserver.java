package dev.logkv.engine.typed.bucket;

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
     * @param first an inclusive lower bound of the deleted keys
     * @param last an inclusive upper bound of the deleted keys, or empty if there is none
     */
    void beforeDelete(byte[] first, byte[] last);
}
