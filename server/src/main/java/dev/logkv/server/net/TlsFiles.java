package dev.logkv.server.net;

import dev.logkv.server.spi.NodeSettings.Credentials;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The PEM files of a port, and their last usable content. Thread-safe.
 *
 * <p>A renewal writes several files, rarely atomically, and a file that is truncated between two
 * PEM blocks looks complete. So a change is loaded only when two polls in a row have seen the same
 * bytes. Modification times are not used: a copy may preserve them.
 */
public final class TlsFiles {
    private static final System.Logger LOG = System.getLogger(TlsFiles.class.getName());

    private final Path certificates;
    private final Path key;
    private final @Nullable Path authorities;

    /**
     * Whether all files are regular files. Otherwise they are never reloaded, because a pipe can be
     * read only once.
     */
    private final boolean areRegular;

    private volatile Credentials current;
    private volatile @Nullable String failure;
    private long loadedChecksum = -1;
    private long polledChecksum = -1;

    /**
     * Reads and checks the files.
     *
     * @param authorities the issuers of the peers' certificates; null if they need none
     * @throws IllegalArgumentException if a file's content is unusable
     * @throws UncheckedIOException if a file cannot be read
     */
    public TlsFiles(Path certificates, Path key, @Nullable Path authorities) {
        this.certificates = certificates;
        this.key = key;
        this.authorities = authorities;
        areRegular = paths().stream().allMatch(Files::isRegularFile);
        current = withAuthorities(TlsIdentity.read(certificates, key));
    }

    public Credentials current() {
        return current;
    }

    /**
     * Returns the current credentials, with a supplier that returns the latest credentials after a
     * reload.
     */
    public Credentials renewable() {
        Credentials now = current;
        return new Credentials(now.key(), now.chain(), now.authorities(), this::current);
    }

    /** Returns the file paths, keyed by the names of Redis's settings. */
    public Map<String, String> settings() {
        return Map.of(
                "tls-cert-file",
                certificates.toString(),
                "tls-key-file",
                key.toString(),
                "tls-ca-cert-file",
                Objects.toString(authorities, ""));
    }

    /** Returns why the files' present content is not in use, or null. */
    @Nullable String failure() {
        return failure;
    }

    /**
     * Reloads the files' content if it has changed and is usable. It blocks on the disk.
     *
     * @param check refuses a new certificate with an {@link IllegalArgumentException}
     */
    synchronized void poll(Instant now, Consumer<Credentials> check) {
        if (!areRegular) {
            return;
        }
        try {
            long previous = polledChecksum;
            polledChecksum = checksum();
            if (polledChecksum != previous) {
                return;
            }
            if (polledChecksum != loadedChecksum) {
                replace(withAuthorities(TlsIdentity.parse(certificates, key)), now, check);
                loadedChecksum = polledChecksum;
            }
            failure = null;
        } catch (IllegalArgumentException | UncheckedIOException e) {
            failure = e.getMessage();
        }
    }

    private void replace(Credentials next, Instant now, Consumer<Credentials> check) {
        if (next.equals(current)) {
            return;
        }
        var validity = Validity.of(next.chain().getFirst());
        if (!validity.includes(now) && Validity.of(current.chain().getFirst()).includes(now)) {
            throw new IllegalArgumentException(
                    "the certificate in %s is valid only from %s to %s"
                            .formatted(certificates, validity.start(), validity.end()));
        }
        check.accept(next);
        current = next;
        LOG.log(
                Level.INFO,
                () ->
                        "reloaded the TLS files; the certificate in %s is valid until %s"
                                .formatted(certificates, validity.end()));
    }

    private Credentials withAuthorities(TlsIdentity identity) {
        return new Credentials(
                identity.key(),
                identity.chain(),
                authorities == null
                        ? List.of()
                        : List.copyOf(new PemFile(authorities).certificates()),
                null);
    }

    private long checksum() {
        var checksum = new CRC32C();
        for (Path path : paths()) {
            try (InputStream in = Files.newInputStream(path)) {
                checksum.update(in.readNBytes(PemFile.FILE_BYTES_MAX));
            } catch (IOException e) {
                throw new UncheckedIOException("cannot read " + path, e);
            }
        }
        return checksum.getValue();
    }

    private List<Path> paths() {
        return authorities == null
                ? List.of(certificates, key)
                : List.of(certificates, key, authorities);
    }
}
