package dev.logkv.cluster.node;

import dev.logkv.cluster.base.Decoder;
import dev.logkv.cluster.base.Encoder;
import dev.logkv.cluster.raft.PeerNetwork;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * The reply to a {@code HELLO} request, in which a node describes itself. A node answers even
 * before it belongs to a cluster.
 *
 * @param cluster the id of the node's cluster; empty if it is not a member
 * @param intent the peer list and shard count with which an empty node would create a cluster
 * @param charter the cluster's initial state, if the node was one of the peers that created it
 * @param authenticatesClients whether every client needs a password or a certificate; 0.8.0 does
 *     not say
 */
record Hello(
        String id,
        State state,
        String cluster,
        String zone,
        String intent,
        @Nullable Charter charter,
        boolean authenticatesClients) {
    /** A node's membership state. The ordinals are sent on the wire: never reorder. */
    enum State {
        EMPTY,
        /**
         * The node is joining a cluster, or an existing cluster still sends requests to its
         * address. Its peers must not create a new cluster.
         */
        JOINING,
        MEMBER
    }

    /** Sends a {@code HELLO} request to a Raft address. Fails as {@link PeerNetwork#send} does. */
    static CompletableFuture<Hello> ask(PeerNetwork network, String address) {
        return network.send(address, PeerNetwork.Method.HELLO, new Encoder())
                .thenApply(Hello::readFrom);
    }

    /** Sends a {@code HELLO} request to a Raft address, and waits for the reply. */
    static Hello of(PeerNetwork network, String address) {
        try {
            return ask(network, address).join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    /** Makes the node answer all further {@code HELLO} requests with this record. */
    void offer(PeerNetwork network) {
        network.serve(PeerNetwork.Method.HELLO, (_, reply) -> writeTo(reply));
    }

    @SuppressWarnings("EnumOrdinal") // the order is part of the format
    Encoder writeTo(Encoder out) {
        return out.putString(id)
                .putByte(state.ordinal())
                .putString(cluster)
                .putString(zone)
                .putString(intent)
                .putArray(charter == null ? null : charter.encode())
                .putBoolean(authenticatesClients);
    }

    @SuppressWarnings("EnumOrdinal")
    static Hello readFrom(Decoder in) {
        return new Hello(
                in.getString(),
                State.values()[in.getByte()],
                in.getString(),
                in.getString(),
                in.getString(),
                Charter.decodeOptional(in.getOptionalArray()),
                in.hasMore() && in.getBoolean());
    }
}
