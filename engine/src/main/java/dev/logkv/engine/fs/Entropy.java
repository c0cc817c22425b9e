package dev.logkv.engine.fs;

import dev.logkv.LogKVException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The source of random ids. It is created at its first use, because that takes longer than opening
 * a small store. If that fails, the call throws {@link LogKVException.Io}, and the next call tries
 * again. Thread-safe.
 */
public final class Entropy {

    private static @Nullable SecureRandom source;

    private Entropy() {}

    /** Returns 64 random bits. */
    public static long nextLong() {
        return source().nextLong();
    }

    /** Returns a random UUID of version 4. */
    public static UUID uuid() {
        var _ = source(); // the JDK's own source needs the same file
        return UUID.randomUUID();
    }

    private static synchronized SecureRandom source() {
        if (source == null) {
            checkSecurityFileOpens();
            source = new SecureRandom();
        }
        return source;
    }

    /**
     * The static initializer of the JDK's {@code Security} reads this file. If no file descriptor
     * is free then, the whole process has no TLS and no digests until it exits.
     */
    private static void checkSecurityFileOpens() {
        Path file = Path.of(System.getProperty("java.home", ""), "conf/security/java.security");
        try {
            Files.newInputStream(file).close();
        } catch (NoSuchFileException e) {
            // This runtime keeps its settings elsewhere.
        } catch (IOException e) {
            throw new LogKVException.Io("cannot generate a random id: " + e.getMessage(), e);
        }
    }
}
