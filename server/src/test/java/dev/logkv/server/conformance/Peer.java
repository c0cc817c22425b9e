package dev.logkv.server.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.testkit.RespClient;
import dev.logkv.testkit.RespClient.Aggregate;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;

/** The connections to one of the two servers: one for requests, one for keyspace notifications. */
final class Peer implements AutoCloseable {

    /** A request that has run, directly or in a transaction, and its reply. */
    record Result(Request request, Object reply) {}

    private final RespClient client;
    private final RespClient subscriber;

    Peer(InetSocketAddress address, int protocol) {
        client = new RespClient(address);
        subscriber = new RespClient(address);
        assertThat(client.list("HELLO", protocol)).containsSequence("proto", ":" + protocol);
        assertThat(client.run("CONFIG SET notify-keyspace-events KEAn")).isEqualTo("+OK");
        // The servers count a node's bytes differently, but its entries alike.
        assertThat(client.run("CONFIG SET stream-node-max-entries 3 stream-node-max-bytes 0"))
                .isEqualTo("+OK");
        assertThat(subscriber.list("PSUBSCRIBE", "__key*")).endsWith(":1");
    }

    /** Sends a batch without waiting for the replies. */
    void send(List<Request> batch) {
        batch.forEach(request -> client.send(request.words().toArray()));
        client.flush();
    }

    /**
     * Reads the replies to a batch. A transaction that has run is split into its commands, and a
     * scan is completed.
     */
    List<Result> receive(List<Request> batch) {
        var results = new ArrayList<Result>();
        var queued = new ArrayList<Request>();
        for (Request request : batch) {
            Object reply = client.readTree();
            if (reply.equals("+QUEUED")) {
                queued.add(request);
            } else if (request.name().equals("EXEC") && reply instanceof Aggregate replies) {
                assertThat(replies.elements()).hasSameSizeAs(queued);
                results.add(new Result(request, replies.type() + "" + queued.size()));
                for (int i = 0; i < queued.size(); i++) {
                    results.add(new Result(queued.get(i), replies.elements().get(i)));
                }
            } else {
                results.add(new Result(request, reply));
            }
        }
        results.replaceAll(result -> Oracle.isScan(result.request()) ? complete(result) : result);
        return results;
    }

    /** Runs a command that the other server does not get. */
    List<String> run(String command, String key, List<String> arguments) {
        var words = new ArrayList<>(List.of(command, key));
        words.addAll(arguments);
        return Oracle.leaves(client.send(words.toArray()).readTree());
    }

    /** Returns the notifications since the last call, each as its channel and message. */
    List<String> notifications() {
        var notifications = new ArrayList<String>();
        List<String> message = subscriber.list("PING");
        for (;
                message.getFirst().equals("pmessage");
                message = Oracle.leaves(subscriber.readTree())) {
            notifications.add(message.get(2) + " " + message.get(3));
        }
        return notifications;
    }

    @Override
    public void close() {
        client.close();
        subscriber.close();
    }

    private Result complete(Result first) {
        if (Oracle.isError(first.reply())) {
            return first;
        }
        Object[] words = first.request().words().toArray();
        var elements = new ArrayList<Object>();
        for (Object reply = first.reply(); ; reply = client.send(words).readTree()) {
            List<Object> page = ((Aggregate) reply).elements();
            elements.addAll(((Aggregate) page.get(1)).elements());
            if (page.getFirst().equals("0")) {
                return new Result(first.request(), new Aggregate('*', elements));
            }
            words[first.request().name().equals("SCAN") ? 1 : 2] = page.getFirst();
        }
    }
}
