package dev.logkv.tests.cluster.history;

import java.time.Duration;

/**
 * An operation on one key. Every written value is unique, except that a transaction appends the
 * same value to two lists.
 *
 * @param value what is written, or empty
 * @param expected the value that {@code CAS} replaces, or the length that an {@code APPEND} saw
 *     under {@code WATCH}; otherwise empty
 */
public record Request(Action action, String key, String value, String expected) {

    public static Request read(Action action, String key) {
        return new Request(action, key, "", "");
    }

    public static Request write(Action action, String key, String value) {
        return new Request(action, key, value, "");
    }

    @Override
    public String toString() {
        return String.join(" ", action.name(), key, expected, value).trim().replace("  ", " ");
    }

    /** What is done. Each key is an append-only list, a queue or a register. */
    public enum Action {
        APPEND,
        READ_LIST,
        LENGTH,

        PUSH,
        POP,
        READ_QUEUE,

        PUT,
        /** A put whose value expires after {@link #EXPIRY}. */
        PUT_EXPIRING,
        /** The expiry of a value, which only the checker adds to a history. */
        EXPIRE,
        CAS,
        GET;

        public static final Duration EXPIRY = Duration.ofMillis(200);

        public boolean isOnList() {
            return this == APPEND || this == READ_LIST || this == LENGTH;
        }

        public boolean isRead() {
            return this == READ_LIST || this == LENGTH || this == READ_QUEUE || this == GET;
        }
    }
}
