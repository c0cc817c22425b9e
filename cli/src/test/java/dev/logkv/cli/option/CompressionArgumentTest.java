package dev.logkv.cli.option;

import static dev.logkv.build.Utf8.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Compression;
import dev.logkv.LogKV;
import dev.logkv.Stats;
import dev.logkv.cli.Cli;
import dev.logkv.cli.command.ExitCodes;
import dev.logkv.server.LogKVServer;
import dev.logkv.server.ServerOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that {@code --compression} takes effect, and that later writers keep the choice. */
@Tag("slow")
@Tag("portable")
class CompressionArgumentTest {

    private static final String TEXT = "the same words again and again, ".repeat(8);

    @TempDir Path temp;

    private Path store;

    @BeforeEach
    void name() {
        store = temp.resolve("store");
    }

    @ParameterizedTest
    @ValueSource(strings = {"--quiet", "--bulk"})
    void import_ofASmallFile_compressesIt_andStatsShowTheRatio(String mode) throws IOException {
        importRows(500, "--compression=LZ4", mode);

        Stats.TreeStats tree = tree();
        assertThat(tree.uncompressedBytes())
                .isBetween(500L * TEXT.length(), 1_000L * TEXT.length());
        assertThat(tree.compressionRatio())
                .isGreaterThan(3)
                .isEqualTo((double) tree.uncompressedBytes() / tree.bytes());
        assertThat(run("stats", store)).containsPattern("compression +lz4, ratio \\d+\\.\\d\\d: ");
        assertThat(run("stats", store, "--json"))
                .contains(
                        "\"compression\":\"lz4\"",
                        "\"compressionRatio\":" + tree.compressionRatio());
    }

    @Test
    void choice_besideALargerUncompressedTable_isKeptByLaterCommands() throws IOException {
        importRows(500, "--compression=none");
        assertThat(tree().compressionRatio()).isBetween(0.8, 1.0);
        importRows(5, "--compression=lz4");

        importRows(500);
        run("flush", store);

        assertThat(LogKV.compressionOf(store)).isEqualTo(Compression.LZ4);
        assertThat(tree().compressionRatio()).isGreaterThan(1.3);
    }

    @Test
    void none_besideALargerCompressedTable_isKeptByLaterCommands() throws IOException {
        importRows(500, "--compression=lz4");
        importRows(1, "--compression=none");

        assertThat(LogKV.compressionOf(store)).isEqualTo(Compression.NONE);
    }

    @ParameterizedTest
    @ValueSource(strings = {"lz4", "zstd"})
    void compact_withAnotherCompression_convertsTablesAndLargeValues(String name)
            throws IOException {
        importRows(500);
        run("put", store, "large", TEXT.repeat(100));
        run("compact", store, "--compression=none");
        String content = run("export", store);
        long plainBytes = tree().bytes();

        run("compact", store, "--compression=" + name);
        run("compact", store);
        assertThat(run("stats", store)).containsPattern("compression +" + name + ", ratio");
        assertThat(run("verify", store)).contains("intact");
        assertThat(tree().bytes() + tree().valueBytes()).isLessThan(plainBytes / 3);
        assertThat(tree().valueSegments()).isEmpty();
        assertThat(run("export", store)).isEqualTo(content);

        run("compact", store, "--compression=none");
        assertThat(tree().compressionRatio()).isBetween(0.8, 1.0);
        assertThat(LogKV.compressionOf(store)).isEqualTo(Compression.NONE);
        assertThat(run("export", store)).isEqualTo(content);
    }

    @Test
    void embeddedServer_withoutAChoice_keepsTheStoresCompression() throws IOException {
        importRows(5, "--compression=zstd");

        try (var server = LogKVServer.start(store, ServerOptions.builder().port(0).build())) {
            server.execute("SET", "k", TEXT);
            server.store().compact();
        }

        assertThat(LogKV.compressionOf(store)).isEqualTo(Compression.ZSTD);
    }

    @Test
    void compressionOf_withoutAnIntactTable_isLz4_andCreatesNothing() throws IOException {
        assertThat(LogKV.compressionOf(store)).isEqualTo(Compression.LZ4);
        assertThat(store).doesNotExist();

        run("put", store, "k", "v");
        Files.write(store.resolve("000000000099.table"), new byte[10]);
        assertThat(LogKV.compressionOf(store)).isEqualTo(Compression.LZ4);
    }

    @Test
    void unknownName_isAUsageError_thatListsTheNames() {
        Cli.Result result = Cli.run("compact", store, "--compression", "gzip");

        assertThat(result.exitCode()).isEqualTo(ExitCodes.USAGE);
        assertThat(result.err()).contains("'gzip' is not one of none, lz4, zstd");
    }

    @Test
    void shell_whoseStoreIsOpen_hidesAndRefusesTheOption() {
        Cli.Result result =
                Cli.runWithInput(bytes("help import\ncompact --compression lz4\n"), "shell", store);

        assertThat(result.out()).contains("--bulk").doesNotContain("--compression");
        assertThat(result.err()).contains("run the command outside the shell");
    }

    private void importRows(int count, String... options) throws IOException {
        var rows = new StringBuilder("id;text\n");
        for (int id = 0; id < count; id++) {
            rows.append(id).append(';').append(TEXT).append('\n');
        }
        Path file = Files.writeString(temp.resolve("rows.csv"), rows);
        var arguments =
                new ArrayList<Object>(List.of("import", store, file, "--key=id", "--separator=;"));
        arguments.addAll(List.of(options));
        run(arguments.toArray());
    }

    private Stats.TreeStats tree() {
        try (LogKV db = LogKV.openReadOnly(store)) {
            return db.stats().tree();
        }
    }

    private static String run(Object... arguments) {
        Cli.Result result = Cli.run(arguments);
        assertThat(result.exitCode()).as(result.err()).isZero();
        return result.out();
    }
}
