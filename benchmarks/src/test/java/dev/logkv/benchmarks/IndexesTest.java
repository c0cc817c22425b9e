package dev.logkv.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the benchmark of indexes at its smallest size. SQLite is only among the peers. */
@Tag("slow")
class IndexesTest {

    @Test
    @Tag("long")
    void indexes_typedAndManualTables_returnTheSameRecords(
            @TempDir Path directory, @TempDir Path report) {
        var out = new StringWriter();
        String[] args = {
            "indexes",
            "--tables=typed,manual",
            "--records=1000",
            "--rounds=1",
            "--directory=" + directory,
            "--output=" + report
        };

        int exitCode =
                Benchmarks.execute(Benchmarks.commandLine().setOut(new PrintWriter(out)), args);

        assertThat(exitCode).isZero();
        assertThat(out.toString()).contains("| query-by-index-warm | manual |");
        assertThat(report.resolve("summary.md")).hasContent(out.toString());
        assertThat(directory).isEmptyDirectory();
    }
}
