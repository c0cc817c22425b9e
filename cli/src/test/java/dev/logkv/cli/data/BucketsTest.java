package dev.logkv.cli.data;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.cli.Cli;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands {@code buckets} and {@code drop}. */
@Tag("text")
class BucketsTest {

    @TempDir Path temp;
    private Path store;

    @BeforeEach
    void fill() {
        store = temp.resolve("store");
        Cli.run("put", store, "k", "v");
        Cli.run("put", store, "k", "v", "-b", "web");
        Cli.run("put", store, "l", "v", "-b", "web");
        Cli.run("put", store, "l", "v", "-b", "a\tb");
    }

    @Test
    void buckets_areListed_withTheirEntries() {
        String table =
                """
                  bucket     entries
                  (default)        1
                  a\\tb             1
                  web              2
                """;

        assertThat(Cli.run("buckets", store)).isEqualTo(new Cli.Result(0, table, ""));
        assertThat(Cli.run("buckets", store, "--exact").out()).isEqualTo(table);
        assertThat(Cli.run("buckets", store, "--names").out()).isEqualTo("a\tb\nweb\n");
        assertThat(Cli.run("stats", store).out()).containsPattern("buckets +a\\\\tb, web\n");
    }

    @Test
    void overwrittenEntries_areCountedOnce_orEstimatedOnRequest() throws IOException {
        String lines =
                IntStream.range(10_000, 20_000)
                        .mapToObj(Integer::toString)
                        .collect(Collectors.joining("\n", "id\n", "\n"));
        Cli.run("import", store, Files.writeString(temp.resolve("f"), lines), "--key", "id");
        Cli.run("flush", store);
        Cli.run("import", store, temp.resolve("f"), "--key", "id");

        assertThat(Cli.run("buckets", store, "--estimate").out())
                .containsPattern("lt\\) +about \\d\\d,");
        assertThat(Cli.run("buckets", store).out()).containsPattern("lt\\) +10,001\n");
        assertThat(Cli.run("delete", store, "--prefix", "1").err())
                .isEqualTo("logkv: removed 10,000 keys\n");
    }

    @Test
    void drop_removesTheBucket() {
        assertThat(Cli.run("drop", store, "web", "--sync")).isEqualTo(new Cli.Result(0, "", ""));

        assertThat(Cli.run("buckets", store, "--names").out()).isEqualTo("a\tb\n");
        Cli.Result again = Cli.run("drop", store, "web");
        assertThat(again.exitCode()).isEqualTo(4);
        assertThat(again.err()).contains("there is no bucket 'web'; the buckets are: ");
        assertThat(Cli.run("drop", store, "").exitCode()).isEqualTo(2);
    }
}
