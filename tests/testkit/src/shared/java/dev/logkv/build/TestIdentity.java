package dev.logkv.build;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** A key and its self-signed certificate for 127.0.0.1, which keytool makes once per JVM. */
public final class TestIdentity {
    private static final String PASSWORD = "temporary";
    private static final String ALIAS = "key";
    private static final Map<String, TestIdentity> MADE = new ConcurrentHashMap<>();

    /** By default, each access to a key in a key store derives a password 10,000 times. */
    private static final List<String> ITERATION_COUNTS =
            List.of(
                    "keystore.pkcs12.keyPbeIterationCount",
                    "keystore.pkcs12.certPbeIterationCount",
                    "keystore.pkcs12.macIterationCount");

    static { // for the key stores in which Netty and gRPC keep the keys
        ITERATION_COUNTS.forEach(name -> System.setProperty(name, "1"));
    }

    private final KeyStore keys;

    private TestIdentity(String name, String algorithm) {
        try {
            Path directory = Files.createTempDirectory("logkv-identity");
            Path file = directory.resolve("keys.p12");
            try {
                generate(file, name, algorithm);
                keys = KeyStore.getInstance(file.toFile(), PASSWORD.toCharArray());
            } finally {
                Files.deleteIfExists(file);
                Files.delete(directory);
            }
        } catch (IOException | GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns an identity with an EC key. */
    public static TestIdentity server() {
        return MADE.computeIfAbsent("server", name -> new TestIdentity(name, "EC"));
    }

    /** Returns another identity with an EC key. */
    public static TestIdentity client() {
        return MADE.computeIfAbsent("client", name -> new TestIdentity(name, "EC"));
    }

    public static TestIdentity rsa() {
        return MADE.computeIfAbsent("rsa", name -> new TestIdentity(name, "RSA"));
    }

    public static String pem(String label, byte[] der) {
        return "-----BEGIN %s-----\n%s\n-----END %s-----\n"
                .formatted(
                        label,
                        Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der),
                        label);
    }

    public X509Certificate certificate() throws GeneralSecurityException {
        return (X509Certificate) keys.getCertificate(ALIAS);
    }

    public PrivateKey privateKey() throws GeneralSecurityException {
        return (PrivateKey) keys.getKey(ALIAS, PASSWORD.toCharArray());
    }

    public String certificatePem() throws GeneralSecurityException {
        return pem("CERTIFICATE", certificate().getEncoded());
    }

    /** Returns the private key in PKCS #8. */
    public byte[] key() throws GeneralSecurityException {
        return privateKey().getEncoded();
    }

    /** Writes the certificate and the key into one new file. */
    public Path write(Path directory) throws IOException, GeneralSecurityException {
        return Files.writeString(
                Files.createTempFile(directory, "identity", ".pem"),
                certificatePem() + pem("PRIVATE KEY", key()));
    }

    /**
     * Returns the context of a client that trusts only this identity.
     *
     * @param own the client's identity, or null
     */
    public SSLContext trustedBy(TestIdentity own) throws GeneralSecurityException {
        var trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(keys);
        var identity = KeyManagerFactory.getInstance("SunX509");
        identity.init(own == null ? null : own.keys, PASSWORD.toCharArray());
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(identity.getKeyManagers(), trust.getTrustManagers(), null);
        return context;
    }

    private static void generate(Path file, String name, String algorithm) throws IOException {
        Process keytool =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "keytool")
                                        .toString(),
                                "-J-XX:TieredStopAtLevel=1",
                                "-J-XX:+UseSerialGC",
                                "-J-D" + ITERATION_COUNTS.get(0) + "=1",
                                "-J-D" + ITERATION_COUNTS.get(1) + "=1",
                                "-J-D" + ITERATION_COUNTS.get(2) + "=1",
                                "-genkeypair",
                                "-alias",
                                ALIAS,
                                "-keyalg",
                                algorithm,
                                "-keysize",
                                algorithm.equals("EC") ? "256" : "2048",
                                "-dname",
                                "CN=" + name,
                                "-ext",
                                "san=ip:127.0.0.1",
                                "-storepass",
                                PASSWORD,
                                "-keystore",
                                file.toString())
                        .redirectErrorStream(true)
                        .start();
        String output = new String(keytool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (keytool.onExit().join().exitValue() != 0) {
            throw new IOException("keytool has failed: " + output);
        }
    }
}
