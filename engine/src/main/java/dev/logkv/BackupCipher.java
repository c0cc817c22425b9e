package dev.logkv;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyException;
import java.util.ServiceLoader;

/**
 * Authenticated encryption for the objects of a {@linkplain Backup#encrypted backup repository}.
 * Thread-safe.
 */
public interface BackupCipher {

    /**
     * Reads a key file. Each line is a key of 64 hexadecimal digits, as from {@code openssl rand
     * -hex 32}, a comment that starts with {@code #}, or empty. The first key encrypts, and all
     * decrypt.
     *
     * @throws IllegalArgumentException if the file is malformed, or {@code logkv-encryption} is not
     *     on the class path
     * @throws UncheckedIOException if the file cannot be read
     */
    static BackupCipher ofKeyFile(Path file) {
        BackupCipherProvider provider =
                ServiceLoader.load(BackupCipherProvider.class, BackupCipher.class.getClassLoader())
                        .findFirst()
                        .orElseThrow(() ->
                                new IllegalArgumentException(
                                        "encrypted backups need dev.logkv:logkv-encryption and its dependencies on the class path"));
        try {
            return provider.read(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Encrypts an object with the current key, so that it can be decrypted only under this name.
     */
    byte[] encrypt(String name, byte[] plaintext) throws GeneralSecurityException;

    /**
     * Authenticates and decrypts an object.
     *
     * @throws KeyException if it needs a key that this cipher lacks
     * @throws GeneralSecurityException if it was altered, or had another name
     */
    byte[] decrypt(String name, byte[] ciphertext) throws GeneralSecurityException;

    /**
     * Returns a deterministic MAC of at least 16 bytes under the current key. It becomes part of an
     * object's name.
     */
    byte[] digest(byte[] plaintext) throws GeneralSecurityException;
}
