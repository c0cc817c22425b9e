package dev.logkv.server.connection;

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

    /** Returns the lane that runs the jobs of a client that no lane owns. */
    Owner home();
}
