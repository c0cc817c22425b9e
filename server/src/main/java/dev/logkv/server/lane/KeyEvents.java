package dev.logkv.server.lane;

import dev.logkv.server.connection.Client;
import dev.logkv.server.keyspace.Key;
import dev.logkv.server.keyspace.KeyEvent;
import dev.logkv.server.measure.Statistics.Counter;
import dev.logkv.server.node.Tracking;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Passes the events of a command that has ended to the parts of the server that observe keys. */
record KeyEvents(Workspace work, Tracking tracking) {

    /**
     * Handles the events of a command or an internal task.
     *
     * @param origin the client whose command caused them, or null for the server's own work
     */
    void handle(List<KeyEvent> events, @Nullable Client origin) {
        for (int i = 0; i < events.size(); i++) {
            switch (events.get(i)) {
                case KeyEvent.Modified(Key key) -> {
                    // If an expiry event follows, the key has expired. Do not attribute that change
                    // to the client, or NOLOOP would suppress its invalidation.
                    boolean expired = i + 1 < events.size() && isExpiry(events.get(i + 1));
                    work.watches().modified(key);
                    work.blocked().modified(key);
                    tracking.modified(key, expired ? null : origin, work.outbox());
                }
                case KeyEvent.FieldsExpired(long count) ->
                        work.statistics().add(Counter.EXPIRED_SUBKEYS, count);
                case KeyEvent.Signaled(Key key) -> work.blocked().modified(key);
                case KeyEvent.Replaced(int database) -> {
                    // End the round. A later large command could not commit its writes early
                    // (spill) while this database's range deletion is uncommitted.
                    work.keyspace().overlay().markRoundFull();
                    work.watches().replaced(database, this::exists);
                    work.blocked().replaced(database);
                    tracking.replaced();
                }
                case KeyEvent.Notification notification -> {
                    work.statistics().add(Counter.EXPIRED_KEYS, isExpiry(notification) ? 1 : 0);
                    work.statistics()
                            .add(Counter.EVICTED_KEYS, notification.eventClass() == 'e' ? 1 : 0);
                    work.publisher().notify(notification);
                }
                case KeyEvent.Deferred(Runnable action) -> action.run();
            }
        }
        tracking.afterEvents(work.outbox());
    }

    /** Returns whether handling an event may do anything. A shard thread may call this. */
    boolean isObserved(KeyEvent event) {
        return switch (event) {
            case KeyEvent.Modified(Key key) ->
                    tracking.isActive() || work.watches().has(key) || work.blocked().mayWake(event);
            case KeyEvent.Notification(char eventClass, _, _) ->
                    eventClass == 'x'
                            || eventClass == 'e'
                            || work.publisher().announces(eventClass);
            case KeyEvent.Signaled _ -> work.blocked().mayWake(event);
            default -> true;
        };
    }

    /**
     * Returns whether a key exists, without changing anything. An unreadable key counts as absent.
     */
    private boolean exists(Key key) {
        try {
            // Block on the disk if needed: the command has ended, so it cannot be retried later.
            return work.parking()
                    .testInline(() ->
                            work.keyspace().database(key.database()).peek(key.name()).exists());
        } catch (RuntimeException e) {
            work.failures().ofCommand(e);
            return false;
        }
    }

    private static boolean isExpiry(KeyEvent event) {
        return event instanceof KeyEvent.FieldsExpired
                || (event instanceof KeyEvent.Notification notification
                        && notification.eventClass() == 'x');
    }
}
