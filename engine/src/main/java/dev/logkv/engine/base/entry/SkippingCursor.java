package dev.logkv.engine.base.entry;

/** An input cursor of a scan that can skip operations without reading them. */
public interface SkippingCursor extends EntryCursor {

    /**
     * Skips the operations before a bound, as long as they are known to be no newer than a sequence
     * number. The cursor may therefore stay where it is. A reversed cursor skips operations at or
     * after the bound.
     *
     * <p>The cursor must be either unstarted, in which case it starts, or at an operation that has
     * not reached the bound.
     *
     * @param upTo {@code Long.MAX_VALUE} makes this a seek
     * @return whether the cursor is at an operation
     */
    boolean skip(BucketKey bound, long upTo);
}
