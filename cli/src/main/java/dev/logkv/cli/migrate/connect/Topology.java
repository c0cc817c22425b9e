package dev.logkv.cli.migrate.connect;

import dev.logkv.cli.migrate.report.Outage;
import dev.logkv.server.client.Endpoint;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;

/**
 * The assignment of hash slots to masters. A standalone server owns all slots.
 *
 * @param owners the master of each range of slots, by its first slot
 * @param members the client ports of masters and replicas, with their node ids in a cluster
 */
public record Topology(NavigableMap<Integer, Endpoint> owners, Map<Endpoint, String> members) {

    public static final int SLOTS = 16_384;

    /** The polynomial of CRC-16/XMODEM, with which Redis Cluster hashes keys. */
    private static final int POLYNOMIAL = 0x1021;

    static Topology standalone(Endpoint server) {
        return new Topology(new TreeMap<>(Map.of(0, server)), Map.of());
    }

    /**
     * Reads the reply to {@code CLUSTER SLOTS}.
     *
     * @param asked the node that gave it
     */
    static Topology of(Reply slots, Endpoint asked, Login login) {
        NavigableMap<Integer, Endpoint> owners = new TreeMap<>();
        Map<Endpoint, String> members = new LinkedHashMap<>();
        long covered = 0;
        for (Reply range : slots.list()) {
            List<Reply> parts = range.list();
            covered += parts.get(1).number() - parts.get(0).number() + 1;
            owners.put((int) parts.get(0).number(), endpoint(parts.get(2), asked, login));
            for (Reply node : parts.subList(2, parts.size())) {
                members.put(endpoint(node, asked, login), node.at(2).text());
            }
        }
        if (covered != SLOTS) {
            throw new Outage("some slots of the " + login.side + " have no master", null);
        }
        return new Topology(owners, members);
    }

    /**
     * Returns a node's address from its entry in {@code CLUSTER SLOTS}. With TLS, prefers the host
     * name, which certificates usually contain. If the entry has no host, uses the queried node's
     * host.
     */
    private static Endpoint endpoint(Reply node, Endpoint asked, Login login) {
        Reply host = node.at(0);
        if (login.tls != null && node.list().size() > 3) {
            host = node.at(3).fields().getOrDefault("hostname", host);
        }
        boolean isKnown = !host.isNull() && !host.text().isEmpty() && !host.text().equals("?");
        return new Endpoint(isKnown ? host.text() : asked.host(), (int) node.at(1).number());
    }

    public boolean isCluster() {
        return !members.isEmpty();
    }

    public List<Endpoint> masters() {
        return owners.values().stream().distinct().toList();
    }

    int slot(byte[] key) {
        return isCluster() ? hashSlot(key) : 0;
    }

    /** Returns a key's hash slot. If the key has a hash tag in braces, only the tag is hashed. */
    public static int hashSlot(byte[] key) {
        String text = new String(key, StandardCharsets.ISO_8859_1);
        int open = text.indexOf('{');
        int close = open < 0 ? -1 : text.indexOf('}', open);
        String hashed = close > open + 1 ? text.substring(open + 1, close) : text;
        int crc = 0;
        for (int i = 0; i < hashed.length(); i++) {
            crc ^= hashed.charAt(i) << Byte.SIZE;
            for (int bit = 0; bit < Byte.SIZE; bit++) {
                crc = (crc << 1) ^ ((crc & 0x8000) == 0 ? 0 : POLYNOMIAL);
            }
        }
        return crc & (SLOTS - 1);
    }

    public Endpoint owner(int slot) {
        return Objects.requireNonNull(owners.floorEntry(slot)).getValue();
    }
}
