package dev.logkv.server.net;

import io.netty.channel.socket.SocketChannel;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** The server side of TLS 1.2 and 1.3, on the JDK's implementation. Thread-safe. */
public final class Tls {
    private static final System.Logger LOG = System.getLogger(Tls.class.getName());

    /** A connection that has not completed its handshake by then is closed. */
    private static final long HANDSHAKE_SECONDS = 10;

    /** Any peer can make a handshake fail, so at most one failure is logged in this time. */
    private static final long LOG_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final SslContext context;
    private final TlsIdentity identity;
    private final List<X509Certificate> authorities;
    private final AtomicLong nextLogNanos = new AtomicLong(System.nanoTime());

    /**
     * Reads and checks the PEM files.
     *
     * @param authorities the issuers of client certificates; null if clients need none
     * @throws IllegalArgumentException if a file's content is unusable
     * @throws UncheckedIOException if a file cannot be read
     */
    public Tls(Path certificates, Path key, @Nullable Path authorities) {
        identity = TlsIdentity.read(certificates, key);
        SslContextBuilder builder =
                SslContextBuilder.forServer(identity.key(), identity.chain())
                        .sslProvider(SslProvider.JDK)
                        .protocols("TLSv1.3", "TLSv1.2");
        this.authorities =
                authorities == null ? List.of() : new PemFile(authorities).certificates();
        if (authorities != null) {
            builder.trustManager(this.authorities).clientAuth(ClientAuth.REQUIRE);
        }
        try {
            context = builder.build();
        } catch (SSLException e) {
            throw new IllegalArgumentException(
                    "%s must have the server's certificate, followed by its issuers in order: %s"
                            .formatted(certificates, e.getCause() == null ? e : e.getCause()),
                    e);
        }
    }

    /** Returns whether clients must present a certificate. */
    public boolean isMutual() {
        return !authorities.isEmpty();
    }

    public TlsIdentity identity() {
        return identity;
    }

    /** Returns the issuers of client certificates. */
    public List<X509Certificate> authorities() {
        return authorities;
    }

    /**
     * Returns the handler for a new connection. It closes the connection if the handshake fails.
     */
    SslHandler newHandler(SocketChannel channel, String peer) {
        SslHandler handler = context.newHandler(channel.alloc());
        handler.setHandshakeTimeout(HANDSHAKE_SECONDS, TimeUnit.SECONDS);
        handler.handshakeFuture()
                .addListener(
                        handshake -> {
                            if (handshake.cause() instanceof SSLException failure) {
                                logFailure(peer, failure);
                            }
                        });
        return handler;
    }

    private void logFailure(String peer, SSLException failure) {
        long now = System.nanoTime();
        long next = nextLogNanos.get();
        if (now - next >= 0 && nextLogNanos.compareAndSet(next, now + LOG_INTERVAL_NANOS)) {
            // Netty's message for plain text may quote it, and it may contain a password.
            String reason =
                    failure instanceof NotSslRecordException
                            ? "the client does not use TLS"
                            : failure.getMessage();
            LOG.log(Level.WARNING, () -> "TLS handshake with " + peer + " failed: " + reason);
        }
    }
}
