package dev.logkv.cli.serve;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.LogKV;
import dev.logkv.cli.Cli;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a server does not start empty beside the files of a Redis. */
class RedisFilesTest {
    @TempDir Path volume;

    @ParameterizedTest
    @ValueSource(strings = {"dump.rdb", "6379.rdb", "appendonly.aof", "appendonlydir"})
    void checkNone_inTheDirectoryOrTheImagesVolume_namesTheFile(String name) throws IOException {
        RedisFiles.checkNone(volume);
        Path file = Files.createFile(volume.resolve(name));

        for (Path directory : new Path[] {volume, volume.resolve("store")}) {
            assertThatThrownBy(() -> RedisFiles.checkNone(directory))
                    .hasMessageContainingAll(file + ".", "--as-redis-server --dir " + volume);
        }
        RedisFiles.checkNone(volume.resolve("other"));
    }

    @Test
    void check_failsUnlessTheStoreExists() throws IOException {
        Path store = volume.resolve("store");
        Files.createFile(volume.resolve("dump.rdb"));

        Cli.Result refused = Cli.run("serve", store, "--check");
        LogKV.open(store).close();

        assertThat(refused.exitCode()).isNotZero();
        assertThat(refused.err()).contains("found files of Redis");
        assertThat(Cli.run("serve", store, "--check").exitCode()).isZero();
    }
}
