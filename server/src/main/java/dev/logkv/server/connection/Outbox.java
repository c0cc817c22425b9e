package dev.logkv.server.connection;

import dev.logkv.server.command.Command;
import dev.logkv.server.command.Flag;
import dev.logkv.server.keyspace.Slots;
import dev.logkv.server.measure.Statistics;
import dev.logkv.server.resp.ReplyBuffer;
import dev.logkv.server.resp.RequestParser;
import dev.logkv.server.spi.Cluster;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Holds back the output of a {@linkplain dev.logkv.server.lane.Lane round} until the commit ends.
 * If the commit fails, replies that depend on the round's writes become errors, and dependent
 * messages are dropped. Each {@linkplain dev.logkv.server.lane.Lane lane} has one outbox.
 */
public final class Outbox {

    /**
     * Marks output that is valid only if the round commits, with the details for its error reply.
     *
     * @param slot the slot of the command, or {@link Slots#NONE}
     * @param wrote whether the command has changed data
     */
    public record Dependence(int slot, boolean wrote) {
        public static final Dependence PENDING_WRITES = new Dependence(Slots.NONE, false);
    }

    private sealed interface Output {}

    private record Reply(
            Client client, int from, int to, boolean resp3, @Nullable Dependence dependence)
            implements Output {}

    /** A large reply, with an empty placeholder that holds its client, protocol and dependence. */
    private record Large(Reply place, LargeReply reply) implements Output {}

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Message(List<Client> receivers, byte[][] parts, boolean dependent)
            implements Output {}

    private record Action(Consumer<@Nullable String> action, @Nullable Dependence dependence)
            implements Output {}

    private record Close(Client client) implements Output {}

    /** The estimated heap overhead of a queued message. */
    public static final int MESSAGE_BYTES = 320;

    private static final byte[] PUSH = {'>'};
    private static final byte[] ARRAY = {'*'};

    /**
     * The error codes that make a Redis Cluster client look for the leader. Sentinel clients do not
     * understand them.
     */
    private static final List<String> FAILOVER_CODES =
            List.of("MOVED ", "TRYAGAIN ", "CLUSTERDOWN ", "UNKNOWN ");

    private static final String NOT_PRIMARY =
            "READONLY this node is not the primary; SENTINEL MASTERS names it";

    private final Owner lane;
    private final Clients clients;
    private final Statistics statistics;
    private final ReplyBuffer replies;
    private final boolean ordersSubscriptions;
    private final boolean isSentinel;
    private final List<Output> outputs = new ArrayList<>();
    private final List<Client> written = new ArrayList<>();

    /** The large replies that have not been handed to their clients yet. */
    private final List<LargeReply> unsent = new ArrayList<>();

    /** The number of outputs that {@link #send} has dealt with. */
    private int sentCount;

    /** The bytes that this outbox's replies have reserved in the {@link OutputQueue}. */
    private long reservedBytes;

    private long messageBytes;
    private long messages;
    private @Nullable Dependence dependence;

    /**
     * The clients with replies in this outbox. Each is {@linkplain Client#pin pinned} to the lane
     * until its replies are sent.
     */
    private final List<Client> holders = new ArrayList<>();

    /**
     * Creates an outbox.
     *
     * @param ordersSubscriptions whether the confirmations of subscriptions pass through this
     *     outbox
     * @param isSentinel whether the clients find the leader through Sentinel
     */
    public Outbox(
            Owner lane,
            Clients clients,
            Statistics statistics,
            ReplyBuffer replies,
            boolean ordersSubscriptions,
            boolean isSentinel) {
        this.isSentinel = isSentinel;
        this.lane = lane;
        this.statistics = statistics;
        this.clients = clients;
        this.replies = replies;
        this.ordersSubscriptions = ordersSubscriptions;
    }

    public ReplyBuffer replies() {
        return replies;
    }

    /** Sets the dependence of output queued from now on; null if it is valid without the commit. */
    public void setDependence(@Nullable Dependence dependence) {
        this.dependence = dependence;
    }

