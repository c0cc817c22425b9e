package dev.logkv.server.command;

/** A property of a command. */
public enum Flag {
    /** It only reads data. */
    READONLY,
    /** It may change data. */
    WRITE,
    /** It works on all keys or buckets of a store, and thus on several shards of a cluster. */
    ALL_KEYS,
    /** It may add data, and is therefore refused on a full disk. */
    GROWS,
    /** It sends a message to subscribers, and therefore waits during a pause of writes. */
    PUBLISHES,
    /** It may wait for a key. */
    BLOCKING,
    /** It is allowed before authentication. */
    NO_AUTH,
    /** It runs at once between {@code MULTI} and {@code EXEC}, instead of being queued. */
    NOT_QUEUED,
    /** It is allowed on a RESP2 connection that has subscriptions. */
    WHILE_SUBSCRIBED,
    /** It needs a socket, because it changes how or when replies are sent. */
    NETWORK_ONLY,
    /** It takes constant or logarithmic time. */
    FAST,
    /** It is for operators. */
    ADMIN,
    /** It can stall the server, delete much data, or tell about other clients. */
    DANGEROUS,
    /** Its arguments may contain a password, and must not be recorded. */
    SECRET
}
