package dev.logkv.engine.store.write;

/** Gives tests access to the state of a {@link StarvationGuard}. */
public final class PriorityAccess {

    private PriorityAccess() {}

    /** Returns whether the calling thread's transaction has priority. */
    public static boolean hasPriority(StarvationGuard guard) {
        return guard.own() != null;
    }
}
