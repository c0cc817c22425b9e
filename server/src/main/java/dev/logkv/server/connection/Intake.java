package dev.logkv.server.connection;

import dev.logkv.server.connection.Request.Run;
import org.jspecify.annotations.Nullable;

/** Parses and checks a client's requests, and routes each to a lane (a store's executor). */
public interface Intake {

    /**
     * Returns a client's next request with its lane. Returns null if there is no complete request,
     * or if the client now waits or has been disconnected.
     *
     * @param current the lane that is running the client's requests, or null if no lane owns it
     */
    @Nullable Pending admit(Client client, @Nullable Owner current);

    /**
     * Checks a {@linkplain ClientInput#peek peeked} request ahead of time, without side effects.
     * Returns the runnable request if it is {@linkplain Run#isShardLocal shard-local} and {@link
     * #admit} would later route it to the given lane; otherwise null. Must not be called during
     * {@code CLIENT PAUSE}.
     *
     * @param first the request that was admitted last, in that lane's current round
     */
    @Nullable Run admitEarly(Client client, Owner lane, Run first, Parsed request);

    /** Returns the default lane, which runs jobs and sends errors for clients that no lane owns. */
    Owner home();
}
