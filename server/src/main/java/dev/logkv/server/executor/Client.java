package dev.logkv.server.executor;

import dev.logkv.server.command.Call;
import dev.logkv.server.command.Caller;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.RequestParser;
import dev.logkv.server.storage.Bytes;
import org.jspecify.annotations.Nullable;

/** The state of one connection. Transports report to it; commands change its session state. */
public final class Client implements Caller {

    /** The estimated heap overhead of a subscription or a watched key. */
    public static final int REGISTRATION_BYTES = 256;

    private final long id;
    private final Executor executor;
    final Transport transport;
    final RequestParser parser;

    // The session.
    private int database;
    private boolean resp3;
    private boolean authenticated;
    private byte[] name = Bytes.EMPTY;
    private @Nullable Transaction transaction;
    private long registeredBytes;
    private boolean quitting;

    // The executor's bookkeeping.
    /** Whether it is in the queue of clients that may have a request. */
    boolean ready;

    /** Whether it runs no more requests. It may still have output to send. */
    boolean ended;

    /** Whether the transport has been told to close, so that nothing more is written. */
    boolean closing;

    boolean inputEnded;
    boolean reading = true;
    boolean needsFlush;

    /** The protocol as of the last reply that was sent, in which a message must follow it. */
    boolean sendsResp3;

    long inputBytes;
    long unreadBytes;

    Client(
            long id,
            Executor executor,
            Transport transport,
            RequestParser parser,
            boolean authenticated) {
        this.id = id;
        this.executor = executor;
        this.transport = transport;
        this.parser = parser;
        this.authenticated = authenticated;
    }

    /** Returns the client that sent a command. */
    public static Client of(Call call) {
        return (Client) call.caller();
    }

    /** Receives input from the transport, and takes ownership of the array. */
    public void received(byte[] input) {
        executor.received(this, input);
    }

    /** Learns that no more input will come. The requests that have arrived still run. */
    public void inputEnded() {
        inputEnded = true;
        executor.wake(this);
    }

    /** Learns that the transport has sent or discarded some output. */
    public void sent(long bytes) {
        executor.sent(this, bytes);
    }

    /** Learns that the connection is closed. */
    public void closed() {
        executor.closed(this);
    }

    public long id() {
        return id;
    }

    public Transport transport() {
        return transport;
    }

    @Override
    public int database() {
        return database;
    }

    public void select(int index) {
        database = index;
    }

    public boolean isResp3() {
        return resp3;
    }

    public void setResp3(boolean resp3) {
        this.resp3 = resp3;
    }

    public boolean isAuthenticated() {
        return authenticated;
    }

    public void setAuthenticated(boolean authenticated) {
        this.authenticated = authenticated;
    }

    /** Returns the name that the client has given itself; empty if there is none. */
    public byte[] name() {
        return name;
    }

    /** Sets the name, or fails the command if it is not one printable word. */
    public void setName(byte[] name) {
        for (byte character : name) {
            if (character < '!' || character > '~') {
                throw new CommandException(
                        "ERR Client names cannot contain spaces, newlines or special characters.");
            }
        }
        this.name = name;
    }

    /** Returns the open transaction, or null outside {@code MULTI}. */
    public @Nullable Transaction transaction() {
        return transaction;
    }

    public void setTransaction(@Nullable Transaction transaction) {
        this.transaction = transaction;
    }

    /** Closes the connection after the reply to the current command. */
    public void quit() {
        quitting = true;
    }

    boolean isQuitting() {
        return quitting;
    }

    /** Counts a name that the server retains for this client (+1) or has released (-1). */
    void register(byte[] retained, int sign) {
        registeredBytes += sign * ((long) retained.length + REGISTRATION_BYTES);
    }

    /** Returns the heap memory that this client's input occupies, in any form. */
    long retainedBytes() {
        return parser.retainedBytes()
                + name.length
                + registeredBytes
                + (transaction == null ? 0 : transaction.bytes());
    }
}
