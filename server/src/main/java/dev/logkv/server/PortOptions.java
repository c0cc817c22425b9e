package dev.logkv.server;

import dev.logkv.server.net.Tls;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Where a server listens. Null means not given, because a node of a cluster has other defaults.
 *
 * @param httpHosts the host names that HTTP requests may use
 * @param ioThreads see {@link ServerOptions.Builder#ioThreads}
 */
record PortOptions(
        @Nullable InetAddress bind,
        @Nullable Integer port,
        @Nullable Integer httpPort,
        Set<String> httpHosts,
        @Nullable Tls tls,
        int ioThreads) {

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

    PortOptions at(InetAddress newBind, int newPort) {
        return new PortOptions(newBind, newPort, httpPort, httpHosts, tls, ioThreads);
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

    private InetAddress host() {
        return Objects.requireNonNullElse(bind, InetAddress.getLoopbackAddress());
    }
}
