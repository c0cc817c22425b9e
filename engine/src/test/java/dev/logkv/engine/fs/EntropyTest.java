package dev.logkv.engine.fs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.build.ChildJvm;
import java.io.File;
import java.io.FileInputStream;
import java.io.FileNotFoundException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

final class EntropyTest {

    @Test
    @EnabledOnOs(OS.LINUX)
    void firstUse_withoutFreeDescriptor_failsAndLeavesTheProcessIntact(@TempDir Path temp)
            throws Exception {
        LogKV.open(temp.resolve("store")).close(); // opening it again needs no random id
        String classPath = engineJar(temp) + File.pathSeparator + location(Application.class);
        List<String> limit = List.of("sh", "-c", "ulimit -n 200 && exec \"$@\"", "sh");

        try (var child =
                ChildJvm.start(limit, classPath, Application.class, List.of(), temp.toString())) {
            assertThat(child.limited(child::lines))
                    .satisfiesExactly(
                            line -> assertThat(line).startsWith("cannot generate a random id"),
                            line -> assertThat(line).isEqualTo("SHA-256"));
        }
        assertThat(temp.resolve("checkpoint")).isNotEmptyDirectory();
    }

    /** Loading a class from a directory would itself need a descriptor. */
    private static Path engineJar(Path temp) throws Exception {
        Path classes = location(LogKV.class);
        if (!Files.isDirectory(classes)) {
            return classes;
        }
        Path jar = temp.resolve("engine.jar");
        String[] arguments = {"-c0f", jar.toString(), "-C", classes.toString(), "dev"};
        assertThat(
                        ToolProvider.findFirst("jar")
                                .orElseThrow()
                                .run(System.out, System.err, arguments))
                .isZero();
        return jar;
    }

    private static Path location(Class<?> type) throws Exception {
        return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
    }

    /** Asks for a checkpoint during a shortage of descriptors, and again after it. */
    static final class Application {
        public static void main(String[] arguments) throws Exception {
            Path checkpoint = Path.of(arguments[0], "checkpoint");
            try (LogKV db = LogKV.open(Path.of(arguments[0], "store"))) {
                List<InputStream> streams = new ArrayList<>();
                try {
                    while (true) {
                        streams.add(new FileInputStream("/dev/null"));
                    }
                } catch (FileNotFoundException _) {
                    // No descriptor is left.
                }
                try {
                    db.checkpoint(checkpoint);
                } catch (LogKVException.Io e) {
                    System.out.println(e.getMessage());
                }
                for (InputStream stream : streams) {
                    stream.close();
                }
                db.checkpoint(checkpoint);
                System.out.println(MessageDigest.getInstance("SHA-256").getAlgorithm());
            }
        }
    }
}
