package dev.logkv.lz4;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.Releases;
import dev.logkv.testkit.GoldenKind;
import dev.logkv.testkit.GoldenStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that this build reads the compressed stores that earlier releases wrote. */
@Tag("slow")
@Tag("core")
class Lz4GoldenStoreTest {

    @TempDir Path root;

    @Test
    void open_storeOfARelease_holdsEverythingForAllItsLife() throws IOException {
        List<Path> archives = Releases.tested(GoldenStore.archives(GoldenKind.LZ4));
        assertThat(archives).isNotEmpty();
        for (Path archive : archives) {
            Path directory = root.resolve(String.valueOf(archive.getFileName()));
            GoldenStore.unpack(GoldenKind.LZ4, archive, directory).checkLife();
        }
    }
}
