package dev.logkv.server.client;

import dev.logkv.server.spi.NodeAddress;
import java.util.Objects;
import java.util.regex.Pattern;

/**
 * The host and port at which a server accepts clients.
 *
 * @param host an IP address, without brackets, or a host name
 */
public record Endpoint(String host, int port) {
    private static final int PORT_MAX = 65_535;

    /** Checks the host and the port. */
    public Endpoint {
        checkHost(host);
        if (port < 1 || port > PORT_MAX) {
            throw new IllegalArgumentException(
                    "the port of " + host + " is " + port + "; must be between 1 and 65535");
        }
    }

    /** Parses {@code HOST:PORT}, with an IPv6 address in brackets. */
    public static Endpoint parse(String text) {
        var parts = Pattern.compile("(?:\\[(.+)]|([^:]+)):(\\d{1,9})").matcher(text);
        if (!parts.matches()) {
            throw new IllegalArgumentException(
                    "'" + text + "' is not HOST:PORT, such as db1:6379 or [::1]:6379");
        }
        return new Endpoint(
                Objects.requireNonNullElse(parts.group(1), parts.group(2)),
                Integer.parseInt(parts.group(3)));
    }

    /** Returns a host name or an IP address, after checking its form. */
    public static String checkHost(String host) {
        if (!host.matches("[\\w.-]{1,253}|(\\p{XDigit}*:){2}[\\p{XDigit}:.]*")) {
            throw new IllegalArgumentException(
                    "'%s' is not a host name or an IP address; give it without scheme, brackets and port"
                            .formatted(host));
        }
        return host;
    }

    /** Returns the form that {@link #parse} reads. */
    @Override
    public String toString() {
        return new NodeAddress(host, port, 0).forClients();
    }
}
