package dev.logkv.cli.shell;

import static dev.logkv.build.Needs.Capability.POSIX_PROCESSES;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.LogKV;
import dev.logkv.Options;
import dev.logkv.build.Needs;
import dev.logkv.cli.Cli;
import dev.logkv.cli.console.Streams;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jline.reader.Candidate;
import org.jline.reader.LineReader;
import org.jline.reader.LineReaderBuilder;
import org.jline.reader.Parser.ParseContext;
import org.jline.reader.impl.DefaultParser;
import org.jline.terminal.Terminal;
import org.jline.terminal.impl.DumbTerminal;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The interactive shell, on a dumb terminal. */
@Tag("slow")
@Tag("portable")
class ConversationTest {

    @TempDir Path temp;

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private final Streams streams = Streams.of(InputStream.nullInputStream(), out, err);
    private LogKV db;

    @BeforeEach
    void open() {
        db = LogKV.open(temp.resolve("store"), Options.builder().segmentBytes(1 << 20).build());
        db.bucket("trades");
        db.bucket("prices");
    }

    @AfterEach
    void close() {
        db.close();
    }

    @Test
    void typedLines_areRun_andKeptInTheHistory() throws IOException {
        Path history = temp.resolve("history");

        int exitCode = converse("put k 'a b'\nget k\nget 'open\nexit\nput k other\n", history);

        assertThat(exitCode).isZero();
        assertThat(out.toString(StandardCharsets.UTF_8))
                .contains("Ctrl-D leaves")
                .contains("a b\n");
        assertThat(db.get(new byte[] {'k'})).isEqualTo("a b".getBytes(StandardCharsets.UTF_8));
        assertThat(history).content().contains("put k 'a b'", "get k");
    }

    @Test
    void person_isToldHowManyKeysWereRemoved() throws IOException {
        converse("put a 1\nput b 2\ndelete --all\n", temp.resolve("history"));

        assertThat(err.toString(StandardCharsets.UTF_8)).isEqualTo("logkv: removed 2 keys\n");
    }

    /** A program sees it by the exit code. */
    @Test
    void person_isToldThatAKeyIsMissing_orAValueWasNotReplaced() throws IOException {
        converse(
                "get none\ncas k a --absent\ncas k b --absent\ncas k b --expect c\nget k -b no\n",
                temp.resolve("history"));

        assertThat(err.toString(StandardCharsets.UTF_8))
                .isEqualTo(
                        """
                        logkv: there is no key 'none'
                        logkv: nothing stored: the key 'k' exists
                        logkv: nothing stored: 'k' has a different value, or does not exist
                        logkv: there is no bucket 'no'; the buckets are: prices, trades
                        """);
    }

    @Test
    @Needs(POSIX_PROCESSES)
    void results_goIntoFilesAndPrograms() throws IOException {
        Path file = temp.resolve("all of it");
        Path sorted = temp.resolve("sorted");

        converse(
                """
                put a 1
                put b 2
                get a > '%1$s'
                scan --keys >> '%1$s'
                scan | sort -r | head -1 > '%2$s'
                scan --keys | tail -1 >> '%2$s'
                """
                        .formatted(file, sorted),
                temp.resolve("history"));

        assertThat(file).hasContent("1\na\nb\n");
        assertThat(sorted).hasContent("b\t2\nb\n");
        assertThat(err.toString(StandardCharsets.UTF_8)).isEmpty();
    }

    /** The names are such that nothing is written or found there. */
    @Test
    void tilde_isTheHomeDirectory_ofFilesAlone() throws IOException {
        converse(
                """
                put ~/key ~/value
                get ~/key
                import ~/no/such --key a
                export -o ~/no/such
                scan > ~/no/such
                """,
                temp.resolve("history"));

        String file = HomeDirectory.expand("~/no/such");
        assertThat(file).doesNotStartWith("~");
        assertThat(out.toString(StandardCharsets.UTF_8)).endsWith("~/value\n");
        assertThat(err.toString(StandardCharsets.UTF_8).lines())
                .hasSize(3)
                .allMatch(line -> line.contains(Path.of(file).toString()));
        assertThat(complete("import ~/")).allMatch(name -> name.startsWith("~/"));
    }

