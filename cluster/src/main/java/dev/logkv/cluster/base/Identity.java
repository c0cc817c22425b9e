package dev.logkv.cluster.base;

import dev.logkv.server.spi.NodeAddress;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.UUID;

/**
 * The identity of a node: its cluster, id and address. The id is random and is read back only from
 * the node's own directory, so a node that has lost its disk cannot vote under its old id.
 */
public record Identity(UUID cluster, String id, NodeAddress address) {
    private static final int ID_BYTES = 20;
    private static final int SHORT_ID_CHARS = 8;

    /** Returns a random node id of 40 hexadecimal digits, as Redis clients expect. */
    public static String newId() {
        byte[] bytes = new byte[ID_BYTES];
        new SecureRandom().nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }

    /** Abbreviates a node id for messages. */
    public static String shorten(String id) {
        return id.substring(0, Math.min(id.length(), SHORT_ID_CHARS));
    }

    public byte[] encode() {
        return new Encoder().putUuid(cluster).putString(id).putAddress(address).toBytes();
    }

    public static Identity decode(byte[] bytes) {
        var in = new Decoder(bytes, "the node's identity");
        return new Identity(in.getUuid(), in.getString(), in.getAddress());
    }
}
