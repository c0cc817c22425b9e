package dev.logkv.engine.store.write;

/**
 * Makes a nearly full stack overflow early, at a harmless point. Runaway recursion in an
 * application otherwise overflows where the calls are deepest: inside the engine, with shared state
 * half changed.
 */
final class StackHeadroom {

    /** The recursion depth of the check, which takes more stack than any write does. */
    private static final int CALLS = 1_000;

    private StackHeadroom() {}

    /**
     * Throws {@link StackOverflowError} if the calling thread has too little stack left for a
     * write. Too slow to call for every buffered write.
     */
    static void check() {
        nest(CALLS);
    }

    private static int nest(int count) {
        return count == 0 ? 0 : nest(count - 1) + 1;
    }
}
