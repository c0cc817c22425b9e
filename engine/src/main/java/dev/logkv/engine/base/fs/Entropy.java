package dev.logkv.engine.base.fs;

import dev.logkv.LogKVException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The source of random ids. Its generator is created at first use, because creating it takes longer
 * than opening a small store. If no file descriptor is free then, the call throws {@link
 * LogKVException.Io}, and the next call tries again. Thread-safe.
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
        // Fail recoverably if no file descriptor is free: UUID's own generator needs one too.
        var ignored = source();
        return UUID.randomUUID();
    }

    private static synchronized SecureRandom source() {
        if (source == null) {
            // Check that the security configuration can be opened. If the JDK's Security class
            // fails to read it, that class stays unusable for the whole application.
            Path file = Path.of(System.getProperty("java.home", ""), "conf/security/java.security");
            try {
                if (Files.isReadable(file)) {
                    Files.newInputStream(file).close();
                }
            } catch (IOException e) {
                throw new LogKVException.Io("cannot generate a random id: " + e.getMessage(), e);
            }
            source = new SecureRandom();
        }
        return source;
    }
}
