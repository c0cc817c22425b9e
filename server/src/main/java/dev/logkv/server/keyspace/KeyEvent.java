package dev.logkv.server.keyspace;

/** Something that a command has caused. It takes effect only if the command is not undone. */
public sealed interface KeyEvent {

    /** A key was created, changed or deleted. */
    record Modified(Key key) implements KeyEvent {}

    /** A change that concerns only the clients that wait for a key, not those that watch it. */
    record Signaled(Key key) implements KeyEvent {}

    /** Fields of a hash were deleted for their deadlines. */
    record FieldsExpired(long count) implements KeyEvent {}

    /** Any key of a database may have changed. */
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
