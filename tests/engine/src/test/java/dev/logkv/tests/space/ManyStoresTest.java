package dev.logkv.tests.space;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.LogKV;
import dev.logkv.Options;
import dev.logkv.Range;
import dev.logkv.Resources;
import dev.logkv.build.ChildJvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that many stores in one JVM share background threads and a memory budget, and that each
 * uses little memory and disk space.
 */
@Tag("slow")
class ManyStoresTest {

    private static final int STORES = 100;

    /** Allows for additional JIT-compiled code, but not for a 1 MB buffer per store. */
    private static final long MEMORY_BYTES_MAX = STORES * (400L << 10);

    private static final long DISK_BYTES_MAX = STORES * (400L << 10);

    @TempDir Path root;

    @Test
    @Tag("long")
    void open_manyStores_shareEightThreadsAndTakeLittle() throws IOException {
        List<String> options = List.of("-Xmx128m");
        try (ChildJvm program =
                ChildJvm.start(
                        ManyStoresProgram.class,
                        options,
                        root.toString(),
                        Integer.toString(STORES),
                        "8")) {
            List<String> lines = Objects.requireNonNull(program.limited(program::lines));

            assertThat(program.exitCode()).isZero();
            assertThat(Long.parseLong(lines.get(0))).isBetween(1L, 8L);
            assertThat(Long.parseLong(lines.get(1))).isLessThan(MEMORY_BYTES_MAX);
        }
        assertThat(bytesBelow(root)).isLessThan(DISK_BYTES_MAX);
    }

    private static long bytesBelow(Path directory) throws IOException {
        long bytes = 0;
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                bytes += Files.size(file);
            }
        }
        return bytes;
    }

    @Test
    @Tag("long")
    void own_memoryBudget_isForAllStoresTogether() {
        long budget = 8 << 20;
        Options options = Options.builder().resources(Resources.own(budget)).build();
        List<LogKV> stores = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            stores.add(LogKV.inMemory(options));
        }
        SplittableRandom random = new SplittableRandom(1);
        long most = 0;
        for (int i = 0; i < 60_000; i++) {
            byte[] key = new byte[8];
            random.nextBytes(key);
            stores.forEach(store -> store.put(key, key));
            if (i % 500 == 0) {
                most = Math.max(most, stores.stream().mapToLong(s -> s.stats().indexBytes()).sum());
            }
        }

        assertThat(most).isBetween(budget / 4, budget);
        assertThat(stores).allMatch(store -> store.estimateCount(Range.all()) > 50_000);
        stores.forEach(LogKV::close);
    }
}
