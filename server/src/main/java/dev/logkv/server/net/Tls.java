package dev.logkv.server.net;

import dev.logkv.server.spi.NodeSettings.Credentials;
import io.netty.channel.Channel;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** The server side of TLS 1.2 and 1.3, on the JDK's implementation. Thread-safe. */
public final class Tls {
    private static final System.Logger LOG = System.getLogger(Tls.class.getName());

    /** A connection that has not completed its handshake within this time is closed. */
    private static final long HANDSHAKE_SECONDS = 10;

    /** Any peer can make a handshake fail, so at most one failure is logged in this time. */
    private static final long LOG_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final TlsFiles files;
    private final AtomicLong nextLogNanos = new AtomicLong(System.nanoTime());
    private Credentials inUse;
    private SslContext context;

    /**
     * Reads and checks the PEM files.
     *
     * @param authorities the issuers of client certificates; null if clients need none
     * @throws IllegalArgumentException if a file's content is unusable
     * @throws UncheckedIOException if a file cannot be read
     */
    public Tls(Path certificates, Path key, @Nullable Path authorities) {
        files = new TlsFiles(certificates, key, authorities);
        inUse = files.current();
        context = newContext(inUse);
    }

    /** Returns whether clients must present a certificate. */
    public boolean isMutual() {
        return !files.current().authorities().isEmpty();
    }

    public TlsFiles files() {
        return files;
    }

    /**
     * Returns the handler for a new connection. It closes the connection if the handshake fails.
     */
    SslHandler newHandler(Channel channel, String peer) {
        SslHandler handler = context().newHandler(channel.alloc());
        handler.setHandshakeTimeout(HANDSHAKE_SECONDS, TimeUnit.SECONDS);
        handler.handshakeFuture()
                .addListener(handshake -> {
                    if (handshake.cause() instanceof SSLException failure) {
                        logFailure(peer, failure);
                    }
                });
        return handler;
    }

    /**
     * Returns the TLS context, which is recreated after the credentials change. That discards
     * cached sessions, so a client whose CA is no longer trusted cannot resume its session.
     */
    @SuppressWarnings("ReferenceEquality") // a reload replaces the credentials
    private synchronized SslContext context() {
        Credentials current = files.current();
        if (current != inUse) {
            context = newContext(current);
            inUse = current;
        }
        return context;
    }

    private static SslContext newContext(Credentials credentials) {
        SslContextBuilder builder =
                SslContextBuilder.forServer(credentials.key(), credentials.chain())
                        .sslProvider(SslProvider.JDK)
                        .protocols("TLSv1.3", "TLSv1.2");
        if (!credentials.authorities().isEmpty()) {
            builder.trustManager(credentials.authorities()).clientAuth(ClientAuth.REQUIRE);
        }
        try {
            return builder.build();
        } catch (SSLException e) {
            throw new IllegalArgumentException(
                    "the server's certificate is unusable: "
                            + (e.getCause() == null ? e : e.getCause()),
                    e);
        }
    }

    private void logFailure(String peer, SSLException failure) {
        long now = System.nanoTime();
        long next = nextLogNanos.get();
        if (now - next >= 0 && nextLogNanos.compareAndSet(next, now + LOG_INTERVAL_NANOS)) {
            // Do not log Netty's message about unencrypted input: it may quote a password.
            String reason =
                    failure instanceof NotSslRecordException
                            ? "the client does not use TLS"
                            : failure.getMessage();
            LOG.log(Level.WARNING, () -> "TLS handshake with " + peer + " failed: " + reason);
        }
    }
}
