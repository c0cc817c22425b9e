package dev.logkv.tests.readonly;

import static dev.logkv.build.Needs.Capability.POSIX_LOCKS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.LogKV;
import dev.logkv.build.ChildJvm;
import dev.logkv.build.Needs;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.DiskFileSystem;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the shared file lock that read-only stores hold, by probing it from another process as a
 * writer would.
 */
class ReadersLockTest {

    @TempDir private Path store;

    /** For each line of input, prints whether the store has readers. */
    static final class Probe {
        public static void main(String[] arguments) throws IOException {
            var input =
                    new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
            try (Directory directory = new DiskFileSystem().openDirectory(Path.of(arguments[0]))) {
                while (input.readLine() != null) {
                    boolean hasReaders;
                    try (Directory.Exclusion alone = directory.exclude()) {
                        hasReaders = alone == null;
                    }
                    System.out.println(hasReaders);
                }
            }
        }
    }

    private ChildJvm startProbe() throws IOException {
        LogKV.open(store).close();
        return ChildJvm.start(Probe.class, List.of(), store.toString());
    }

    private static boolean hasReaders(ChildJvm probe) throws IOException {
        probe.tell("");
        return Boolean.parseBoolean(probe.line());
    }

    @Test
    void openReadOnly_inTwoClassLoaders_locksUntilBothHaveClosed() throws Exception {
        URL[] engine = {LogKV.class.getProtectionDomain().getCodeSource().getLocation()};
        // Not closed: its engine threads may still load classes.
        ClassLoader loader = new URLClassLoader(engine, ClassLoader.getPlatformClassLoader());
        var open = loader.loadClass(LogKV.class.getName()).getMethod("openReadOnly", Path.class);
        try (ChildJvm probe = startProbe()) {
            LogKV first = LogKV.openReadOnly(store);
            try (AutoCloseable ignored = (AutoCloseable) open.invoke(null, store)) {
                first.close();
                LogKV.open(store).close();
                assertThat(hasReaders(probe)).isTrue();
            }
            assertThat(hasReaders(probe)).isFalse();
        }
        LogKV.open(store).close(); // closes the channel that was kept for the other class loader
    }

    @Test
    @Needs(POSIX_LOCKS)
    void refresh_afterLockWasLost_takesItAgain() throws IOException {
        try (ChildJvm probe = startProbe();
                LogKV reader = LogKV.openReadOnly(store)) {
            for (int i = 0; i < 3; i++) {
                assertThat(Files.readAllBytes(store.resolve("READERS"))).isEmpty();
                assertThat(hasReaders(probe)).isFalse();
                reader.refresh();
                assertThat(hasReaders(probe)).isTrue();
            }
        }
    }
}
