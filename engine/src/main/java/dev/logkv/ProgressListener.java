package dev.logkv;

/**
 * A callback that receives the progress of a long-running operation. It is called several times a
 * second on the thread that started the operation, so it need not be thread-safe unless concurrent
 * operations share it.
 *
 * <p>If it throws, the operation is aborted and the exception propagates to the caller. If the
 * operation has already completed, the exception is ignored.
 */
@FunctionalInterface
public interface ProgressListener {

    /** A listener that does nothing. */
    ProgressListener NONE = (done, total) -> {};

    /**
     * Called when the operation has read more data. {@link TypedBucket#buildIndexes} and a {@link
     * Migration} count records instead of bytes.
     *
     * @param bytesDone the number of bytes read so far
     * @param bytesTotal the total number of bytes to read
     */
    void progress(long bytesDone, long bytesTotal);
}
