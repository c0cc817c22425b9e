package dev.logkv.server.spi;

/**
 * Where clients and other nodes reach a node.
 *
 * @param host an IP address, without brackets, or a host name
 * @param port the port for Redis clients
 */
public record NodeAddress(String host, int port, int raftPort) {
    /** Returns {@code host:port}, with an IPv6 host in brackets. */
    public String forClients() {
        return join(port);
    }

    /** Returns {@code host:raftPort}, with an IPv6 host in brackets. */
    public String forNodes() {
        return join(raftPort);
    }

    private String join(int number) {
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + number;
    }
}