    /** Queues a command's reply, which is the given range of {@link #replies}. */
    public void end(Client client, Command command, int from, int to) {
        // Subscription confirmations count as messages, which CLIENT REPLY cannot mute.
        add(
                client,
                from,
                to,
                client.session().isMuted() && !command.has(Flag.CHANGES_SUBSCRIPTIONS),
                dependence);
    }

    /**
     * Removes one shard's reply, starting at {@code from}, from the buffer. After the commit,
     * passes it to the {@link Gather} that merges the replies of all shards.
     */
    public void endPart(Client client, Gather gather, int from, List<LargeReply.Part> deferred) {
        deferred.forEach(part -> gather.defer(part.read()));
        byte[] part = Arrays.copyOfRange(replies.backingArray(), from, replies.position());
        boolean wrote = dependence != null && dependence.wrote();
        replies.truncate(from);
        messageBytes += part.length;
        hold(client);
        afterCommit(error -> {
            if (error == null) {
                gather.add(part, wrote);
            } else {
                gather.fail(error);
            }
        });
    }

    /**
     * Queues a reply that has deferred reads. Its buffered bytes start at offset {@code from} in
     * {@link #replies}.
     */
    public void endLarge(Client client, int from, List<LargeReply.Part> deferred) {
        byte[] rest = Arrays.copyOfRange(replies.backingArray(), from, replies.position());
        replies.truncate(from);
        add(client, new LargeReply(rest, deferred), dependence);
    }

    /** Queues the merged reply of a command that has run on several shards. */
    public void end(Client client, Gather gather) {
        DeferredRead joined = gather.takeDeferred();
        if (joined == null) {
            reply(client, gather::writeTo);
        } else {
            var part = new LargeReply.Part(0, client.session().isResp3(), joined);
            add(client, new LargeReply(new byte[0], List.of(part)), null);
        }
    }

    /**
     * Queues an action to run after the commit. The action's argument is the error reply if the
     * action depends on the commit and the commit has failed; otherwise the argument is null.
     */
    public void afterCommit(Consumer<@Nullable String> action) {
        outputs.add(new Action(action, dependence));
    }

    /** Queues a reply that no command produced. */
    public void reply(Client client, Consumer<ReplyBuffer> writer) {
        reply(client, writer, null);
    }

    public void reply(Client client, Consumer<ReplyBuffer> writer, @Nullable Dependence basis) {
        int from = replies.begin(client.session().isResp3());
        writer.accept(replies);
        add(client, from, replies.position(), client.session().isMuted(), basis);
    }

    /** Queues an error that no command produced. */
    public void error(Client client, String error) {
        if (!closesInstead(client, error)) {
            statistics.addError(error);
            reply(client, reply -> reply.error(error));
            return;
        }
        // Send an error only to a client that has never used this node as the leader. Many client
        // libraries pass an error to the application, but reconnect silently after a plain close.
        if (!client.session().hasUsedLeader()) {
            error(client, NOT_PRIMARY);
        }
        client.end();
        close(client);
    }

    /**
     * Returns whether to close a Sentinel client's connection instead of sending a failover error.
     * Closing makes the client look for the leader, implies nothing about the command's outcome,
     * and stops the rest of its pipeline.
     */
    private boolean closesInstead(Client client, String error) {
        return isSentinel
                && !client.transport().isInProcess()
                && FAILOVER_CODES.stream().anyMatch(error::startsWith);
    }

    /**
     * Queues an out-of-band message. One command can cause more keyspace notifications than fit in
     * memory; the receivers of the excess are disconnected, like those that read too slowly.
     *
     * @param receivers an immutable list
     * @param parts the encoded message without its first byte, which depends on the protocol
     */
    public void message(List<Client> receivers, byte[]... parts) {
        if (!countMessage()) {
            receivers.forEach(clients::killForOutput);
            return;
        }
        outputs.add(new Message(receivers, parts, dependence != null));
        messageBytes += RequestParser.heapBytes(parts);
    }

