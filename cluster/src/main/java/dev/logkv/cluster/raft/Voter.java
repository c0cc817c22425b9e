package dev.logkv.cluster.raft;

import dev.logkv.server.spi.NodeAddress;
import org.apache.ratis.protocol.RaftPeer;

/**
 * A node as a Raft configuration names it.
 *
 * @param address the host and the Raft port
 */
public record Voter(String id, String address) {
    /** Returns the voter that a node at an address is, or would be. */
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
