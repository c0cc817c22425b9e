package dev.logkv.jcache;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.tools.ToolProvider;

/** Compiles one release of an application's class, so that a test can restart with another. */
final class Release {

    private Release() {}

    /** Compiles a source file into a new subdirectory, and returns a loader of its classes. */
    static URLClassLoader compile(Path parent, String className, String source) throws IOException {
        Path directory = Files.createTempDirectory(parent, "release");
        Path file = Files.writeString(directory.resolve(className + ".java"), source);
        assertThat(
                        ToolProvider.getSystemJavaCompiler()
                                .run(null, null, null, "-proc:none", file.toString()))
                .isZero();
        return new URLClassLoader(
                new URL[] {directory.toUri().toURL()}, Release.class.getClassLoader());
    }
}
