package dev.logkv.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.cli.Cli;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that commands recognize another database's directory and leave it unchanged. */
class OtherDatabaseTest {

    @TempDir Path directory;

    @ParameterizedTest
    @CsvSource({
        "RocksDB, CURRENT MANIFEST-000005 000004.log LOCK LOG IDENTITY",
        "LevelDB, 000005.ldb",
        "LMDB, data.mdb lock.mdb"
    })
    void itsDirectory_isNamed_andLeftUnchanged(String engine, String files) throws IOException {
        String[] names = files.split(" ", -1);
        for (String name : names) {
            Files.writeString(directory.resolve(name), "theirs");
        }

        assertThatThrownBy(() -> LogKV.open(directory))
                .isInstanceOf(LogKVException.Io.class)
                .hasMessageContaining(engine);
        for (Cli.Result result :
                List.of(
                        Cli.run("put", directory, "k", "v"),
                        Cli.run("incr", directory, "k"),
                        Cli.run("apply", directory),
                        Cli.run("get", directory, "k"),
                        Cli.run("compact", directory),
                        Cli.run("verify", directory))) {
            assertThat(result.exitCode()).isEqualTo(4);
            assertThat(result.err())
                    .contains(engine, "'logkv import'", "docs/guides/from-rocksdb.md");
        }
        assertThat(directory.toFile().list()).containsExactlyInAnyOrder(names);
        for (String name : names) {
            assertThat(directory.resolve(name)).hasContent("theirs");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "shards/0", "shards/1"})
    void backupRepository_isNamed_andGetsNoStore(String shard) {
        Path store = directory.resolve("store");
        Path backups = directory.resolve("backups");
        Cli.run("put", store, "k", "v");
        assertThat(Cli.run("backup", store, backups.resolve(shard)).exitCode()).isZero();
        String[] names = backups.toFile().list();

        for (Cli.Result result :
                List.of(
                        Cli.run("put", backups, "k", "v"),
                        Cli.run("verify", backups),
                        Cli.run("backup", backups, store))) {
            assertThat(result.exitCode()).isEqualTo(4);
            assertThat(result.err()).contains("it is a backup repository", "'logkv restore'");
        }
        assertThat(backups.toFile().list()).containsExactlyInAnyOrder(names);
    }

    @Test
    void storeAmongItsFiles_stillOpens_andUnrelatedFilesAreNoDatabase() throws IOException {
        for (String name : List.of("CURRENT", "MANIFEST.MF", "20260301.log", "access.mdb")) {
            Files.createFile(directory.resolve(name));
        }
        assertThat(Cli.run("put", directory, "k", "v")).isEqualTo(new Cli.Result(0, "", ""));
        Files.createFile(directory.resolve("MANIFEST-000005"));
        Files.createFile(directory.resolve("data.mdb"));

        assertThat(Cli.run("put", directory, "l", "w")).isEqualTo(new Cli.Result(0, "", ""));
        assertThat(Cli.run("scan", directory).out()).isEqualTo("k\tv\nl\tw\n");
    }
}
