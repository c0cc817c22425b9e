package dev.logkv.server;

import dev.logkv.server.net.Listener;
import dev.logkv.server.net.Tls;
import dev.logkv.server.net.UnixSocket;
import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Where a server listens. Null means not given, because a node of a cluster has other defaults.
 *
 * @param bind the first address, which is a loopback address only if all are
 * @param httpHosts the host names that HTTP requests may use
 * @param ioThreads see {@link ServerOptions.Builder#ioThreads}
 */
record PortOptions(
        @Nullable InetAddress bind,
        List<InetAddress> moreBinds,
        @Nullable Integer port,
        @Nullable Integer httpPort,
        Set<String> httpHosts,
        @Nullable Tls tls,
        int ioThreads,
        @Nullable UnixSocket unixSocket,
        int keepAliveSeconds) {

    private static final int PORT_DEFAULT = 6379;

    PortOptions {
        httpHosts = Set.copyOf(httpHosts);
        if (httpPort != null
                && httpPort != 0
                && httpPort.equals(Objects.requireNonNullElse(port, PORT_DEFAULT))) {
            throw new IllegalArgumentException(
                    "the HTTP port and the Redis port are both " + httpPort + "; they must differ");
        }
    }

    /**
     * Orders addresses for binding, and drops those that another includes.
     *
     * @throws IllegalArgumentException if there is none, or more would be bound than is given
     */
    static List<InetAddress> toBind(List<InetAddress> given) {
        if (given.isEmpty()) {
            throw new IllegalArgumentException("there is no address to bind");
        }
        List<InetAddress> wildcards =
                given.stream().filter(InetAddress::isAnyLocalAddress).toList();
        boolean hasAllIpv4 = wildcards.stream().anyMatch(Inet4Address.class::isInstance);
        for (InetAddress wildcard : wildcards) {
            if (wildcard instanceof Inet6Address) { // the JDK cannot limit it to IPv6
                if (!hasAllIpv4 && given.stream().anyMatch(Inet4Address.class::isInstance)) {
                    throw new IllegalArgumentException(
                            "the address :: includes all IPv4 addresses, so it cannot be bound beside a single one");
                }
                return List.of(wildcard);
            }
        }
        return given.stream()
                .filter(
                        address ->
                                !hasAllIpv4
                                        || address.isAnyLocalAddress()
                                        || address instanceof Inet6Address)
                .distinct()
                .sorted(Comparator.comparing(InetAddress::isLoopbackAddress))
                .toList();
    }

    PortOptions at(InetAddress newBind, int newPort) {
        return new PortOptions(
                newBind,
                moreBinds,
                newPort,
                httpPort,
                httpHosts,
                tls,
                ioThreads,
                unixSocket,
                keepAliveSeconds);
    }

    InetSocketAddress address() {
        return new InetSocketAddress(host(), Objects.requireNonNullElse(port, PORT_DEFAULT));
    }

    @Nullable InetSocketAddress httpAddress() {
        return httpPort == null ? null : new InetSocketAddress(host(), httpPort);
    }

    /** Returns where other machines can connect without a certificate, or null if nowhere. */
    @Nullable String exposedAddress() {
        return host().isLoopbackAddress() || (tls != null && tls.isMutual())
                ? null
                : host().getHostAddress();
    }

    /** Returns the values of the parameters of {@code CONFIG} that only these options determine. */
    Map<String, String> settings() {
        var settings = new TreeMap<String, String>();
        settings.put(
                "bind",
                Stream.concat(Stream.of(host()), moreBinds.stream())
                        .map(InetAddress::getHostAddress)
                        .collect(Collectors.joining(" ")));
        settings.put("tcp-backlog", Integer.toString(Listener.BACKLOG));
        settings.put("unixsocket", unixSocket == null ? "" : unixSocket.file().toString());
        settings.put(
                "unixsocketperm",
                Integer.toOctalString(unixSocket == null ? 0 : unixSocket.mode()));
        if (tls != null) {
            settings.putAll(tls.files().settings());
            settings.put("tls-auth-clients", tls.isMutual() ? "yes" : "no");
        }
        return settings;
    }

    private InetAddress host() {
        return Objects.requireNonNullElse(bind, InetAddress.getLoopbackAddress());
    }
}
