package dev.logkv.server.keyspace;

/** The type of a key's value. */
public enum Type {
    // The codes are stored on disk, and must equal the ordinals: never renumber.
    NONE(0, "none", 'g'),
    STRING(1, "string", '$'),
    HASH(2, "hash", 'h'),
    LIST(3, "list", 'l'),
    SET(4, "set", 's'),
    ZSET(5, "zset", 'z'),
    STREAM(6, "stream", 't'),
    JSON(7, "ReJSON-RL", 'd');

    private final int code;
    private final String label;
    private final char eventClass;

    Type(int code, String label, char eventClass) {
        this.code = code;
        this.label = label;
        this.eventClass = eventClass;
    }

    int code() {
        return code;
    }

    /** Returns the name that {@code TYPE} reports. */
    public String label() {
        return label;
    }

    /** Returns the letter of the type's events in {@code notify-keyspace-events}. */
    public char eventClass() {
        return eventClass;
    }
}
