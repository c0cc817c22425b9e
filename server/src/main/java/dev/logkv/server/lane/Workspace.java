package dev.logkv.server.lane;

import dev.logkv.server.connection.Outbox;
import dev.logkv.server.keyspace.Keyspace;
import org.jspecify.annotations.Nullable;

/**
 * What the requests of one lane work on.
 *
 * @param deliveries null unless this is the lane of a replica that serves Sentinel clients
 */
record Workspace(
        Scheduler lane,
        Backend backend,
        Keyspace keyspace,
        Outbox outbox,
        Watches watches,
        BlockedClients blocked,
        Publisher publisher,
        Rehearsals rehearsals,
        OffloadRules offloadRules,
        CommandTimer timer,
        @Nullable Deliveries deliveries) {}
