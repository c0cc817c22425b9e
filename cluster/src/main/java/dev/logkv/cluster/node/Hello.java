package dev.logkv.cluster.node;

import dev.logkv.cluster.base.Decoder;
import dev.logkv.cluster.base.Encoder;
import dev.logkv.cluster.raft.PeerNetwork;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * What a node tells anyone about itself, also before it belongs to a cluster.
 *
 * @param id empty for a node of format 1, which lacks the request
 * @param cluster the id of a member's cluster; otherwise empty
 * @param intent the peers and shards with which an empty node would found a cluster
 * @param charter a member's, if peers founded its cluster with it
 */
record Hello(
        String id,
        State state,
        String cluster,
        String zone,
        String intent,
        @Nullable Charter charter) {
    /** On the wire: never reorder. */
    enum State {
        EMPTY,
        /** It may become a member without asking again, or a cluster still contacts it. */
        JOINING,
        MEMBER
    }

    /** Asks a Raft address. The result fails like that of {@link PeerNetwork#send}. */
    static CompletableFuture<Hello> ask(PeerNetwork network, String address) {
        return network.send(address, PeerNetwork.Method.HELLO, new Encoder())
                .thenApply(Hello::readFrom)
                .exceptionallyCompose(
                        failure ->
                                failure.getCause() instanceof PeerNetwork.UnknownMethodException
                                        ? CompletableFuture.completedFuture(
                                                new Hello("", State.MEMBER, "", "", "", null))
                                        : CompletableFuture.failedFuture(failure));
    }

    /** Asks a Raft address, and waits for the answer. */
    static Hello of(PeerNetwork network, String address) {
        try {
            return ask(network, address).join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    /** Makes this the node's answer from now on. */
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
                .putArray(charter == null ? null : charter.encode());
    }

    @SuppressWarnings("EnumOrdinal")
    static Hello readFrom(Decoder in) {
        return new Hello(
                in.getString(),
                State.values()[in.getByte()],
                in.getString(),
                in.getString(),
                in.getString(),
                Charter.decodeOptional(in.getOptionalArray()));
    }
}
