package dev.logkv.server.connection;

import java.util.function.Consumer;

/** A lane, as its clients know it. A lane owns a client while it has work or output for it. */
public interface Owner {

    /** Queues an idle client for a turn. */
    void enqueue(Client client);

    /** Runs a job for a client between two commands, before any further request. */
    void submit(Client client, Consumer<Outbox> job);

    /** Returns whether this is a replica that did not lead its shard when its last round began. */
    boolean isFollower();
}
