package dev.logkv.engine.backup.repository;

/** Thrown while a writer leaves the repository to another. A later attempt may succeed. */
public final class Waiting extends IllegalArgumentException {
    /** The pause between two attempts, and after a turn with the repository. */
    public static final long POLL_MILLIS = 5_000;

    private static final long serialVersionUID = 1;

    /** What the writer waits for. */
    public enum For {
        /** The end of the heartbeats of the writer that this store would replace. */
        SILENCE,
        /** The end of another writer's turn, which is short. */
        TURN,
        /** A new write of a client. Until then, the repository has all writes of this store. */
        WRITES,
        /** The claim of shard 0, which decides for a cluster. */
        FIRST_SHARD
    }

    public final For event;

    Waiting(For event, String message) {
        super(message);
        this.event = event;
    }

    static Waiting forTurn() {
        return new Waiting(For.TURN, "another writer is using the repository");
    }

    public long pauseMillis() {
        return event == For.TURN ? 1_000 : POLL_MILLIS;
    }
}
