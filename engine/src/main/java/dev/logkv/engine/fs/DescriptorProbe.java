package dev.logkv.engine.fs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/**
 * Finds out whether the process can open a file. Some static initializers of the JDK open one, such
 * as those of {@code Security} and {@code ManagementFactory}. If that fails, the class is unusable
 * for the whole application until it exits.
 *
 * <p>The probe reserves nothing, so another thread can still take the last descriptor after it.
 */
public final class DescriptorProbe {

    private DescriptorProbe() {}

    /** Returns whether a file descriptor is free. */
    public static boolean isAnyFree() {
        try {
            check();
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** Opens and closes the file that {@code Security} reads. */
    static void check() throws IOException {
        Path file = Path.of(System.getProperty("java.home", ""), "conf/security/java.security");
        try {
            Files.newInputStream(file).close();
        } catch (NoSuchFileException e) {
            // This runtime keeps its settings elsewhere.
        }
    }
}