    /**
     * Passes a publication on after the commit. Returns false if the round has too many {@linkplain
     * #message messages}.
     */
    public boolean forward(Cluster.Publication publication, Consumer<Cluster.Publication> target) {
        if (!countMessage()) {
            return false;
        }
        messageBytes += bytesOf(publication);
        afterCommit(error -> {
            if (error == null) {
                target.accept(publication);
            }
        });
        return true;
    }

    public static long bytesOf(Cluster.Publication publication) {
        return (long) MESSAGE_BYTES + publication.channel().length + publication.payload().length;
    }

    /** Queues a {@linkplain #message message} that is sent even if the commit fails. */
    public void notice(Client receiver, byte[]... parts) {
        outputs.add(new Message(List.of(receiver), parts, false));
        messageBytes += RequestParser.heapBytes(parts);
    }

    /** Queues the closing of a connection, after its earlier output. */
    void close(Client client) {
        outputs.add(new Close(client));
    }

    public long bytes() {
        return replies.position() + messageBytes;
    }

    /**
     * Sends everything. The caller must then {@link #clear} or {@link #abandon} the outbox, also if
     * this throws.
     *
     * @param errors returns the error replies for a failed commit; null if it succeeded
     */
    public void send(@Nullable Function<Dependence, String> errors) {
        for (int i = 0; i < outputs.size(); sentCount = ++i) {
            switch (outputs.get(i)) {
                case Reply reply when errors != null && reply.dependence() != null ->
                        sendError(reply, errors.apply(Objects.requireNonNull(reply.dependence())));
                case Reply reply ->
                        i =
                                sendReplies(
                                        reply,
                                        i,
                                        errors == null && reply.client().branch() == null);
                case Large(Reply place, LargeReply _)
                        when errors != null && place.dependence() != null ->
                        sendError(place, errors.apply(Objects.requireNonNull(place.dependence())));
                case Large(Reply place, LargeReply reply) -> send(place, reply);
                case Message message when errors != null && message.dependent() -> {}
                case Message message ->
                        message.receivers().forEach(client -> send(client, message));
                case Action(Consumer<@Nullable String> action, Dependence basis) ->
                        action.accept(errors == null || basis == null ? null : errors.apply(basis));
                case Close(Client client) -> client.output().close();
            }
        }
        for (Client client : written) {
            client.output().flush();
        }
    }

    /**
     * Sends replies early, in the middle of a round, to each client that has no reply that depends
     * on the commit. These clients may then move to another lane. Does nothing if the outbox holds
     * anything other than ordinary replies.
     */
    public void sendIndependent() {
        var waiting = new HashSet<Client>();
        for (Output output : outputs) {
            if (!(output instanceof Reply reply)) {
                return;
            } else if (reply.dependence() != null) {
                waiting.add(reply.client());
            }
        }
        List<Output> kept =
                outputs.stream().filter(each -> waiting.contains(((Reply) each).client())).toList();
        outputs.removeIf(each -> waiting.contains(((Reply) each).client()));
        send(null);
        written.clear();
        outputs.clear();
        outputs.addAll(kept);
        sentCount = 0;
        holders.removeAll(waiting);
        releaseHolders();
        holders.addAll(waiting);
    }

    /**
     * Drops the unsent output. The remaining {@link #afterCommit} actions still run, with the given
     * error, because other work may be waiting for them.
     */
    public void abandon(String error) {
        for (; sentCount < outputs.size(); sentCount++) {
            if (outputs.get(sentCount) instanceof Action(Consumer<@Nullable String> action, _)) {
                action.accept(error);
            }
        }
        unsent.forEach(LargeReply::cancel);
        releaseRoom();
    }

    public void clear() {
        unsent.forEach(LargeReply::cancel);
        unsent.clear();
        written.clear();
        outputs.clear();
        sentCount = 0;
        replies.clear();
        messageBytes = 0;
        messages = 0;
        dependence = null;
        releaseHolders();
        releaseRoom();
    }

