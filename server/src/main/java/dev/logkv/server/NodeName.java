package dev.logkv.server;

import dev.logkv.server.client.Endpoint;
import dev.logkv.server.spi.NodeAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A node's address as an operator writes it: {@code HOST[:PORT[@RAFTPORT]]}. An omitted port is
 * null.
 */
record NodeName(String host, @Nullable Integer port, @Nullable Integer raftPort) {
    private static final Pattern PORTS = Pattern.compile("((?:\\[.+]|[^:]+):\\d+)(?:@(\\d{1,9}))?");

    NodeName {
        if (Endpoint.checkHost(host).matches("[0.]+|[0:]+")) {
            throw new IllegalArgumentException(
                    "cannot advertise " + host + "; give an address that others can connect to");
        }
    }

    /** Parses a name. With a port, an IPv6 address is in brackets. */
    static NodeName parse(String text) {
        var parts = PORTS.matcher(text);
        if (!parts.matches()) {
            return new NodeName(text, null, null);
        }
        Endpoint clients = Endpoint.parse(parts.group(1));
        return new NodeName(
                clients.host(),
                clients.port(),
                parts.group(2) == null
                        ? null
                        : new Endpoint(clients.host(), Integer.parseInt(parts.group(2))).port());
    }

    /**
     * Returns the full address, with defaults for omitted ports. Throws if its host or Raft port is
     * invalid.
     *
     * @param own this node's address, which supplies the default client port and the default offset
     *     from the client port to the Raft port
     */
    NodeAddress completeLike(NodeAddress own) {
        int clients = Objects.requireNonNullElse(port, own.port());
        var address =
                new NodeAddress(
                        host,
                        clients,
                        Objects.requireNonNullElse(
                                raftPort, clients + own.raftPort() - own.port()));
        if (address.raftPort() < 1 || address.raftPort() > Option.PORT_MAX) {
            throw new IllegalArgumentException(
                    "the Raft port of %s would be %s; give it as HOST:PORT@RAFTPORT"
                            .formatted(address.forClients(), address.raftPort()));
        }
        try {
            // Validate the address in the same way as gRPC, which connects the nodes.
            var _ = new URI("//" + address.forNodes()).parseServerAuthority();
        } catch (URISyntaxException e) {
            throw new IllegalArgumentException(
                    "other nodes cannot connect to '%s'; give an IP address, or a name of letters, digits, hyphens and dots"
                            .formatted(host),
                    e);
        }
        return address;
    }
}
