package dev.logkv.cluster.raft;

import dev.logkv.server.spi.NodeAddress;
import org.apache.ratis.protocol.RaftPeer;

/**
 * A node's entry in a Raft configuration.
 *
 * @param address the host and the Raft port
 */
public record Voter(String id, String address) {
    /** Returns the configuration entry for a node's id and address. */
    public static Voter of(String id, NodeAddress address) {
        return new Voter(id, address.forNodes());
    }

    static Voter of(RaftPeer peer) {
        return new Voter(peer.getId().toString(), peer.getAddress());
    }

    RaftPeer toRatis() {
        return RaftPeer.newBuilder().setId(id).setAddress(address).build();
    }
}
