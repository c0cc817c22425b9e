package dev.logkv.engine.base.entry;

/**
 * A fast path over the operations that an {@link EntryCursor} can reach without leaving its current
 * block. A {@link MergingCursor} steps through them directly, and so bypasses the cursor layers
 * that choose tables and blocks.
 */
public interface Stretch {

    /**
     * Advances the cursor like {@link EntryCursor#next}, reusing the same {@link Operation} object.
     * At the end of the stretch, returns false and does not move.
     */
    boolean step();
}
