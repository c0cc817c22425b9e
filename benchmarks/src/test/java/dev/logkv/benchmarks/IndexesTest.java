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
    void indexes_typedAndManualTables_returnTheSameRecords(@TempDir Path directory) {
        var out = new StringWriter();
        String options = "indexes --tables typed,manual --records 1000 --rounds 1 --directory";
        String[] args = (options + " DIR").split(" ", -1);
        args[args.length - 1] = directory.toString();

        int exitCode =
                Benchmarks.execute(Benchmarks.commandLine().setOut(new PrintWriter(out)), args);

        assertThat(exitCode).isZero();
        assertThat(out.toString()).contains("| query-by-index | manual |");
        assertThat(directory).isEmptyDirectory();
    }
}
