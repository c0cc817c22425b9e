package dev.logkv.server.keyspace;

/** Something that a command has caused. It takes effect only if the command is not undone. */
public sealed interface KeyEvent {

    /** A key was created, changed or deleted. */
    record Modified(Key key) implements KeyEvent {}

    /** A change that wakes the clients blocked on a key, but does not affect {@code WATCH}. */
    record Signaled(Key key) implements KeyEvent {}

    /** Fields of a hash were deleted because they expired. */
    record FieldsExpired(long count) implements KeyEvent {}

    /** A database was flushed or swapped, so any of its keys may have changed. */
    record Replaced(int database) implements KeyEvent {}

    /**
     * A keyspace notification.
     *
     * @param eventClass its letter in {@code notify-keyspace-events}
     */
    record Notification(char eventClass, String name, Key key) implements KeyEvent {}

    /** An action on the server's own state, which is ordered with the other events. */
    record Deferred(Runnable action) implements KeyEvent {}
}
