package dev.logkv.server.lane;

import dev.logkv.server.connection.Client;
import dev.logkv.server.connection.Request.Run;
import dev.logkv.server.connection.Retry;
import dev.logkv.server.keyspace.Keyspace;
import dev.logkv.server.node.Monitors;
import dev.logkv.server.node.Pause;

/** Decides which requests of a lane run on a shard thread. */
record OffloadRules(
        Backend backend, Keyspace keyspace, ShardThreads threads, Monitors monitors, Pause pause) {

    /**
     * A store with all keys has no other to run beside. But a request that commits in parts gets a
     * thread in any case, even if the node has been given none.
     */
    boolean prefersThread(Run request) {
        return request.place() == Retry.Place.THREAD
                || (keyspace.isPartial()
                        && threads.isEnabled()
                        && request.place() == Retry.Place.ANY);
    }

    /**
     * Monitors expect one order of execution. A stall's timer asks the committer for room, as a
     * shard thread would.
     */
    boolean mayOffload(Client client, Run request) {
        return monitors.isEmpty() && !pause.isActive() && isLocal(client, request);
    }

    boolean isLocal(Client client, Run request) {
        return backend.runsOnThread(request, client.session(), keyspace.slots());
    }
}