    @Test
    void resultsThatCannotGoThere_areAFailure_andTheNextCommandIsNot() throws IOException {
        converse(
                "put k v\nget k > '%s/no/file'\nget k | no-such-program\nget k\n".formatted(temp),
                temp.resolve("history"));

        assertThat(out.toString(StandardCharsets.UTF_8)).contains("v\n");
        assertThat(err.toString(StandardCharsets.UTF_8))
                .contains("there is no directory " + temp.resolve("no"))
                .contains("no-such-program");
    }

    @Test
    @Needs(POSIX_PROCESSES)
    void programThatLeavesEarly_isNoFailure() throws IOException {
        byte[] value = new byte[100_000];
        for (int i = 0; i < 100; i++) {
            db.put(new byte[] {(byte) i}, value);
        }

        converse("scan | true\n", temp.resolve("history"));

        assertThat(err.toString(StandardCharsets.UTF_8)).isEmpty();
    }

    @Test
    void endOfInput_leaves() throws IOException {
        assertThat(converse("get nothing\n", temp.resolve("history"))).isZero();
    }

    @Test
    void firstWord_isCompletedToCommands() {
        assertThat(complete(""))
                .contains(
                        "put", "get", "scan", "import", "flush", "compact", "buckets", "help",
                        "exit")
                .doesNotContain("demo", "shell");
        assertThat(complete("help ")).contains("put", "buckets");
    }

    @Test
    void dash_isCompletedToTheOptionsOfTheCommand() {
        assertThat(complete("scan --"))
                .contains("--bucket", "--prefix", "--reverse", "--limit", "--hex", "--help")
                .doesNotContain("--ttl");
        assertThat(complete("delete --"))
                .contains("--prefix", "--from", "--to", "--all")
                .doesNotContain("--limit", "--reverse");
        assertThat(complete("put k v -")).contains("--ttl").doesNotContain("--prefix");
    }

    @Test
    void valuesOfOptions_areCompleted_whereTheyAreKnown() {
        assertThat(complete("scan --bucket ")).containsExactlyInAnyOrder("trades", "prices");
        assertThat(complete("scan -b tr")).contains("trades");
        assertThat(complete("export --format ")).containsExactlyInAnyOrder("csv", "tsv", "jsonl");
        assertThat(complete("scan --limit ")).isEmpty();
    }

    @Test
    void files_areCompleted_whereACommandTakesOne() throws IOException {
        Files.createDirectories(temp.resolve("files/sub"));
        Files.writeString(temp.resolve("files/a.csv"), "");
        Files.writeString(temp.resolve("files/.hidden"), "");
        String typed = temp.toString().replace('\\', '/'); // a backslash would escape
        String begun = typed + "/files/";
        String[] files = {begun + "a.csv", begun + "sub/"};

        for (String command :
                List.of(
                        "import ",
                        "import --key a ",
                        "write ",
                        "export -o ",
                        "scan > ",
                        "get k >> ")) {
            assertThat(complete(command + begun)).as(command).containsExactlyInAnyOrder(files);
        }
        assertThat(complete("write " + begun + ".h")).contains(begun + ".hidden");
        assertThat(complete("write " + typed + "/none/")).isEmpty();
        assertThat(complete("put " + begun)).isEmpty();
        assertThat(complete("drop ")).containsExactlyInAnyOrder("trades", "prices");
    }

    @Test
    void anythingElse_isNotCompleted() {
        assertThat(complete("get ")).isEmpty();
        assertThat(complete("bogus --")).isEmpty();
    }

    private int converse(String typed, Path history) throws IOException {
        try (Terminal terminal = terminal(typed)) {
            return new Shell(temp, db, Cli.context(streams))
                    .converse(terminal, Optional.of(history));
        }
    }

    private List<String> complete(String line) {
        var commands = new ShellCommands(temp, db, streams, Cli.context(streams));
        var candidates = new ArrayList<Candidate>();
        LineReader reader;
        try (Terminal terminal = terminal("")) {
            reader = LineReaderBuilder.builder().terminal(terminal).build();
            new CommandCompleter(commands.model(), db::bucketNames)
                    .complete(
                            reader,
                            new DefaultParser().parse(line, line.length(), ParseContext.COMPLETE),
                            candidates);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
        return candidates.stream().map(Candidate::value).toList();
    }

    private static Terminal terminal(String typed) throws IOException {
        return new DumbTerminal(
                new ByteArrayInputStream(typed.getBytes(StandardCharsets.UTF_8)),
                OutputStream.nullOutputStream());
    }
}
