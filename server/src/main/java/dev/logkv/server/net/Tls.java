package dev.logkv.server.net;

import io.netty.channel.socket.SocketChannel;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAKey;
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
    private final boolean isMutual;
    private final AtomicLong nextLogNanos = new AtomicLong(System.nanoTime());

    /**
     * Reads and checks the PEM files.
     *
     * @param authorities the issuers of client certificates; null if clients need none
     * @throws IllegalArgumentException if a file's content is unusable
     * @throws UncheckedIOException if a file cannot be read
     */
    public Tls(Path certificates, Path key, @Nullable Path authorities) {
        List<X509Certificate> chain = new PemFile(certificates).certificates();
        PublicKey publicKey = chain.getFirst().getPublicKey();
        PrivateKey privateKey = new PemFile(key).privateKey(publicKey);
        if (privateKey == null || !isPair(privateKey, publicKey)) {
            throw new IllegalArgumentException(
                    "the key in %s does not belong to the first certificate in %s, which is for %s and has an %s key"
                            .formatted(
                                    key,
                                    certificates,
                                    chain.getFirst().getSubjectX500Principal(),
                                    publicKey.getAlgorithm()));
        }
        warnUnlessValid(chain.getFirst(), certificates);
        SslContextBuilder builder =
                SslContextBuilder.forServer(privateKey, chain)
                        .sslProvider(SslProvider.JDK)
                        .protocols("TLSv1.3", "TLSv1.2");
        isMutual = authorities != null;
        if (authorities != null) {
            builder.trustManager(new PemFile(authorities).certificates())
                    .clientAuth(ClientAuth.REQUIRE);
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
        return isMutual;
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

    private static boolean isPair(PrivateKey privateKey, PublicKey publicKey) {
        if (privateKey instanceof RSAKey a && publicKey instanceof RSAKey b) {
            return a.getModulus().equals(b.getModulus());
        }
        try {
            String algorithm = publicKey.getAlgorithm();
            Signature signature =
                    Signature.getInstance(algorithm.equals("EC") ? "SHA256withECDSA" : algorithm);
            signature.initSign(privateKey);
            byte[] signed = signature.sign();
            signature.initVerify(publicKey);
            return signature.verify(signed);
        } catch (GeneralSecurityException _) {
            return false;
        }
    }

    /** Only warns, so that a restart does not shut out the clients that accept the certificate. */
    private static void warnUnlessValid(X509Certificate certificate, Path file) {
        try {
            certificate.checkValidity();
        } catch (CertificateException _) {
            LOG.log(
                    Level.WARNING,
                    () ->
                            "the certificate in %s is valid only from %s to %s; clients will refuse it"
                                    .formatted(
                                            file,
                                            certificate.getNotBefore().toInstant(),
                                            certificate.getNotAfter().toInstant()));
        }
    }
}
