package dev.logkv.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.cli.BitFlips;
import dev.logkv.cli.Cli;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the {@code flush} and {@code compact} commands. */
@Tag("slow")
@Tag("portable")
class FlushCompactTest {

    @TempDir Path store;

    @BeforeEach
    void fill() {
        for (String key : new String[] {"a", "b", "c"}) {
            Cli.run("put", store, key, "value of " + key);
        }
    }

    @Test
    void flush_movesTheLogToLevel0_andSaysSo() {
        Cli.Result result = Cli.run("flush", store);

        assertThat(result.exitCode()).as(result.err()).isZero();
        assertThat(result.err()).isEmpty();
        assertThat(result.out())
                .containsPattern("before +runs +tables +after +runs +tables")
                .containsPattern("(?m)^ +log +[0-9.,]+ (bytes|KiB) ")
                // after a second of rest the table goes to the bottom by itself
                .containsPattern("(?m)^ +(level 0|bottom) +- +[0-9.,]+ [a-zA-Z]+ +1 +1$")
                .containsPattern("(?m)^flushed in .*: .* of tables written$");
        assertThat(Cli.run("scan", store).out())
                .isEqualTo("a\tvalue of a\nb\tvalue of b\nc\tvalue of c\n");
        assertThat(Cli.run("stats", store).out()).contains("0 in the log, 3 in tables");
    }

    @Test
    void compact_mergesEverythingIntoTheBottom_andSaysSo() {
        Cli.run("flush", store);
        Cli.run("put", store, "b", "again");
        Cli.run("delete", store, "c");

        Cli.Result result = Cli.run("compact", store);

        assertThat(result.exitCode()).as(result.err()).isZero();
        assertThat(result.err()).isEmpty(); // no terminal, so no progress
        assertThat(result.out())
                .containsPattern("(?m)^ +bottom +.* [0-9.,]+ [a-zA-Z]+ +1 +1$")
                .containsPattern("(?m)^compacted in .*: .* of tables written$");
        assertThat(Cli.run("scan", store).out()).isEqualTo("a\tvalue of a\nb\tagain\n");
        assertThat(Cli.run("stats", store).out())
                .contains("0 in the log, 2 in tables")
                .containsPattern("(?m)^ +bottom +#+ .* 1 +1 +2 +0$")
                .doesNotContain("level 0");
    }

    @Test
    void compact_ofADamagedStore_exits3() throws IOException {
        Cli.run("flush", store);
        BitFlips.flip(DumpTest.newest(store, "*.table"), 70);
        Cli.run("put", store, "b", "again");

        Cli.Result result = Cli.run("compact", store);

        assertThat(result.exitCode()).as(result.err()).isEqualTo(3);
        assertThat(result.err()).contains(".table").doesNotContain("\tat ");
    }

    @Test
    void nothingToDo_isNoError() {
        Cli.run("compact", store);

        for (String command : new String[] {"flush", "compact"}) {
            Cli.Result result = Cli.run(command, store);
            assertThat(result.exitCode()).as(result.err()).isZero();
            assertThat(result.out()).contains(": there was nothing to write\n");
        }
    }

    @Test
    void compact_aRange_dropsItsDeletedEntries() {
        Cli.run("put", store, "--bucket", "other", "a", "1");
        Cli.run("put", store, "--bucket", "other", "b", "2");
        Cli.run("compact", store);
        Cli.run("delete", store, "--bucket", "other", "a");

        Cli.Result result = Cli.run("compact", store, "-b", "other", "--hex", "--prefix", "61");

        assertThat(result.exitCode()).as(result.err()).isZero();
        assertThat(result.out()).containsPattern("(?m)^compacted in .*: .* of tables written$");
        assertThat(Cli.run("scan", store, "-b", "other").out()).isEqualTo("b\t2\n");
        assertThat(Cli.run("stats", store).out())
                .containsPattern("(?m)^ *reclaimable +0 bytes$")
                .doesNotContain("level 0");
        assertThat(Cli.run("stats", store, "--json").out()).contains("\"reclaimableBytes\":0");
    }

    @Test
    void compact_missingBucket_exits4() {
        Cli.Result result = Cli.run("compact", store, "--bucket", "other");

        assertThat(result.exitCode()).isEqualTo(4);
        assertThat(result.err()).contains("there is no bucket 'other'");
    }

    @ParameterizedTest
    @CsvSource({
        "-q, either a directory or --server",
        "DIR --server 127.0.0.1:1, either a directory or --server",
        "DIR --db 1, --db applies only to --server",
        "DIR --tls, --tls applies only to --server",
        "DIR --from a --compression lz4, --compression cannot be combined",
        "--server 127.0.0.1:1 --wait 1s, --wait applies only to a directory",
        "--server 127.0.0.1:1 --db 1 --bucket b, --db cannot be combined"
    })
    void compact_contradictoryArguments_exits2(String arguments, String message) {
        Cli.Result result =
                Cli.run(
                        Stream.of(("compact " + arguments).split(" "))
                                .map(word -> word.equals("DIR") ? store : word)
                                .toArray());

        assertThat(result.exitCode()).isEqualTo(2);
        assertThat(result.err()).contains(message);
    }
}
