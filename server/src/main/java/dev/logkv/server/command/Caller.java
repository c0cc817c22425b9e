package dev.logkv.server.command;

/** The view that a data command's handler has of the client that sent the command. */
public interface Caller {

    /** The estimated heap overhead of a subscription, or of a key that is watched. */
    int REGISTRATION_BYTES = 256;

    /** Returns the selected database. */
    int database();

    /** Returns the slot with which {@code SCAN} continues after the current shard; 0 if none. */
    int nextScanSlot();

    /** Returns whether a request may use all keys that begin with a prefix, which may be empty. */
    boolean mayUseKeys(Command command, byte[][] request, byte[] prefix, Permission needed);

    /** Returns whether the client's user has any permission on a bucket. */
    boolean maySeeBucket(byte[] name);

    /**
     * Returns whether the command may call {@link Call#continueLater}, and so give up atomicity.
     */
    boolean mayContinueLater();

    /**
     * Changes thread-safe state outside the store. A dry run changes nothing, and {@code undo} runs
     * if the command is undone. This must follow the last write to the reply.
     */
    void changeMemory(Runnable change, Runnable undo);

    /** Returns whether the command was called from a script. */
    boolean isInScript();

    /**
     * Returns whether replies may include the fields added in Redis 7.2, which break older client
     * libraries. A library counts as recent if it has sent {@code CLIENT SETINFO}, also added in
     * 7.2.
     */
    default boolean knowsRedis72() {
        return false;
    }

    /** Returns whether a blocking pop must be undone if its reply is lost in a failover. */
    default boolean wantsReceipt() {
        return false;
    }

    /** Returns whether such a pop must block for now, because the leader is about to change. */
    default boolean mustAwaitReceipt() {
        return false;
    }

    /** Receives the record needed to undo a blocking pop; see {@link #wantsReceipt}. */
    default void keepReceipt(byte[] receipt) {}
}
