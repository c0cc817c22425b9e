package dev.logkv.server.executor;

import dev.logkv.server.keyspace.Key;
import dev.logkv.server.keyspace.KeyEvent;
import dev.logkv.server.keyspace.Type;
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
                case KeyEvent.Replaced(int database) -> {
                    executor.watches()
                            .replaced(
                                    key -> key.database() == database && lane.owns(key),
                                    key -> typeOf(lane, key) != Type.NONE);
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

    /** Returns the type of a key without changing anything. A key that cannot be read has none. */
    Type typeOf(Lane lane, Key key) {
        try {
            return lane.keyspace().database(key.database()).typeOf(key.name());
        } catch (RuntimeException e) {
            failures.ofCommand(e);
            return Type.NONE;
        }
    }

    private static boolean isExpiry(KeyEvent event) {
        return event instanceof KeyEvent.Notification notification
                && notification.eventClass() == 'x';
    }
}
