package dev.logkv.engine.base.measure;

/** A Flight Recorder event that has begun and is not yet committed. */
public interface Recorded {

    /** The no-op event, used when the event type is not being recorded. */
    Recorded NONE = new Recorded() {};

    /**
     * Ends and commits the event. A failed operation may skip this call.
     *
     * @param bytes the number of bytes read, written or synced
     * @param tables the number of tables written
     */
    default void ended(long bytes, int tables) {}
}
