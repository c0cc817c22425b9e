package dev.logkv.server;

import dev.logkv.server.net.Listener;
import dev.logkv.server.net.Tls;
import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Where a server listens. */
record PortOptions(Option.Values values) {

    private static final int PORT_DEFAULT = 6379;

    PortOptions {
        Integer httpPort = values.find(Option.HTTP_PORT);
        if (httpPort != null
                && httpPort != 0
                && httpPort.equals(
                        Objects.requireNonNullElse(values.find(Option.PORT), PORT_DEFAULT))) {
            throw new IllegalArgumentException(
                    "the HTTP port and the Redis port are both " + httpPort + "; they must differ");
        }
    }

    /**
     * Returns the addresses to bind, with loopback addresses last. Omits duplicates and addresses
     * that a wildcard address in the list covers.
     *
     * @throws IllegalArgumentException if the list is empty, or if it asks for only specific IPv4
     *     addresses but also has {@code ::}, which would bind all of them
     */
    static List<InetAddress> toBind(List<InetAddress> given) {
        if (given.isEmpty()) {
            throw new IllegalArgumentException("there is no address to bind");
        }
        List<InetAddress> wildcards =
                given.stream().filter(InetAddress::isAnyLocalAddress).toList();
        boolean hasAllIpv4 = wildcards.stream().anyMatch(Inet4Address.class::isInstance);
        for (InetAddress wildcard : wildcards) {
            // In the JDK, binding the IPv6 wildcard also binds all IPv4 addresses.
            if (wildcard instanceof Inet6Address) {
                if (!hasAllIpv4 && given.stream().anyMatch(Inet4Address.class::isInstance)) {
                    throw new IllegalArgumentException(
                            "the address :: includes all IPv4 addresses, so it cannot be bound beside a single one");
                }
                return List.of(wildcard);
            }
        }
        return given.stream()
                .filter(address ->
                        !hasAllIpv4
                                || address.isAnyLocalAddress()
                                || address instanceof Inet6Address)
                .distinct()
                .sorted(Comparator.comparing(InetAddress::isLoopbackAddress))
                .toList();
    }

    /**
     * Returns the first bind address, or null if none was set. Loopback addresses are sorted last.
     */
    @Nullable InetAddress bind() {
        List<InetAddress> all = values.find(Option.BIND);
        return all == null ? null : all.getFirst();
    }

    List<InetAddress> moreBinds() {
        List<InetAddress> all = values.find(Option.BIND);
        return all == null ? List.of() : all.subList(1, all.size());
    }

    InetSocketAddress address() {
        return new InetSocketAddress(
                host(), Objects.requireNonNullElse(values.find(Option.PORT), PORT_DEFAULT));
    }

    @Nullable InetSocketAddress httpAddress() {
        Integer httpPort = values.find(Option.HTTP_PORT);
        return httpPort == null ? null : new InetSocketAddress(host(), httpPort);
    }

    /**
     * Returns the address at which other machines can connect without a client certificate. Returns
     * null if the server binds only loopback addresses or requires mutual TLS.
     */
    @Nullable String exposedAddress() {
        Tls tls = values.find(Option.TLS);
        return host().isLoopbackAddress() || (tls != null && tls.isMutual())
                ? null
                : host().getHostAddress();
    }

    /** Returns the read-only {@code CONFIG} parameters for addresses, sockets and TLS, by name. */
    Map<String, String> settings() {
        Map<String, String> settings = values.parameters();
        settings.put("tcp-backlog", Integer.toString(Listener.BACKLOG));
        Tls tls = values.find(Option.TLS);
        if (tls != null) {
            settings.putAll(tls.files().settings());
            settings.put("tls-auth-clients", tls.isMutual() ? "yes" : "no");
        }
        return settings;
    }

    private InetAddress host() {
        return Objects.requireNonNullElse(bind(), InetAddress.getLoopbackAddress());
    }
}
