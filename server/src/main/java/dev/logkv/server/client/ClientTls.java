package dev.logkv.server.client;

import dev.logkv.server.net.PemFile;
import dev.logkv.server.net.TlsIdentity;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/** The client side of TLS. It verifies the server's certificate and host name. Thread-safe. */
public final class ClientTls {
    private final SSLContext context;

    /**
     * Creates the TLS context for client connections.
     *
     * @param identity presented if the server asks for a certificate
     * @param authorities the trusted issuers of the server's certificate
     */
    public ClientTls(@Nullable TlsIdentity identity, List<X509Certificate> authorities) {
        try {
            KeyStore own = emptyStore();
            if (identity != null) {
                own.setKeyEntry(
                        "own",
                        identity.key(),
                        new char[0],
                        identity.chain().toArray(X509Certificate[]::new));
            }
            KeyStore trusted = emptyStore();
            for (X509Certificate authority : authorities) {
                trusted.setCertificateEntry("authority " + trusted.size(), authority);
            }
            var keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
            keys.init(own, new char[0]);
            context = SSLContext.getInstance("TLS");
            context.init(
                    keys.getKeyManagers(), new X509TrustManager[] {trustManager(trusted)}, null);
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalArgumentException(
                    "the certificates are unusable: " + e.getMessage(), e);
        }
    }

    /**
     * Reads PEM files.
     *
     * @param certificates the client's certificate chain. If this or {@code key} is null, the
     *     client presents no certificate
     * @param authorities the trusted CA certificates, or null to use the JDK's trust store
     * @throws IllegalArgumentException if a file's content is unusable
     */
    public static ClientTls read(
            @Nullable Path certificates, @Nullable Path key, @Nullable Path authorities) {
        return new ClientTls(
                certificates == null || key == null ? null : TlsIdentity.read(certificates, key),
                authorities == null
                        ? publicAuthorities()
                        : new PemFile(authorities).certificates());
    }

    /** Returns the issuers that the JDK trusts. */
    public static List<X509Certificate> publicAuthorities() {
        try {
            return List.of(trustManager(null).getAcceptedIssuers());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(
                    "cannot read the JDK's trust store: " + e.getMessage(), e);
        }
    }

    /** Performs the handshake on a connected socket. */
    public Socket secure(Socket plain, Endpoint server) throws IOException {
        var socket =
                (SSLSocket)
                        context.getSocketFactory()
                                .createSocket(plain, server.host(), server.port(), true);
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        socket.setSSLParameters(parameters);
        socket.startHandshake();
        return socket;
    }

    private static KeyStore emptyStore() throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, null);
        return store;
    }

    private static X509TrustManager trustManager(@Nullable KeyStore trusted)
            throws GeneralSecurityException {
        var factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(trusted);
        return (X509TrustManager) factory.getTrustManagers()[0];
    }
}
