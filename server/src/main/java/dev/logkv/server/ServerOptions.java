package dev.logkv.server;

import dev.logkv.Durability;
import dev.logkv.Options;
import dev.logkv.server.executor.Limits;
import dev.logkv.server.executor.Password;
import dev.logkv.server.http.Access;
import dev.logkv.server.net.Tls;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The settings of a {@link LogKVServer}. Immutable and thread-safe. */
public final class ServerOptions {
    private static final int PORT_MAX = 65_535;
    private static final long MEMORY_BYTES_MIN = 4 << 20;

    /** A stalled write delays every client, so it fails much sooner than in an embedded store. */
    private static final Duration STALL_TIMEOUT = Duration.ofSeconds(10);

    private final InetAddress bind;
    private final int port;
    private final @Nullable Integer httpPort;
    private final Set<String> httpHosts;
    private final @Nullable Tls tls;
    private final boolean sync;
    private final @Nullable Password password;
    private final int clientsMax;
    private final long memoryBytes;
    private final long roundNanosMax;
    private final InstantSource clock;

    private ServerOptions(Builder builder) {
        bind = builder.bind;
        port = builder.port;
        httpPort = builder.httpPort;
        httpHosts = Set.copyOf(builder.httpHosts);
        tls = builder.tls;
        sync = builder.sync;
        password = builder.password;
        clientsMax = builder.clientsMax;
        memoryBytes = builder.memoryBytes;
        roundNanosMax = builder.roundNanosMax;
        clock = builder.clock;
    }

    /** Returns the defaults: port 6379 on the loopback address, without a password. */
    public static ServerOptions defaults() {
        return builder().build();
    }

    /** Returns a builder that starts with the {@linkplain #defaults defaults}. */
    public static Builder builder() {
        return new Builder();
    }

    /**
     * Returns new options for a store that suit this server: memtables take at most half as much
     * memory as {@link Builder#memoryBytes}, and a stalled write fails after ten seconds.
     */
    public Options.Builder storeOptions() {
        return Options.builder()
                .memoryBudget(Math.min(memoryBytes / 2, Options.defaults().memoryBudget()))
                .stallTimeout(STALL_TIMEOUT);
    }

    InetSocketAddress address() {
        return new InetSocketAddress(bind, port);
    }

    @Nullable InetSocketAddress httpAddress() {
        return httpPort == null ? null : new InetSocketAddress(bind, httpPort);
    }

    Access httpAccess() {
        return new Access(httpHosts, password);
    }

    @Nullable Tls tls() {
        return tls;
    }

    Durability durability() {
        return sync ? Durability.SYNC : Durability.BUFFERED;
    }

    @Nullable Password password() {
        return password;
    }

    Limits limits() {
        return Limits.of(clientsMax, memoryBytes, roundNanosMax);
    }

    InstantSource clock() {
        return clock;
    }

    /** Collects the settings. Not thread-safe. */
    public static final class Builder {
        private InetAddress bind = InetAddress.getLoopbackAddress();
        private int port = 6379;
        private @Nullable Integer httpPort;
        private final Set<String> httpHosts = new HashSet<>();
        private @Nullable Tls tls;
        private boolean sync;
        private @Nullable Password password;
        private int clientsMax = 16_384;
        private long memoryBytes = Runtime.getRuntime().maxMemory();
        private long roundNanosMax = TimeUnit.MILLISECONDS.toNanos(10);
        private InstantSource clock = InstantSource.system();

        private Builder() {}

        /**
         * Sets the address of all ports. Any but a loopback address requires a password or
         * {@linkplain #mutualTls mutual TLS}.
         */
        public Builder bind(InetAddress address) {
            bind = Objects.requireNonNull(address);
            return this;
        }

        /** Sets the port; 0 chooses a free one, which {@link LogKVServer#address} returns. */
        public Builder port(int port) {
            this.port = (int) checked("port", port, 0, PORT_MAX);
            return this;
        }

