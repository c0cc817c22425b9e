package dev.logkv.server.command;

/** A property of a command. Code that treats some commands specially tests one, never a name. */
public enum Flag {
    /** It only reads data. */
    READONLY,
    /** It may change data. */
    WRITE,
    /** It may add data, and is therefore refused on a full disk. */
    GROWS,
    /** It removes about as much as it adds, and so runs when the data is at its limit. */
    MOVES,
    /** Its replies on several shards are flat arrays, which are joined in any order. */
    JOINS_REPLIES,
    /** It may wait for a key. */
    BLOCKING,
    /** It takes constant or logarithmic time. */
    FAST,

    /** It is for operators. */
    ADMIN,
    /** It can stall the server, delete much data, or tell about other clients. */
    DANGEROUS,
    /** It is allowed before authentication. */
    NO_AUTH,
    /** Its arguments may contain a password, and must not be recorded. */
    SECRET,

    /** It needs a socket, because it changes how or when replies are sent. */
    NETWORK_ONLY,
    /** It only affects its connection's later commands, and is useless without a session. */
    NEEDS_SESSION,
    /** It may come between {@code CLIENT CACHING} and the command that this is meant for. */
    KEEPS_CACHING,
    /**
     * Clients send it to set up or check a connection. It leaves nothing in its lane, so it need
     * not wait for a large command.
     */
    HANDSHAKE,

    /** It is refused while the server is loading, like the commands on stored data. */
    NEEDS_STORE,
    /** Its first argument is the database of its client's later commands. */
    SELECTS_DATABASE,
    /** Sentinel clients find the leader by it, so for them it waits for an election. */
    NAMES_LEADER,
    /** It reports statistics, which must include the earlier commands of its transaction. */
    REPORTS_STATISTICS,
    /** It runs at once between {@code MULTI} and {@code EXEC}, instead of being queued. */
    NOT_QUEUED,
    /** It makes its client queue the following commands. */
    BEGINS_TRANSACTION,
    /**
     * It runs its client's queued commands, whose keys and effects count as its own. Rejecting it
     * ends the transaction.
     */
    RUNS_TRANSACTION,
    /** It watches keys. If it is rejected, a transaction that was sent with it must not run. */
    WATCHES,

    /** It sends a message to subscribers, and therefore waits during a pause of writes. */
    PUBLISHES,
    /** It subscribes or unsubscribes, and replies with confirmations that cannot be muted. */
    CHANGES_SUBSCRIPTIONS,
    /** It is allowed on a RESP2 connection that has subscriptions. */
    WHILE_SUBSCRIBED,

    /** It is allowed while a script is busy, and then runs in a lane that cannot write. */
    WHILE_BUSY,
    /** It is refused unless scripts are enabled. */
    NEEDS_SCRIPTS,
    /** It runs a script, whose calls are checked one by one. */
    RUNS_SCRIPT,
    /** It has the source of its script, which later commands may name by its digest. */
    CACHES_SCRIPT,
    /** Scripts may call it, although it does not work on stored data. */
    IN_SCRIPTS,
    /** It uses no state of its connection or the node, so scripts may call it on any thread. */
    STATELESS,
    /** It looks up a function, so even without keys it must run on a shard. */
    CALLS_FUNCTION,
    /**
     * It works on the function libraries, of which each shard has a copy. It may use the
     * interpreter, so it is neither rehearsed nor allowed in scripts.
     */
    ON_LIBRARIES
}
