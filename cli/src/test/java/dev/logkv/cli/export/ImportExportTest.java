package dev.logkv.cli.export;

import static dev.logkv.build.Needs.Capability.POSIX_ATTRIBUTES;
import static dev.logkv.build.Needs.Capability.POSIX_PROCESSES;
import static dev.logkv.build.Needs.Capability.SYMBOLIC_LINKS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.build.Needs;
import dev.logkv.cli.Cli;
import dev.logkv.cli.rows.ElixirLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the {@code import} and {@code export} commands together, including round trips. */
@Tag("text")
class ImportExportTest {

    private static final String KEY = "symbol,timestamp_ms,trade_id";

    @TempDir Path temp;
    private Path store;
    private Path trades;

    @BeforeEach
    void nameFiles() throws Exception {
        store = temp.resolve("store");
        trades = Path.of(Cli.class.getResource("trades.csv").toURI());
    }

    @Test
    void csv_isStored_andFoundByItsKey() {
        Cli.Result result = importTrades();

        assertThat(result.exitCode()).as(result.err()).isZero();
        assertThat(result.out()).startsWith("6 records, ").endsWith("/s)\n");
        assertThat(result.err()).isEmpty();
        assertThat(Cli.run("get", store, "ada-btc/1600000000120/700002", "-b", "trades").out())
                .isEqualTo(
                        "{\"timestamp_ms\":\"1600000000120\",\"symbol\":\"ada-btc\","
                                + "\"trade_id\":\"700002\",\"side\":\"buy\",\"price\":\"0.00000951\","
                                + "\"amount\":\"1200.00000000\"}\n");
        assertThat(
                        Cli.run(
                                        "scan",
                                        store,
                                        "-b",
                                        "trades",
                                        "--prefix",
                                        "ada-btc",
                                        "--reverse",
                                        "--limit",
                                        "2")
                                .out()
                                .lines()
                                .map(line -> line.substring(0, line.indexOf('\t'))))
                .containsExactly("ada-btc/1600000004001/700005", "ada-btc/1600000000120/700002");
    }

    @Test
    void csv_exported_isTheFile_inTheOrderOfTheKeys() throws IOException {
        importTrades();

        Cli.Result result = Cli.run("export", store, "-b", "trades");

        assertThat(result.err()).isEqualTo("logkv: to import this, use --key " + KEY + "\n");
        assertThat(result.out().lines())
                .containsExactlyInAnyOrderElementsOf(Files.readAllLines(trades));
        assertThat(result.out().lines().skip(1).map(line -> line.split(",")[1]))
                .containsExactly("ada-btc", "ada-btc", "ada-btc", "xrp-eth", "xrp-eth", "xrp-eth");
    }

    @Test
    void export_toAMissingDirectory_saysSo() {
        importTrades();
        Path file = temp.resolve("missing/trades.csv");

        Cli.Result result = Cli.run("export", store, "-b", "trades", "-o", file);

        assertThat(result.exitCode()).isEqualTo(4);
        assertThat(result.err())
                .contains("there is no directory " + file.getParent() + "; create it first");
    }

    @Test
    @Needs(SYMBOLIC_LINKS)
    void export_toALink_writesWhatItLeadsTo() throws IOException {
        importTrades();
        Path file = Files.writeString(temp.resolve("kept.csv"), "old");
        Path link = Files.createSymbolicLink(temp.resolve("link.csv"), file);

        assertThat(Cli.run("export", store, "-b", "trades", "-o", link).exitCode()).isZero();

        assertThat(link).isSymbolicLink();
        assertThat(file).content().startsWith("timestamp_ms,symbol,");
        try (var files = Files.list(temp)) {
            assertThat(files.map(Path::getFileName).map(Path::toString))
                    .containsExactlyInAnyOrder("store", "kept.csv", "link.csv");
        }
    }

    @Test
    @Needs(POSIX_PROCESSES)
    void export_toAPipe_leavesThePipe() throws Exception {
        importTrades();
        Path pipe = temp.resolve("pipe.csv");
        assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor()).isZero();
        Process reader =
                new ProcessBuilder("head", "-n", "1", pipe.toString())
                        .redirectOutput(temp.resolve("first-line").toFile())
                        .start();

