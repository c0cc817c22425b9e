package dev.logkv.server.lane;

/**
 * The clock by which commands are measured. It is read once per command: the end of one is the
 * start of the next, so in a pipeline, a command's time includes parsing, checking and routing it.
 */
final class CommandTimer {
    private long nanos;

    /** Reads the clock, at the end of a command or after a time in which none ran. */
    long restart() {
        nanos = System.nanoTime();
        return nanos;
    }

    /** Returns the last reading of {@link System#nanoTime}. */
    long nanos() {
        return nanos;
    }
}
