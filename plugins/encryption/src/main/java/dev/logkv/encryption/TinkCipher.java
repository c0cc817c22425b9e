package dev.logkv.encryption;

import com.google.crypto.tink.subtle.AesGcmHkdfStreaming;
import com.google.crypto.tink.subtle.Hkdf;
import com.google.crypto.tink.subtle.PrfHmacJce;
import dev.logkv.BackupCipher;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import javax.crypto.spec.SecretKeySpec;

/**
 * Encrypts objects with Tink's AES-GCM-HKDF streaming AEAD, which derives a new AES key for each
 * object. The object's name is the associated data. Format: docs/format/backup.md. Thread-safe.
 */
public final class TinkCipher implements BackupCipher {
    // On disk: never change.
    private static final byte[] MAGIC = utf8("LOGKVEN1");
    private static final int HEADER_BYTES = 16;
    private static final int KEY_BYTES = 32;
    private static final int SEGMENT_BYTES = 16 << 10;
    private static final int TAG_BYTES = 16;
    private static final String HMAC = "HMACSHA256";

    /**
     * The values derived from one user key: the object header (the magic number and the key's id),
     * the cipher for contents, and the MAC for object names.
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Key(byte[] header, AesGcmHkdfStreaming content, PrfHmacJce names) {}

    private final List<Key> keys;

    /**
     * Creates a cipher, for a program that does not keep its keys in a file.
     *
     * @param keys 32 random bytes each; the first encrypts, and all decrypt
     */
    public TinkCipher(List<byte[]> keys) {
        if (keys.isEmpty() || keys.stream().anyMatch(key -> key.length != KEY_BYTES)) {
            throw new IllegalArgumentException(
                    "there must be at least one key, and each must have 32 bytes");
        }
        this.keys = keys.stream().map(TinkCipher::expand).toList();
    }

    private static Key expand(byte[] key) {
        try {
            return new Key(
                    ByteBuffer.allocate(HEADER_BYTES)
                            .put(MAGIC)
                            .put(derive(key, "id"), 0, HEADER_BYTES - MAGIC.length)
                            .array(),
                    new AesGcmHkdfStreaming(
                            derive(key, "content"), HMAC, KEY_BYTES, SEGMENT_BYTES, 0),
                    new PrfHmacJce(HMAC, new SecretKeySpec(derive(key, "names"), HMAC)));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JVM lacks AES-GCM or HMAC-SHA256", e);
        }
    }

    private static byte[] derive(byte[] key, String purpose) throws GeneralSecurityException {
        return Hkdf.computeHkdf(HMAC, key, new byte[0], utf8("logkv backup " + purpose), KEY_BYTES);
    }

    @Override
    public byte[] encrypt(String name, byte[] plaintext) throws GeneralSecurityException {
        Key key = keys.getFirst();
        var stored =
                new ExactOutput(
                        Math.toIntExact(
                                HEADER_BYTES
                                        + key.content.expectedCiphertextSize(plaintext.length)));
        stored.writeBytes(key.header);
        try (OutputStream out = key.content.newEncryptingStream(stored, utf8(name))) {
            out.write(plaintext);
        } catch (IOException e) {
            throw new GeneralSecurityException(e);
        }
        return stored.bytes();
    }

    @Override
    public byte[] decrypt(String name, byte[] ciphertext) throws GeneralSecurityException {
        AesGcmHkdfStreaming content = keyOf(ciphertext).content;
        int bytes = ciphertext.length - HEADER_BYTES;
        byte[] plaintext =
                new byte
                        [Math.max(
                                0,
                                bytes
                                        - content.getHeaderLength()
                                        - Math.ceilDiv(bytes, SEGMENT_BYTES) * TAG_BYTES)];
        try (InputStream in =
                content.newDecryptingStream(
                        new ByteArrayInputStream(ciphertext, HEADER_BYTES, bytes), utf8(name))) {
            // Only reading to the end proves that the object is complete.
            if (in.readNBytes(plaintext, 0, plaintext.length) < plaintext.length
                    || in.read() >= 0) {
                throw new GeneralSecurityException("wrong length");
            }
        } catch (IOException e) {
            throw new GeneralSecurityException(e);
        }
        return plaintext;
    }

    private Key keyOf(byte[] ciphertext) throws GeneralSecurityException {
        if (ciphertext.length < HEADER_BYTES || Arrays.mismatch(ciphertext, MAGIC) < MAGIC.length) {
            throw new GeneralSecurityException("not an encrypted object");
        }
        for (Key key : keys) {
            if (Arrays.equals(ciphertext, 0, HEADER_BYTES, key.header, 0, HEADER_BYTES)) {
                return key;
            }
        }
        throw new KeyException(
                "it is encrypted with the key that has the id %s, but the given keys have %s"
                        .formatted(
                                id(ciphertext), keys.stream().map(key -> id(key.header)).toList()));
    }

    @Override
    public byte[] digest(byte[] plaintext) throws GeneralSecurityException {
        return keys.getFirst().names.compute(plaintext, KEY_BYTES);
    }

    private static String id(byte[] header) {
        return HexFormat.of().formatHex(header, MAGIC.length, HEADER_BYTES);
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    /** An output stream that returns its buffer without copying if the buffer is exactly full. */
    private static final class ExactOutput extends ByteArrayOutputStream {
        ExactOutput(int bytes) {
            super(bytes);
        }

        byte[] bytes() {
            return count == buf.length ? buf : toByteArray();
        }
    }
}
