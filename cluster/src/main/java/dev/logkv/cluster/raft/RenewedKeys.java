package dev.logkv.cluster.raft;

import dev.logkv.server.spi.NodeSettings.Credentials;
import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/**
 * Gives each handshake the node's latest key, since Ratis builds its TLS contexts only once.
 * Thread-safe.
 *
 * <p>A handshake asks for the key and the chain separately. The alias is the credentials' version
 * number, so key and chain match even if they are renewed between the two calls.
 */
final class RenewedKeys extends X509ExtendedKeyManager {
    private final Credentials source;
    private Credentials current;
    private Credentials previous;
    private long version;

    RenewedKeys(Credentials source) {
        this.source = source;
        current = source.latest();
        previous = current;
    }

    @Override
    public @Nullable String chooseEngineClientAlias(
            String[] types, Principal[] issuers, SSLEngine engine) {
        return choose(types);
    }

    @Override
    public @Nullable String chooseEngineServerAlias(
            String type, Principal[] issuers, SSLEngine engine) {
        return choose(type);
    }

    @Override
    public @Nullable String chooseClientAlias(String[] types, Principal[] issuers, Socket socket) {
        return choose(types);
    }

    @Override
    public @Nullable String chooseServerAlias(String type, Principal[] issuers, Socket socket) {
        return choose(type);
    }

    @Override
    public String[] getClientAliases(String type, Principal[] issuers) {
        return getServerAliases(type, issuers);
    }

    @Override
    public String[] getServerAliases(String type, Principal[] issuers) {
        return Stream.ofNullable(choose(type)).toArray(String[]::new);
    }

    @Override
    public X509Certificate[] getCertificateChain(String alias) {
        return named(alias).chain().toArray(X509Certificate[]::new);
    }

    @Override
    public PrivateKey getPrivateKey(String alias) {
        return named(alias).key();
    }

    private synchronized @Nullable String choose(String... types) {
        Credentials latest = source.latest();
        if (!latest.equals(current)) {
            previous = current;
            current = latest;
            version++;
        }
        String type = current.chain().getFirst().getPublicKey().getAlgorithm();
        return List.of(types).contains(type) ? Long.toString(version) : null;
    }

    private synchronized Credentials named(String alias) {
        return alias.equals(Long.toString(version)) ? current : previous;
    }
}
