package dev.logkv.benchmarks.speed;

import dev.logkv.benchmarks.server.Connection;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** A connection that pipelines requests on its own keys, and checks every reply. */
final class Client implements Closeable {

    static final int PIPELINE = 16;

    private final Connection connection;
    private final Keyspace keyspace;
    private final List<Keyspace.Request> sent = new ArrayList<>();

    Client(Connection connection, Keyspace keyspace) {
        this.connection = connection;
        this.keyspace = keyspace;
    }

    /** Sends one pipeline of a command. */
    void send(Traffic.Command command, int requests) throws IOException {
        for (int i = 0; i < requests; i++) {
            sent.add(command.next(keyspace));
            connection.send(sent.getLast().words().toArray(String[]::new));
        }
        connection.flush();
    }

    /** Reads the replies to all that was sent, and throws at the first wrong one. */
    void check() throws IOException {
        for (Keyspace.Request request : sent) {
            String reply = connection.read();
            if (!request.accepts().test(reply)) {
                throw new IOException(
                        "wrong reply to " + String.join(" ", request.words()) + ": " + reply);
            }
        }
        sent.clear();
    }

    @Override
    public void close() throws IOException {
        connection.close();
    }
}