    private void releaseHolders() {
        for (Client client : holders) {
            client.output().setOutbox(null);
            client.unpin();
        }
        holders.clear();
    }

    private void reserveRoom(Client client, long bytes) {
        reservedBytes += bytes;
        clients.outputQueue().reserve(bytes);
        client.output().countReply(bytes, client.isMidTurn());
    }

    private void releaseRoom() {
        clients.outputQueue().reserve(-reservedBytes);
        reservedBytes = 0;
        clients.outputQueue().resume();
    }

    private void hold(Client client) {
        if (client.output().outbox() == null) {
            client.output().setOutbox(this);
            client.pin(lane);
            holders.add(client);
        }
    }

    private boolean countMessage() {
        return ++messages <= clients.limits().clientOutputBytesMax() / MESSAGE_BYTES;
    }

    /**
     * Queues a reply. A reply muted by {@code CLIENT REPLY} is still queued, without its bytes,
     * because it may mark the client's switch between RESP2 and RESP3.
     */
    private void add(Client client, int from, int to, boolean muted, @Nullable Dependence basis) {
        if (muted) {
            replies.truncate(from);
        }
        reserveRoom(client, muted ? 0 : to - from);
        Branch branch = client.branch();
        if (branch != null) {
            branch.countQueued(to - from);
        }
        hold(client);
        outputs.add(
                new Reply(
                        client,
                        from,
                        muted ? from : to,
                        client.session().isResp3(),
                        muted ? null : basis));
    }

    private void add(Client client, LargeReply reply, @Nullable Dependence basis) {
        unsent.add(reply);
        messageBytes += reply.bytes();
        add(client, replies.position(), replies.position(), client.session().isMuted(), basis);
        if (!client.session().isMuted()) {
            outputs.add(new Large((Reply) outputs.removeLast(), reply));
        }
        reserveRoom(client, reply.bytes());
    }

    private void send(Reply place, LargeReply reply) {
        Client client = place.client();
        unsent.remove(reply);
        clients.write(client, reply);
        client.output().setSendsResp3(place.resp3());
        if (client.output().requestFlush()) {
            written.add(client);
        }
    }

    private void sendError(Reply replaced, String error) {
        statistics.addError(error);
        if (closesInstead(replaced.client(), error)) {
            replaced.client().end();
            replaced.client().output().close();
            return;
        }
        byte[] encoded = encodeError(error);
        write(replaced.client(), encoded, 0, encoded.length);
        replaced.client().output().setSendsResp3(replaced.resp3());
    }

    /**
     * Sends a reply, and returns the index of the last output that was sent.
     *
     * @param joins whether to include the same client's directly following replies in the write
     */
    private int sendReplies(Reply first, int index, boolean joins) {
        Reply last = first;
        int lastIndex = index;
        while (joins
                && lastIndex + 1 < outputs.size()
                && outputs.get(lastIndex + 1) instanceof Reply next
                && next.client().equals(first.client())
                && next.from() == last.to()) {
            last = next;
            lastIndex++;
        }
        write(first.client(), replies.backingArray(), first.from(), last.to() - first.from());
        first.client().output().setSendsResp3(last.resp3());
        return lastIndex;
    }

    private void send(Client client, Message message) {
        if (!ordersSubscriptions
                && !client.output().sendsResp3()
                && !client.session().isSubscribed()) {
            // The client unsubscribed during the commit, and would mistake the message for a reply.
            return;
        }
        write(client, client.output().sendsResp3() ? PUSH : ARRAY, 0, 1);
        for (byte[] part : message.parts()) {
            write(client, part, 0, part.length);
        }
    }

    private void write(Client client, byte[] bytes, int from, int count) {
        if (client.output().isClosing()) {
            return;
        }
        clients.write(client, bytes, from, count);
        if (client.output().requestFlush()) {
            written.add(client);
        }
    }

    static byte[] encodeError(String reply) {
        var buffer = new ReplyBuffer(Integer.MAX_VALUE);
        buffer.error(reply);
        return buffer.toByteArray();
    }
}