        /**
         * Opens a read-only HTTP port with the pages {@code /metrics} and {@code /health}. It uses
         * the same password and TLS as the Redis port.
         *
         * @param port 0 chooses a free one, which {@link LogKVServer#httpAddress} returns
         */
        public Builder httpPort(int port) {
            httpPort = (int) checked("httpPort", port, 0, PORT_MAX);
            return this;
        }

        /**
         * Adds a host name, without a port, that HTTP requests may use. IP addresses and {@code
         * localhost} are always accepted; other names are refused to prevent DNS rebinding.
         */
        public Builder httpHost(String name) {
            if (!name.matches("[\\w.-]+")) {
                throw new IllegalArgumentException(
                        "'" + name + "' is not a host name; give it without scheme and port");
            }
            httpHosts.add(name.replaceFirst("\\.$", "").toLowerCase(Locale.ROOT));
            return this;
        }

        /**
         * Requires TLS on all ports. The PEM files are read now, and may be the same file.
         *
         * @param certificates the server's certificate, followed by its intermediate issuers
         * @param key its private key, unencrypted, in PKCS #8, PKCS #1 or SEC 1
         * @throws IllegalArgumentException if a file is malformed, or the key does not match
         * @throws UncheckedIOException if a file cannot be read
         */
        public Builder tls(Path certificates, Path key) {
            tls = new Tls(certificates, key, null);
            return this;
        }

        /**
         * Requires {@linkplain #tls TLS} and a client certificate. A password, if set, is required
         * as well.
         *
         * @param authorities a PEM file; every certificate that one of these has issued is accepted
         */
        public Builder mutualTls(Path certificates, Path key, Path authorities) {
            tls = new Tls(certificates, key, Objects.requireNonNull(authorities));
            return this;
        }

        /**
         * Sets whether writes are fsynced before they are acknowledged. If not, an acknowledged
         * write survives a process crash, and is fsynced within the store's sync interval.
         */
        public Builder sync(boolean sync) {
            this.sync = sync;
            return this;
        }

        /** Requires a password, which clients send as UTF-8. It must not be empty. */
        public Builder password(String password) {
            if (password.isEmpty()) {
                throw new IllegalArgumentException("the password is empty");
            }
            this.password = new Password(password.getBytes(StandardCharsets.UTF_8));
            return this;
        }

        /** Sets the maximum number of connections; 16,384 by default. */
        public Builder clientsMax(int clients) {
            clientsMax = (int) checked("clientsMax", clients, 1, Integer.MAX_VALUE);
            return this;
        }

        /**
         * Sets the memory from which the limits for requests and replies are derived, in bytes. The
         * default is the whole heap, so a host program that needs much of it should set less.
         */
        public Builder memoryBytes(long bytes) {
            memoryBytes = checked("memoryBytes", bytes, MEMORY_BYTES_MIN, Long.MAX_VALUE);
            return this;
        }

        /** Lifts the time limit of a round, so that a test determines which commands share one. */
        Builder untimedRounds() {
            roundNanosMax = Long.MAX_VALUE;
            return this;
        }

        /** Sets the clock by which Redis keys expire, so that a test can advance it. */
        public Builder clock(InstantSource clock) {
            this.clock = Objects.requireNonNull(clock);
            return this;
        }

        /**
         * Returns the options.
         *
         * @throws IllegalArgumentException if other machines could connect without authentication,
         *     or the two ports are the same
         */
        public ServerOptions build() {
            if (!bind.isLoopbackAddress() && password == null && (tls == null || !tls.isMutual())) {
                throw new IllegalArgumentException(
                        "listening on "
                                + bind.getHostAddress()
                                + " requires a password or mutual TLS, because other machines can reach it");
            }
            if (port != 0 && httpPort != null && httpPort == port) {
                throw new IllegalArgumentException(
                        "the HTTP port and the Redis port are both " + port + "; they must differ");
            }
            return new ServerOptions(this);
        }

        private static long checked(String name, long value, long min, long max) {
            if (value < min || value > max) {
                throw new IllegalArgumentException(
                        String.format(
                                Locale.ROOT,
                                "%s is %,d; must be between %,d and %,d",
                                name,
                                value,
                                min,
                                max));
            }
            return value;
        }
    }
}
