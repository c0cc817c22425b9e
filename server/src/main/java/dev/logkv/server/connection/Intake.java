package dev.logkv.server.connection;

import dev.logkv.server.connection.Request.Run;
import org.jspecify.annotations.Nullable;

/** Turns a client's input into requests, and chooses their lanes. */
public interface Intake {

    /**
     * Returns a client's next request with its lane. Returns null if there is no complete request,
     * or if the client now waits or has been disconnected.
     *
     * @param current the lane in which the client has its turn, or null if no lane owns it
     */
    @Nullable Pending admit(Client client, @Nullable Owner current);

    /**
     * Checks a {@linkplain ClientInput#peek peeked} request, and changes nothing. Returns it if it
     * is {@linkplain Run#isShardLocal local}, and {@link #admit} would pass it to a lane once the
     * local requests before it have run there. Otherwise returns null. There must be no pause.
     *
     * @param first the request that was admitted last, in that lane's current round
     */
    @Nullable Run admitEarly(Client client, Owner lane, Run first, Parsed request);

    /** Returns the lane that runs the jobs and refusals of a client that no lane owns. */
    Owner home();
}
