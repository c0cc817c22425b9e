package dev.logkv.server.connection;

/** The server's end of a connection. All calls but {@link #remoteAddress} are on the event loop. */
public interface Transport {

    /** The listener for a transport's events: a {@link Client}, or a relay to another thread. */
    interface Receiver {
        /** Receives input, and takes ownership of the array. */
        void received(byte[] bytes);

        /** Called when no more input will come. The requests that have arrived still run. */
        void inputEnded();

        /** Called when the transport has sent or discarded some output. */
        void sent(long bytes);

        /** Called when the connection is closed. */
        void closed();
    }

    /**
     * Queues output, which is copied. The transport reports its progress to {@link Client#sent}.
     */
    void write(byte[] bytes, int from, int count);

    /** Starts to send the queued output. */
    void flush();

    /**
     * Waits for the connection's I/O thread, if any, and reports the bytes that it has sent to the
     * receiver. Never waits for the peer. Returns whether any bytes were reported.
     */
    default boolean catchUp() {
        return false;
    }

    /** Stops or resumes the delivery of input. */
    void setReading(boolean reading);

    /** Sends the queued output and then closes. The transport then calls {@link Client#closed}. */
    void close();

    /** Closes at once, discarding unsent output. The transport then calls {@link Client#closed}. */
    void abort();

    /** Returns the client's address as {@code host:port}. */
    String remoteAddress();

    /** Returns the server's address as {@code host:port}. */
    String localAddress();

    /**
     * Returns whether it is a Unix socket, whose addresses are both {@code path:0}. Any thread may
     * call this.
     */
    default boolean isUnixSocket() {
        return false;
    }

    /** Returns whether the client is the host program, which is trusted and has no socket. */
    boolean isInProcess();
}
