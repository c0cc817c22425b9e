package dev.logkv.server.command;

/** A property of a command. Code that treats commands specially tests flags, never names. */
public enum Flag {
    /** The command only reads data. */
    READONLY,
    /** The command may change data. */
    WRITE,
    /** The command may add data, and is therefore refused on a full disk. */
    GROWS,
    /** The command removes about as much data as it adds, so it may run even at the disk limit. */
    MOVES,
    /** The command returns a flat array per shard, and the arrays are concatenated in any order. */
    JOINS_REPLIES,
    /** The command may wait for a key. */
    BLOCKING,
    /** The command takes constant or logarithmic time. */
    FAST,

    /** The command is for operators. */
    ADMIN,
    /**
     * The command can stall the server, delete much data, or reveal information about other
     * clients.
     */
    DANGEROUS,
    /** The command is allowed before authentication. */
    NO_AUTH,
    /** The command's arguments may contain a password, and must not be recorded. */
    SECRET,

    /** The command needs a socket, because it changes how or when replies are sent. */
    NETWORK_ONLY,
    /**
     * The command only affects its connection's later commands, and is useless without a session.
     */
    NEEDS_SESSION,
    /**
     * The command does not reset a preceding {@code CLIENT CACHING}, which then applies to the next
     * command.
     */
    KEEPS_CACHING,
    /**
     * Clients send the command to set up or check a connection. It leaves no state in the store's
     * executor (its lane), so it may run while a large command occupies that executor.
     */
    HANDSHAKE,

    /** The command is refused while the server is loading, like the commands on stored data. */
    NEEDS_STORE,
    /** The command's first argument selects the database for the client's later commands. */
    SELECTS_DATABASE,
    /**
     * Sentinel clients use the command to find the leader. In Sentinel mode, it therefore waits for
     * a pending election.
     */
    NAMES_LEADER,
    /**
     * The command reports statistics, which must include the earlier commands of its transaction.
     */
    REPORTS_STATISTICS,
    /** The command runs at once between {@code MULTI} and {@code EXEC}, instead of being queued. */
    NOT_QUEUED,
    /** The command makes its client queue the following commands. */
    BEGINS_TRANSACTION,
    /**
     * The command runs its client's queued commands, whose keys and effects count as its own.
     * Rejecting it ends the transaction.
     */
    RUNS_TRANSACTION,
    /** The command watches keys. If it is rejected, a transaction in its pipeline must not run. */
    WATCHES,

    /** The command sends a message to subscribers, and therefore waits during a pause of writes. */
    PUBLISHES,
    /**
     * The command subscribes or unsubscribes, and replies with confirmations that cannot be muted.
     */
    CHANGES_SUBSCRIPTIONS,
    /** The command is allowed on a RESP2 connection that has subscriptions. */
    WHILE_SUBSCRIBED,

    /**
     * The command is allowed while a long-running script blocks the server, but cannot write then.
     */
    WHILE_BUSY,
    /** The command is refused unless scripts are enabled. */
    NEEDS_SCRIPTS,
    /** The command runs a script, whose calls are checked one by one. */
    RUNS_SCRIPT,
    /** The command carries a script's source, which is cached for later calls by its SHA-1. */
    CACHES_SCRIPT,
    /** Scripts may call the command, although it does not work on stored data. */
    IN_SCRIPTS,
    /**
     * The command uses no state of its connection or the node, so scripts may call it on any
     * thread.
     */
    STATELESS,
    /** The command looks up a function, so even without keys it must run on a shard. */
    CALLS_FUNCTION,
    /**
     * The command works on the function libraries, of which each shard has a copy. It may use the
     * interpreter, so scripts cannot call it, and loader threads never dry-run it to prefetch data.
     */
    ON_LIBRARIES
}
