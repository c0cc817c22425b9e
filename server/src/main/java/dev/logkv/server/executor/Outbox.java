package dev.logkv.server.executor;

import dev.logkv.server.command.Command;
import dev.logkv.server.command.Group;
import dev.logkv.server.command.Scope;
import dev.logkv.server.resp.ReplyBuffer;
import dev.logkv.server.resp.RequestParser;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The output of a round, which is held back until its commit. If the commit fails, replies that
 * depend on the round's writes become errors, and messages that do are dropped.
 */
final class Outbox {

    private sealed interface Output {}

    private record Reply(Client client, int from, int to, boolean resp3, boolean dependent)
            implements Output {}

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Message(List<Client> receivers, byte[][] parts, boolean dependent)
            implements Output {}

    private record Close(Client client) implements Output {}

    /** The estimated heap overhead of a queued message. */
    static final int MESSAGE_BYTES = 320;

    private static final byte[] PUSH = {'>'};
    private static final byte[] ARRAY = {'*'};

    private final Clients clients;
    private final Statistics statistics;
    private final ReplyBuffer replies;
    private final List<Output> outputs = new ArrayList<>();
    private final List<Client> written = new ArrayList<>();
    private long messageBytes;
    private long messages;
    private boolean dependent;

    Outbox(Clients clients, Statistics statistics, int replyBytesMax) {
        this.statistics = statistics;
        this.clients = clients;
        this.replies = new ReplyBuffer(replyBytesMax);
    }

    /** Starts a reply to a client, and returns its position in {@link #replies}. */
    int begin(Client client) {
        return replies.begin(client.isResp3());
    }

    ReplyBuffer replies() {
        return replies;
    }

    /** Sets whether the following output is valid only if the round commits. */
    void setDependent(boolean dependent) {
        this.dependent = dependent;
    }

    /** Replaces what has been written after a position with an error. */
    void replaceWithError(int from, String error) {
        replies.truncate(from);
        replies.error(error);
        statistics.addError(error);
    }

    /** Queues the reply to a command, which starts at a position. */
    void end(Client client, Command command, int from) {
        // The confirmations of subscriptions are messages, which cannot be turned off.
        boolean muted =
                client.isMuted()
                        && !(command.group() == Group.PUBSUB
                                && command.scope() == Scope.CONNECTION);
        add(client, from, muted, dependent);
    }

    /** Queues a reply that no command produced. */
    void reply(Client client, Consumer<ReplyBuffer> writer) {
        int from = begin(client);
        writer.accept(replies);
        add(client, from, client.isMuted(), false);
    }

    /** Queues an error that no command produced. */
    void error(Client client, String error) {
        reply(client, reply -> replaceWithError(reply.position(), error));
    }

    /**
     * Queues an out-of-band message. One command can cause more keyspace notifications than fit in
     * memory; the receivers of the excess are disconnected, like those that read too slowly.
     *
     * @param receivers an immutable list
     * @param parts the encoded message without its first byte, which depends on the protocol
     */
    void message(List<Client> receivers, byte[]... parts) {
        if (++messages > clients.limits().clientOutputBytesMax() / MESSAGE_BYTES) {
            receivers.forEach(clients::killForOutput);
            return;
        }
        outputs.add(new Message(receivers, parts, dependent));
        messageBytes += RequestParser.heapBytes(parts);
    }

    /** Queues a {@linkplain #message message} that is sent even if the commit fails. */
    void notice(Client receiver, byte[]... parts) {
        outputs.add(new Message(List.of(receiver), parts, false));
        messageBytes += RequestParser.heapBytes(parts);
    }

    /** Queues the closing of a connection, after its earlier output. */
    void close(Client client) {
        outputs.add(new Close(client));
    }

    long bytes() {
        return replies.position() + messageBytes;
    }

    /**
     * Sends everything. The caller must then {@link #clear} the outbox, also if this throws.
     *
     * @param failure the error reply for a failed commit, or null if it succeeded
     */
    void send(@Nullable String failure) {
        byte[] error = failure == null ? null : encodeError(failure);
        for (int i = 0; i < outputs.size(); i++) {
            switch (outputs.get(i)) {
                case Reply reply when error != null && reply.dependent() -> {
                    statistics.addError(Objects.requireNonNull(failure));
                    write(reply.client(), error, 0, error.length);
                    reply.client().sendsResp3 = reply.resp3();
                }
                case Reply reply -> i = sendReplies(reply, i, error == null);
                case Message message when error != null && message.dependent() -> {}
                case Message message ->
                        message.receivers().forEach(client -> send(client, message));
                case Close(Client client) -> finish(client);
            }
        }
        for (Client client : written) {
            client.needsFlush = false;
            client.transport.flush();
        }
    }

    void clear() {
        written.clear();
        outputs.clear();
        replies.clear();
        messageBytes = 0;
        messages = 0;
    }

    /** A muted reply is queued as an empty one, because it may mark a change of protocol. */
    private void add(Client client, int from, boolean muted, boolean isDependent) {
        if (muted) {
            replies.truncate(from);
        }
        outputs.add(
                new Reply(
                        client, from, replies.position(), client.isResp3(), isDependent && !muted));
    }

    /**
     * Sends a reply, with those that follow it for the same client. Returns the last one's index.
     */
    private int sendReplies(Reply first, int index, boolean merges) {
        Reply last = first;
        int lastIndex = index;
        while (merges
                && lastIndex + 1 < outputs.size()
                && outputs.get(lastIndex + 1) instanceof Reply next
                && next.client().equals(first.client())
                && next.from() == last.to()) {
            last = next;
            lastIndex++;
        }
        write(first.client(), replies.backingArray(), first.from(), last.to() - first.from());
        first.client().sendsResp3 = last.resp3();
        return lastIndex;
    }

    private void send(Client client, Message message) {
        write(client, client.sendsResp3 ? PUSH : ARRAY, 0, 1);
        for (byte[] part : message.parts()) {
            write(client, part, 0, part.length);
        }
    }

    private void write(Client client, byte[] bytes, int from, int count) {
        if (client.closing) {
            return;
        }
        clients.write(client, bytes, from, count);
        if (!client.needsFlush) {
            client.needsFlush = true;
            written.add(client);
        }
    }

    private static void finish(Client client) {
        if (!client.closing) {
            client.closing = true;
            client.transport.close();
        }
    }

    static byte[] encodeError(String reply) {
        var buffer = new ReplyBuffer(Integer.MAX_VALUE);
        buffer.error(reply);
        return buffer.toByteArray();
    }
}
