package dev.logkv.cli.shell;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.cli.Cli;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The shell with piped input. */
@Tag("text")
@Tag("slow")
@Tag("portable")
class ShellTest {

    @TempDir Path temp;
    private Path store;

    @BeforeEach
    void nameStore() {
        store = temp.resolve("store");
    }

    @Test
    void commands_runOnTheOneStore_withoutItsDirectory() {
        Cli.Result result =
                shell(
                        """
                        put btc 4411.99
                        put eth "1 2" --bucket b

                        get btc
                        scan -b b
                        buckets
                        delete btc
                        """);

        assertThat(result.exitCode()).as(result.err()).isZero();
        assertThat(result.out()).isEqualTo("4411.99\neth\t1 2\nb\n");
        assertThat(Cli.run("get", store, "eth", "-b", "b").out()).isEqualTo("1 2\n");
        assertThat(Cli.run("get", store, "btc").exitCode()).isEqualTo(1);
    }

    @Test
    void scriptOfAnEditorThatMarksUtf8_isRunFromItsFirstCommand() {
        Cli.Result result = shell("\ufeffput btc 4411.99\nget btc\n");

        assertThat(result.exitCode()).as(result.err()).isZero();
        assertThat(result.out()).isEqualTo("4411.99\n");
        assertThat(shell("").exitCode()).isZero();
    }

    @Test
    void upkeepAndRanges_workOnTheOneStore() {
        Cli.Result result =
                shell(
                        "put a/1 x\nput a/2 x\nput b y\nflush\ndelete --prefix a/\ncompact\nscan\nstats\n");

        assertThat(result.exitCode()).as(result.err()).isZero();
        assertThat(result.out())
                .contains("flushed in ", "compacted in ", "\nb\ty\n")
                .containsPattern("(?m)^ +bottom +#+ ")
                .containsPattern("(?m)^ +flushed to tables +.* 2 memtables$");
    }

    @Test
    void failure_isReported_theRestRuns_andTheFirstDecidesTheExitCode() {
        Cli.Result result = shell("scan -b none\nbogus\nput 'a\nput k v\nget k\n");

        assertThat(result.exitCode()).isEqualTo(4);
        assertThat(result.out()).isEqualTo("v\n");
        assertThat(result.err())
                .contains("there is no bucket 'none'")
                .contains("unknown command: bogus\nsee 'help'\n")
                .contains("the quote ' is not closed");
    }

    @Test
    void standardInput_belongsToTheShell() {
        Cli.Result result = shell("put k -\nimport - --key a\nscan\n");

        assertThat(result.exitCode()).isEqualTo(4);
        assertThat(result.err()).contains("standard input is read by the shell");
        assertThat(result.out()).isEmpty();
    }

    /** A value that somebody forgot to quote must not do that. */
    @Test
    void script_startsNoProgramsAndWritesNoFiles() {
        Path file = temp.resolve("file");

        Cli.Result result =
                shell(
                        "put k a > '%1$s'\nput k b | tee '%1$s'\nput k 'c > d'\nget k\n"
                                .formatted(file));

        assertThat(result.exitCode()).isEqualTo(2);
        assertThat(result.out()).isEqualTo("c > d\n");
        assertThat(result.err()).contains("put k a", "put k b");
        assertThat(file).doesNotExist();
    }

    @Test
    void plainCommands_doWhatTheOthersDo() {
        Cli.Result result =
                shell(
                        """
                        put a 1 -b new
                        put a 2 -b new
                        get a -b new
                        get a --bucket new
                        get none
                        delete a -b new
                        get a -b new
                        get a -b nowhere
                        put --ttl 1h k v
                        get 6b --hex
                        """);

        assertThat(result.out()).isEqualTo("2\n2\n76\n");
        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.err())
                .isEqualTo("logkv: there is no bucket 'nowhere'; the buckets are: new\n");
    }

    /** Programs count words with such lines. */
    @Test
    void signsForResults_areKeysInAScript_asFirstArguments() {
        Cli.Result result = shell("put > 17\nput | 3 -b new\nget >\nget | -b new\nscan > x\n");

        assertThat(result.out()).isEqualTo("17\n3\n");
        assertThat(result.err()).contains("quote '>' and '|'").hasLineCount(1);
        assertThat(result.exitCode()).isEqualTo(2);
    }

    @Test
    void exit_leaves() {
        assertThat(shell("exit\nput k v\n").exitCode()).isZero();
        assertThat(shell("quit\nput k v\n").exitCode()).isZero();
        assertThat(Cli.run("get", store, "k").exitCode()).isEqualTo(1);
    }

    @Test
    void help_mentionsNoDirectory_andNoCommandsThatMakeNoSenseHere() {
        String all = shell("help\n").out();
        assertThat(all)
                .contains("put", "buckets", "exit")
                .doesNotContain("demo", "shell  ", "Exit codes", "logkv");

        String one = shell("help scan\n").out();
        assertThat(one)
                .contains("Usage: scan")
                .contains("  scan --bucket trades --prefix xrp-eth/ --reverse --limit 10")
                .doesNotContain("DIR", "logkv");
        assertThat(shell("scan --help\n").out()).isEqualTo(one);
        assertThat(shell("help bogus\n").exitCode()).isEqualTo(2);
    }

    @Test
    void missingArgument_isAUsageError() {
        Cli.Result result = shell("get\n");

        assertThat(result.exitCode()).isEqualTo(2);
        assertThat(result.err()).contains("KEY").contains("see 'get --help'").doesNotContain("DIR");
    }

    private Cli.Result shell(String lines) {
        return Cli.runWithInput(lines.getBytes(StandardCharsets.UTF_8), "shell", store);
    }
}
