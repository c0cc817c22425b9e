package dev.logkv.cluster.raft;

import dev.logkv.server.spi.NodeSettings.Credentials;
import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Verifies a peer as the JDK does, including its host name, against the most recently loaded CA
 * certificates. Thread-safe.
 */
final class RenewedTrust extends X509ExtendedTrustManager {
    private final Credentials source;

    RenewedTrust(Credentials source) {
        this.source = source;
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
            throws CertificateException {
        latest().checkClientTrusted(chain, type, engine);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
            throws CertificateException {
        latest().checkServerTrusted(chain, type, engine);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
            throws CertificateException {
        latest().checkClientTrusted(chain, type, socket);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
            throws CertificateException {
        latest().checkServerTrusted(chain, type, socket);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type)
            throws CertificateException {
        latest().checkClientTrusted(chain, type);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type)
            throws CertificateException {
        latest().checkServerTrusted(chain, type);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return source.latest().authorities().toArray(X509Certificate[]::new);
    }

    /**
     * Builds a trust manager from the latest CA certificates. It is not cached, since nodes connect
     * rarely.
     */
    private X509ExtendedTrustManager latest() throws CertificateException {
        try {
            KeyStore trusted = KeyStore.getInstance("JKS");
            trusted.load(null, null);
            for (X509Certificate issuer : getAcceptedIssuers()) {
                trusted.setCertificateEntry(Integer.toString(trusted.size()), issuer);
            }
            var factory = TrustManagerFactory.getInstance("PKIX");
            factory.init(trusted);
            return (X509ExtendedTrustManager) factory.getTrustManagers()[0];
        } catch (GeneralSecurityException | IOException e) {
            throw new CertificateException("cannot use the cluster's CA certificates", e);
        }
    }
}
