package dev.logkv.cli.admin;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Compression;
import dev.logkv.LogKV;
import dev.logkv.Options;
import dev.logkv.cli.Cli;
import dev.logkv.cli.command.ExitCodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the {@code delete} command that {@code stats} prints clears a corrupt table. */
@Tag("slow")
@Tag("portable")
class CorruptTableTest {

    @TempDir Path store;
    @TempDir Path backups;

    @Test
    void delete_rangeThatStatsPrint_makesVerifyAndBackupSucceed() throws IOException {
        try (LogKV db = LogKV.open(store)) {
            for (int i = 1_000; i < 2_000; i++) {
                db.bucket("cache").put(("k" + i).getBytes(UTF_8), new byte[100]);
            }
            db.compact();
            db.bucket("cache").put("k1000".getBytes(UTF_8), new byte[1]);
        }
        String file = corruptTable();

        Cli.Result compacted = Cli.run("compact", store);
        assertThat(compacted.exitCode()).isEqualTo(ExitCodes.DAMAGE);
        assertThat(compacted.err()).contains(file);
        assertThat(Cli.run("backup", store, backups).exitCode()).isEqualTo(ExitCodes.DAMAGE);
        assertThat(Cli.run("stats", store, "--json").out())
                .contains(file, "\"bucket\":\"cache\",\"fromHex\":\"6b31");
        String command =
                Cli.run("stats", store)
                        .out()
                        .lines()
                        .filter(line -> line.contains("logkv delete"))
                        .findFirst()
                        .orElseThrow();
        Object[] arguments =
                Stream.of(command.strip().replace("'", "").split(" "))
                        .skip(1)
                        .map(word -> word.equals("DIR") ? store.toString() : word)
                        .toArray();

        assertThat(Cli.run(arguments).exitCode()).isZero();
        assertThat(Cli.run("compact", store).exitCode()).isZero();
        assertThat(Cli.run("verify", store).exitCode()).isZero();
        assertThat(Cli.run("backup", store, backups).exitCode()).isZero();
        assertThat(Cli.run("get", store, "k1999", "--bucket", "cache").exitCode()).isZero();
    }

    @Test
    void corruptBlock_stopsNeitherBucketsNorAnOverwrite() throws IOException {
        try (LogKV db =
                LogKV.open(store, Options.builder().compression(Compression.NONE).build())) {
            for (int i = 1_000; i < 2_000; i++) {
                db.put(("k" + i).getBytes(UTF_8), new byte[100]);
            }
            db.compact();
        }
        // Only the first key of a piece is stored whole.
        String[] key = new String[1];
        corruptTable(bytes -> {
            String text = new String(bytes, ISO_8859_1);
            int at = text.indexOf("k15");
            key[0] = text.substring(at, at + "k1500".length());
            return at;
        });

        assertThat(Cli.run("buckets", store).out()).contains("about");
        assertThat(Cli.run("buckets", store, "--exact").exitCode()).isEqualTo(ExitCodes.DAMAGE);
        assertThat(Cli.run("get", store, key[0]).exitCode()).isEqualTo(ExitCodes.DAMAGE);
        assertThat(Cli.run("put", store, key[0], "new").exitCode()).isZero();
    }

    private String corruptTable() throws IOException {
        return corruptTable(bytes -> bytes.length / 5);
    }

    private String corruptTable(ToIntFunction<byte[]> offset) throws IOException {
        try (var tables = Files.newDirectoryStream(store, "*.table")) {
            Path table = tables.iterator().next();
            byte[] bytes = Files.readAllBytes(table);
            bytes[offset.applyAsInt(bytes)] ^= 1;
            Files.write(table, bytes);
            return table.getFileName().toString();
        }
    }
}
