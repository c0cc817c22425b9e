package dev.logkv.server.executor;

import dev.logkv.server.keyspace.Key;
import dev.logkv.server.keyspace.KeyEvent;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Passes the events of a command that has ended to the parts of the server that observe keys. */
final class KeyEvents {
    private final Executor executor;
    private final Failures failures;

    KeyEvents(Executor executor) {
        this.executor = executor;
        this.failures = executor.failures();
    }

    /**
     * Handles and removes all events.
     *
     * @param origin the client whose command caused them, or null for the server's own work
     */
    void handle(Lane lane, @Nullable Client origin) {
        List<KeyEvent> events = lane.keyspace().events();
        for (int i = 0; i < events.size(); i++) {
            switch (events.get(i)) {
                case KeyEvent.Modified(Key key) -> {
                    // An expiry, whose notification follows, is not the client's own change.
                    boolean expired = i + 1 < events.size() && isExpiry(events.get(i + 1));
                    executor.statistics().add(Statistics.Counter.EXPIRED_KEYS, expired ? 1 : 0);
                    executor.watches().modified(key);
                    lane.blocked().modified(key);
                    executor.tracking().modified(key, expired ? null : origin);
                }
                case KeyEvent.Signaled(Key key) -> lane.blocked().modified(key);
                case KeyEvent.Replaced(int database) -> {
                    executor.watches()
                            .replaced(
                                    key -> key.database() == database && lane.owns(key),
                                    key -> exists(lane, key));
                    lane.blocked().replaced(database);
                    executor.tracking().replaced();
                }
                case KeyEvent.Notification notification -> executor.pubSub().notify(notification);
                case KeyEvent.Deferred(Runnable action) -> action.run();
            }
        }
        events.clear();
        executor.tracking().afterEvents();
    }

    /** Returns whether a key exists, without changing anything. An unreadable one does not. */
    private boolean exists(Lane lane, Key key) {
        try {
            return lane.keyspace().database(key.database()).peek(key.name()).exists();
        } catch (RuntimeException e) {
            failures.ofCommand(e);
            return false;
        }
    }

    private static boolean isExpiry(KeyEvent event) {
        return event instanceof KeyEvent.Notification notification
                && notification.eventClass() == 'x';
    }
}