        Cli.run("export", store, "-b", "trades", "-o", pipe);

        assertThat(reader.waitFor()).isZero();
        assertThat(temp.resolve("first-line")).content().startsWith("timestamp_ms,symbol,");
        assertThat(Files.isRegularFile(pipe)).isFalse();
    }

    @Test
    void export_importedAgain_givesEqualContent() throws IOException {
        importTrades();
        Cli.run("put", store, "00", "ff", "--hex");
        Cli.run("put", store, "text", "more, \"text\"\n");
        String trade = Cli.run("scan", store, "-b", "trades").out();
        String other = Cli.run("scan", store).out();
        for (String format : new String[] {"csv", "jsonl"}) {
            Path tradeFile = temp.resolve("trades." + format);
            Path otherFile = temp.resolve("other." + format);
            Path copy = temp.resolve("copy-" + format);
            Cli.run("export", store, "-b", "trades", "--output", tradeFile);
            Cli.run("export", store, "-o", otherFile);

            String key = format.equals("csv") ? KEY : "";
            assertThat(
                            key.isEmpty()
                                    ? Cli.run("import", copy, tradeFile, "-b", "trades")
                                    : Cli.run(
                                            "import", copy, tradeFile, "-b", "trades", "--key",
                                            key))
                    .matches(result -> result.exitCode() == 0);
            assertThat(Cli.run("import", copy, otherFile).exitCode()).isZero();

            assertThat(Cli.run("scan", copy, "-b", "trades").out()).isEqualTo(trade);
            assertThat(Cli.run("scan", copy).out()).isEqualTo(other);
        }
    }

    @Test
    void export_ofARange_holdsNothingElse() {
        importTrades();

        // The bucket has keys before and after this prefix.
        Cli.Result result =
                Cli.run(
                        "export",
                        store,
                        "--bucket=trades",
                        "--prefix=ada-btc/16",
                        "--reverse",
                        "--format=jsonl");

        assertThat(result.out().lines().map(line -> line.split("\"", -1)[3]))
                .containsExactly("ada-btc/1600000004001/700005", "ada-btc/1600000000120/700002");
        assertThat(Cli.run("export", store, "--bucket=trades", "--limit=1", "--format=jsonl").out())
                .hasLineCount(1);
    }

    @Test
    void export_toAFileThatCannotBeWritten_leavesNothingBehind() {
        importTrades();

        Cli.Result result = Cli.run("export", store, "-o", temp.resolve("no/such/place.csv"));

        assertThat(result.exitCode()).isEqualTo(4);
        assertThat(result.err()).contains("place.csv").doesNotContain("\tat ");
        assertThat(temp.toFile().list()).containsExactly("store");
    }

    @Test
    void outputFile_whoseWriteFailsMidway_keepsItsContent_andLeavesNothingBehind()
            throws IOException {
        Path file = Files.writeString(temp.resolve("out.csv"), "old");
        AtomicFile.Content failing =
                out -> {
                    try (out) {
                        out.write('x');
                        throw new IOException("disk full");
                    }
                };

        assertThatThrownBy(() -> AtomicFile.write(file, failing)).hasMessage("disk full");

        assertThat(file).hasContent("old");
        assertThat(temp.toFile().list()).containsExactly("out.csv");
    }

    @Test
    void export_inPlaceOfAFile_leavesOnlyTheNewOne() throws IOException {
        importTrades();
        Path file = Files.writeString(temp.resolve("out.csv"), "old");

        assertThat(Cli.run("export", store, "-b", "trades", "-o", file).exitCode()).isZero();

        assertThat(Files.readAllLines(file)).hasSize(7);
        assertThat(temp).isDirectoryNotContaining("glob:**.unfinished*");
    }

    @Test
    @Needs(POSIX_ATTRIBUTES)
    void export_replacingAFile_keepsItsPermissions() throws IOException {
        importTrades();
        Path file = Files.writeString(temp.resolve("out.csv"), "old");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("r--r-----"));

        assertThat(Cli.run("export", store, "-b", "trades", "-o", file).exitCode()).isZero();

        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("r--r-----");
        assertThat(Files.readAllLines(file)).hasSize(7);
    }

    @Test
    void import_again_changesNothing() {
        importTrades();
        String before = Cli.run("scan", store, "-b", "trades").out();

        assertThat(importTrades().exitCode()).isZero();

        assertThat(Cli.run("scan", store, "-b", "trades").out()).isEqualTo(before);
    }

    @Test
    void keyBeyondTheLimit_isAMalformedLine() throws IOException {
        Path file = write("a,b\n1,x\n" + "k".repeat(65_536) + ",y\n3,z\n");

        Cli.Result result = Cli.run("import", store, file, "--key", "a", "--skip-bad");

        assertThat(result.exitCode()).isZero();
        assertThat(result.err()).contains("line 3: key is 65,536 bytes; the limit is 65,535");
        assertThat(Cli.run("scan", store).out().lines()).hasSize(2);
    }

    @Test
    void slipInTheArguments_createsNoStore() throws IOException {
        assertThat(Cli.run("import", store, trades, "--key", "nope").exitCode()).isEqualTo(2);
        assertThat(Cli.run("import", store, trades).exitCode()).isEqualTo(2);
        assertThat(Cli.run("import", store, trades, "--format", "xml").exitCode()).isEqualTo(2);
        assertThat(Cli.run("import", store, temp.resolve("none"), "--key", "a").exitCode())
                .isEqualTo(5);
        assertThat(Cli.run("import", store, temp, "--key", "a").exitCode()).isEqualTo(5);
        assertThat(Cli.run("import", store, write(""), "--key", "a").exitCode()).isEqualTo(5);
        assertThat(store).doesNotExist();
    }

    @Test
    void acknowledgements_countWhatIsStored_batchByBatch() throws IOException {
        var csv = new StringBuilder("id\n");
        IntStream.range(0, 2500).forEach(id -> csv.append(id).append('\n'));

        Cli.Result result =
                Cli.run("import", store, write(csv.toString()), "--key", "id", "--ack", "--sync");

        assertThat(result.out().lines().limit(3))
                .containsExactly("ack 1000", "ack 2000", "ack 2500");
        assertThat(Cli.run("scan", store).out().lines()).hasSize(2500);
    }

    @Test
    void elixirLog_isStored_theNewestEntryOfAKeyWins() throws IOException {
        byte[] log = new ElixirLog().entry("btc", "1").entry("eth", "2").entry("btc", "3").bytes();

        Cli.Result result = importLog(log);

        assertThat(result.exitCode()).isZero();
        assertThat(result.out()).startsWith("3 records, ");
        assertThat(Cli.run("scan", store).out()).isEqualTo("btc\t3\neth\t2\n");
    }

    @Test
    void elixirLog_withATornLastEntry_isStoredUpToIt() throws IOException {
        byte[] log = new ElixirLog().entry("a", "1").entry("b", "22").bytes();

        Cli.Result result = importLog(Arrays.copyOf(log, log.length - 1));

        assertThat(result.exitCode()).isZero();
        assertThat(result.err()).contains("skipped the incomplete last entry at offset 16");
        assertThat(Cli.run("scan", store).out()).isEqualTo("a\t1\n");
    }

    @Test
    void elixirLog_takesNoKey() throws IOException {
        Path file = Files.write(temp.resolve("log"), new byte[0]);

        Cli.Result result = Cli.run("import", store, file, "--format", "elixir-log", "--key", "a");

        assertThat(result.exitCode()).isEqualTo(2);
        assertThat(result.err()).contains("--key cannot be used");
    }

    private Cli.Result importTrades() {
        return Cli.run("import", store, trades, "--key", KEY, "--bucket", "trades");
    }

    private Cli.Result importLog(byte[] log) throws IOException {
        Path file = Files.write(temp.resolve("log"), log);
        return Cli.run("import", store, file, "--format", "elixir-log");
    }

    private Path write(String text) throws IOException {
        return Files.writeString(temp.resolve("file.csv"), text);
    }
}
