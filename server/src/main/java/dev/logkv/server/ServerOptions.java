package dev.logkv.server;

import dev.logkv.Durability;
import dev.logkv.Options;
import dev.logkv.server.executor.Limits;
import dev.logkv.server.executor.Password;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Locale;
import java.util.Objects;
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
    private final boolean sync;
    private final @Nullable Password password;
    private final int clientsMax;
    private final long memoryBytes;
    private final long roundNanosMax;
    private final InstantSource clock;

    private ServerOptions(Builder builder) {
        bind = builder.bind;
        port = builder.port;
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
        private boolean sync;
        private @Nullable Password password;
        private int clientsMax = 16_384;
        private long memoryBytes = Runtime.getRuntime().maxMemory();
        private long roundNanosMax = TimeUnit.MILLISECONDS.toNanos(10);
        private InstantSource clock = InstantSource.system();

        private Builder() {}

        /** Sets the address to listen on. Any but a loopback address requires authentication. */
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
         * @throws IllegalArgumentException if other machines could connect without authentication
         */
        public ServerOptions build() {
            if (!bind.isLoopbackAddress() && password == null) {
                throw new IllegalArgumentException(
                        "listening on "
                                + bind.getHostAddress()
                                + " requires a password, because other machines can reach it");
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
