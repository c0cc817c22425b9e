package dev.logkv.lua;

/** Implements the Lua library {@code os}, which has only {@code clock}. */
final class OsLibrary {
    /** Shared by all interpreters, so that the readings of different runs are comparable. */
    private static final long ORIGIN_NANOS = System.nanoTime();

    private OsLibrary() {}

    static void define(Machine machine) {
        machine.define("clock", OsLibrary::clock);
    }

    /**
     * Returns elapsed seconds, where Redis returns the CPU time of its process. That time would
     * include compaction and other shards here, and a thread's CPU time would jump between runs.
     *
     * <p>A repeated run reads other values. This is safe, because an abandoned attempt has no
     * effects, and replicas receive a script's writes instead of running it.
     */
    private static int clock(Stack lua) {
        long micros = (System.nanoTime() - ORIGIN_NANOS) / 1000;
        lua.push(micros / 1e6);
        return 1;
    }
}
