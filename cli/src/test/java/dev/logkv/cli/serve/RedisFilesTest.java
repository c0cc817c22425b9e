package dev.logkv.cli.serve;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.cli.Cli;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the warning about a Redis's files. */
class RedisFilesTest {
    @TempDir Path volume;

    @ParameterizedTest
    @ValueSource(strings = {"dump.rdb", "6379.rdb", "appendonly.aof", "appendonlydir"})
    void warning_inTheDirectoryOrTheImagesVolume_namesTheFile(String name) throws IOException {
        assertThat(RedisFiles.warning(volume)).isEmpty();
        Path file = Files.createFile(volume.resolve(name));

        assertThat(RedisFiles.warning(volume).orElseThrow()).contains(file + ".", "logkv migrate");
        assertThat(RedisFiles.warning(volume.resolve("store")))
                .isEqualTo(RedisFiles.warning(volume));
        assertThat(RedisFiles.warning(volume.resolve("other"))).isEmpty();
    }

    @Test
    void warning_suggestsTheSnapshot_onlyIfNothingIsNewer() throws IOException {
        Path snapshot = Files.createFile(volume.resolve("dump.rdb"));
        assertThat(RedisFiles.warning(volume).orElseThrow()).contains("migrate " + snapshot);

        Files.createDirectory(volume.resolve("appendonlydir"));
        assertThat(RedisFiles.warning(volume).orElseThrow()).contains("start Redis on them");
    }

    @Test
    void check_warns_andSucceeds() throws IOException {
        Files.createFile(volume.resolve("dump.rdb"));

        Cli.Result result = Cli.run("serve", volume, "--check");

        assertThat(result.exitCode()).isZero();
        assertThat(result.err()).contains("found files of Redis");
    }
}
