package dev.logkv.tests.platform;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.logkv.LogKV;
import dev.logkv.ProgressListener;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests file ownership when root opens or repairs a store that belongs to a service user. All files
 * must belong to that user afterwards. Skipped unless run as root.
 */
class StoreOwnerTest {

    private static final int SERVICE = 65_534;

    @TempDir Path temp;

    private Path directory;

    @BeforeEach
    void createStoreOfTheService() throws IOException {
        assumeTrue(temp.getFileSystem().supportedFileAttributeViews().contains("unix"));
        assumeTrue(Files.getAttribute(temp, "unix:uid").equals(0), "runs as root");
        directory = Files.createDirectory(temp.resolve("store"));
        Files.setAttribute(directory, "unix:uid", SERVICE);
    }

    @Test
    void open_byRoot_leavesEverythingToTheService() throws IOException {
        fill();
        assertIsOfTheService();
    }

    @Test
    void repairInPlace_byRoot_makesAStoreOfTheService() throws IOException {
        fill();
        LogKV.repairInPlace(directory, ProgressListener.NONE);
        assertThat(temp.resolve("store.damaged")).isDirectory();
        assertIsOfTheService();
    }

    private void fill() {
        try (LogKV store = LogKV.open(directory)) {
            store.put(new byte[] {1}, new byte[5_000]);
            store.flush();
            store.put(new byte[] {2}, new byte[1]);
        }
    }

    private void assertIsOfTheService() throws IOException {
        try (Stream<Path> paths = Files.walk(directory)) {
            List<Path> all = paths.toList();
            assertThat(all).hasSizeGreaterThan(3);
            for (Path path : all) {
                assertThat(Files.getAttribute(path, "unix:uid")).as("%s", path).isEqualTo(SERVICE);
            }
        }
    }
}
