package dev.logkv.server.net;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A file of certificates and keys in the PEM format (RFC 7468). Text between the blocks is ignored.
 * Unusable content is an {@link IllegalArgumentException} that names the file.
 */
public final class PemFile {
    private static final Pattern BLOCK =
            Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----(.*?)-----END \\1-----", Pattern.DOTALL);

    /** The most bytes read from a file: several times the size of a system's CA bundle. */
    static final int FILE_BYTES_MAX = 4 << 20;

    private static final int DER_SEQUENCE = 0x30;
    private static final int DER_OCTET_STRING = 0x04;
    private static final byte[] DER_ZERO = {0x02, 1, 0};

    private record Block(String label, String body) {}

    private final Path path;
    private final List<Block> blocks;

    public PemFile(Path path) {
        this.path = path;
        try (InputStream in = Files.newInputStream(path)) {
            // Strip zero bytes, so that ASCII saved as UTF-16 or UTF-32 is accepted too.
            String text =
                    new String(in.readNBytes(FILE_BYTES_MAX), StandardCharsets.ISO_8859_1)
                            .replace("\0", "");
            blocks =
                    BLOCK.matcher(text)
                            .results()
                            .map(block -> new Block(block.group(1), block.group(2)))
                            .toList();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + path, e);
        }
    }

    /** Returns the certificates, at least one, in the order of the file. */
    public List<X509Certificate> certificates() {
        var certificates = new ArrayList<X509Certificate>();
        for (Block block : blocks) {
            if (block.label().equals("CERTIFICATE")) {
                try {
                    certificates.add(
                            (X509Certificate)
                                    CertificateFactory.getInstance("X.509")
                                            .generateCertificate(
                                                    new ByteArrayInputStream(decode(block))));
                } catch (CertificateException e) {
                    throw bad(
                            "has a malformed certificate, or one that Java does not support: "
                                    + e.getMessage());
                }
            }
        }
        if (certificates.isEmpty()) {
            throw missing("certificate", "openssl x509 -inform DER -in FILE");
        }
        return certificates;
    }

    /**
     * Returns the first private key, which may be in PKCS #8, PKCS #1 or SEC 1, or null if it is
     * not valid for the given public key's algorithm.
     */
    @Nullable PrivateKey privateKey(PublicKey expected) {
        Block block =
                blocks.stream()
                        .filter(candidate -> candidate.label().endsWith("PRIVATE KEY"))
                        .findFirst()
                        .orElseThrow(
                                () -> missing("private key", "openssl pkey -inform DER -in FILE"));
        if (block.label().startsWith("ENCRYPTED") || block.body().contains("ENCRYPTED")) {
            throw bad("has an encrypted key; decrypt it with 'openssl pkey -in FILE -out NEW'");
        }
        byte[] pkcs8 =
                switch (block.label()) {
                    case "PRIVATE KEY" -> decode(block);
                    case "RSA PRIVATE KEY", "EC PRIVATE KEY" -> toPkcs8(decode(block), expected);
                    default ->
                            throw bad(
                                    "has a key of the unsupported type "
                                            + block.label()
                                            + "; use PKCS #8, PKCS #1 or SEC 1");
                };
        try {
            return KeyFactory.getInstance(expected.getAlgorithm())
                    .generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
        } catch (GeneralSecurityException _) {
            return null;
        }
    }

    /**
     * Wraps a bare key into a PrivateKeyInfo (RFC 5208). Its algorithm identifier is the first
     * element of the public key's encoding.
     */
    private static byte[] toPkcs8(byte[] key, PublicKey expected) {
        ByteBuffer encoded = ByteBuffer.wrap(expected.getEncoded());
        readHeader(encoded);
        int from = encoded.position();
        int length = readHeader(encoded);
        byte[] algorithm = Arrays.copyOfRange(encoded.array(), from, encoded.position() + length);
        return element(DER_SEQUENCE, DER_ZERO, algorithm, element(DER_OCTET_STRING, key));
    }

    /** Skips the tag of a DER element, and reads the length of its content. */
    private static int readHeader(ByteBuffer der) {
        der.get();
        int first = der.get();
        if (first >= 0) {
            return first;
        }
        int length = 0;
        for (int i = 0; i < (first & 0x7f); i++) {
            length = (length << 8) | (der.get() & 0xff);
        }
        return length;
    }

    private static byte[] element(int tag, byte[]... content) {
        int length = Arrays.stream(content).mapToInt(part -> part.length).sum();
        var der = new ByteArrayOutputStream();
        der.write(tag);
        if (length >= 0x80) {
            int lengthBytes = Integer.BYTES - Integer.numberOfLeadingZeros(length) / 8;
            der.write(0x80 | lengthBytes);
            for (int i = lengthBytes - 1; i > 0; i--) {
                der.write(length >>> (8 * i));
            }
        }
        der.write(length);
        Arrays.stream(content).forEach(der::writeBytes);
        return der.toByteArray();
    }

    private byte[] decode(Block block) {
        try {
            return Base64.getDecoder().decode(block.body().replaceAll("\\s", ""));
        } catch (IllegalArgumentException _) {
            throw bad("has a " + block.label() + " block that is not valid Base64");
        }
    }

    private IllegalArgumentException missing(String what, String conversion) {
        return bad(
                blocks.isEmpty()
                        ? "has no complete PEM block, so no %s; if it is DER, convert it with '%s -out NEW'"
                                .formatted(what, conversion)
                        : "has no %s; it begins with %s"
                                .formatted(what, blocks.getFirst().label()));
    }

    private IllegalArgumentException bad(String problem) {
        return new IllegalArgumentException(path + " " + problem);
    }
}
