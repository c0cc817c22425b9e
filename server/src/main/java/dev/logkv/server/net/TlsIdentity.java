package dev.logkv.server.net;

import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.InvalidAlgorithmParameterException;
import java.security.KeyPairGenerator;
import java.security.NoSuchAlgorithmException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECKey;
import java.security.interfaces.RSAKey;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A private key and its certificate chain, for either side of a TLS connection. */
public record TlsIdentity(PrivateKey key, List<X509Certificate> chain) {
    private static final System.Logger LOG = System.getLogger(TlsIdentity.class.getName());

    /**
     * Reads and checks two PEM files, which may be the same.
     *
     * @throws IllegalArgumentException if a file's content is unusable
     * @throws UncheckedIOException if a file cannot be read
     */
    public static TlsIdentity read(Path certificates, Path key) {
        TlsIdentity identity = parse(certificates, key);
        warnUnlessValid(identity.chain().getFirst(), certificates);
        return identity;
    }

    /** Reads the files like {@link #read}, but does not check the validity period. */
    static TlsIdentity parse(Path certificates, Path key) {
        List<X509Certificate> chain = new PemFile(certificates).certificates();
        PublicKey publicKey = chain.getFirst().getPublicKey();
        checkSupported(publicKey, certificates);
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
        return new TlsIdentity(privateKey, pathOfFirst(chain));
    }

    /**
     * Returns the first certificate, followed by its issuers. OpenSSL accepts repeated, unrelated
     * and unordered ones in a file, but the JDK's key stores do not.
     */
    private static List<X509Certificate> pathOfFirst(List<X509Certificate> certificates) {
        var rest = new LinkedHashSet<>(certificates);
        var path = new ArrayList<X509Certificate>();
        for (X509Certificate next = rest.getFirst(); next != null; next = issuerOf(next, rest)) {
            path.add(next);
            rest.remove(next);
        }
        return List.copyOf(path);
    }

    private static @Nullable X509Certificate issuerOf(
            X509Certificate issued, Set<X509Certificate> candidates) {
        return candidates.stream()
                .filter(issuer ->
                        issuer.getSubjectX500Principal().equals(issued.getIssuerX500Principal()))
                .findFirst()
                .orElse(null);
    }

    /** Returns the certificate's subject, and omits the private key. */
    @Override
    public String toString() {
        return "TlsIdentity[" + chain.getFirst().getSubjectX500Principal() + "]";
    }

    /**
     * Throws if Java cannot sign with this type of key. Without this check, the error would wrongly
     * say that the key does not match the certificate.
     */
    private static void checkSupported(PublicKey key, Path file) {
        try {
            signatureFor(key);
        } catch (NoSuchAlgorithmException e) {
            throw unsupported(file, "the algorithm " + key.getAlgorithm(), e);
        }
        if (key instanceof ECKey onCurve) {
            try {
                KeyPairGenerator.getInstance("EC").initialize(onCurve.getParams());
            } catch (NoSuchAlgorithmException | InvalidAlgorithmParameterException e) {
                throw unsupported(file, "the curve " + onCurve.getParams(), e);
            }
        }
    }

    private static IllegalArgumentException unsupported(Path file, String what, Exception cause) {
        return new IllegalArgumentException(
                "the first certificate in %s has a key with %s, which Java does not support for TLS; use RSA, Ed25519, or the curve P-256, P-384 or P-521"
                        .formatted(file, what),
                cause);
    }

    private static Signature signatureFor(PublicKey key) throws NoSuchAlgorithmException {
        return Signature.getInstance(
                switch (key.getAlgorithm()) {
                    case "EC" -> "SHA256withECDSA";
                    case "RSA", "DSA" -> "SHA256with" + key.getAlgorithm();
                    default -> key.getAlgorithm();
                });
    }

    private static boolean isPair(PrivateKey privateKey, PublicKey publicKey) {
        if (privateKey instanceof RSAKey a && publicKey instanceof RSAKey b) {
            return a.getModulus().equals(b.getModulus());
        }
        try {
            Signature signature = signatureFor(publicKey);
            signature.initSign(privateKey);
            byte[] signed = signature.sign();
            signature.initVerify(publicKey);
            return signature.verify(signed);
        } catch (GeneralSecurityException _) {
            return false;
        }
    }

    /**
     * Logs a warning if the certificate is expired or not yet valid. It does not throw, so that the
     * server can restart for clients that accept the certificate anyway.
     */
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
