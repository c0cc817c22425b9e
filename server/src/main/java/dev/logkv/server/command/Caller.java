package dev.logkv.server.command;

/** What a command on data knows about the client that sent it. */
public interface Caller {

    /** The estimated heap overhead of a subscription, or of a key that is watched. */
    int REGISTRATION_BYTES = 256;

    /** Returns the selected database. */
    int database();

    /** Returns the slot with which {@code SCAN} continues after the current shard; 0 if none. */
    int nextScanSlot();

    /** Returns whether a request may read keys that it does not name. */
    boolean mayReadAllKeys(Command command, byte[][] request);

    /** Returns whether its user has any permission on a bucket. */
    boolean maySeeBucket(byte[] name);

    /** Returns whether its script called the command. */
    boolean isInScript();

    /**
     * Returns whether replies may have the fields that Redis 7.2 added, on which older libraries
     * fail. A library proves that with {@code CLIENT SETINFO}, which is as new.
     */
    default boolean knowsRedis72() {
        return false;
    }

    /** Returns whether a blocking pop must be undone if its reply is lost in a failover. */
    default boolean wantsReceipt() {
        return false;
    }

    /** Takes the record from which that pop can be undone. */
    default void keepReceipt(byte[] receipt) {}
}
