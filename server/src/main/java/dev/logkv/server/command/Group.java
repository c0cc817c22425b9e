package dev.logkv.server.command;

/** The subject of a command, as in Redis's documentation. */
public enum Group {
    CONNECTION,
    SERVER,
    GENERIC,
    STRING,
    BITMAP,
    HYPERLOGLOG,
    HASH,
    LIST,
    SET,
    SORTED_SET,
    GEO,
    STREAM,
    JSON,
    SEARCH,
    TRANSACTIONS,
    SCRIPTING,
    PUBSUB,
    /** The {@code KV.*} commands. */
    BUCKET
}
