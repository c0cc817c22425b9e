package dev.logkv.engine.entry;

/**
 * The operations that an {@link EntryCursor} can reach without changing its block. A merge steps
 * through them directly, and so bypasses the layers that choose tables and blocks.
 */
public interface Stretch {

    /**
     * Has the effect of {@link EntryCursor#next}, and keeps the instance of the cursor's operation.
     * At the end of the stretch, it returns false and has no effect.
     */
    boolean step();
}
