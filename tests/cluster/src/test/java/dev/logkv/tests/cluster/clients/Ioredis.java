package dev.logkv.tests.cluster.clients;

import dev.logkv.tests.cluster.harness.Programs;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** The test's program for ioredis. */
public final class Ioredis {
    private Ioredis() {}

    /** Installs it and the library in a directory, and returns its path. */
    public static Path install(Path project) throws IOException {
        Programs.run(
                "npm",
                "install",
                "--prefix",
                project,
                "--ignore-scripts",
                "--no-audit",
                "ioredis@6.2.0");
        Path script = project.resolve("script.js");
        try (InputStream source = Ioredis.class.getResourceAsStream("ioredis.js")) {
            Files.copy(source, script);
        }
        return script;
    }
}
