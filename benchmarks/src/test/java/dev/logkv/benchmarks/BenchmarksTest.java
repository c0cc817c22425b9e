package dev.logkv.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.benchmarks.record.RecordPlans;
import dev.logkv.benchmarks.shape.Shapes;
import dev.logkv.benchmarks.workload.Plan;
import dev.logkv.benchmarks.workload.ShapePlan;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** The benchmark command. The peers are not on this module's class path. */
@Tag("slow")
class BenchmarksTest {

    private final StringWriter output = new StringWriter();

    @Test
    @EnabledOnOs(OS.LINUX)
    void run_oneWorkload_printsASummaryAndWritesAReport(@TempDir Path directory) {
        Path report = directory.resolve("report");

        int exit =
                execute(
                        "quick",
                        "--engines",
                        "logkv",
                        "--workloads",
                        "fillseq",
                        "--entries",
                        "100",
                        "--directory",
                        directory.toString(),
                        "--output",
                        report.toString());

        assertThat(exit).as("%s", output).isZero();
        assertThat(output.toString()).contains("| operations per second | LogKV |", "| fillseq | ");
        assertThat(report.resolve("report.md")).content().contains("Entries: 100.");
        assertThat(report.resolve("results.json")).content().contains("\"operations\":100,");
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    @Tag("long")
    void compare_anotherBuild_runsOnThatBuildsClasses(@TempDir Path directory) throws IOException {
        Path build = directory.resolve("broken");
        Files.createDirectories(build.resolve("dev/logkv"));
        Files.writeString(build.resolve("dev/logkv/LogKV.class"), "not a class");

        int exit =
                execute(
                        "compare",
                        "--engines=logkv,logkv@" + build,
                        "--workloads=fillseq",
                        "--entries=100",
                        "--rounds=1",
                        "--directory=" + directory,
                        "--output=" + directory.resolve("report"));

        assertThat(exit).as("%s", output).isOne();
        assertThat(output.toString())
                .contains("| fillseq: CPU us / operation | ", "FAILED: logkv@", "ClassFormatError");
    }

    @Test
    void presets_nameKnownOptionsAndWorkloads() {
        for (Preset preset : Preset.SUBCOMMANDS) {
            assertThat(preset.command().getCommandSpec().optionsMap().keySet())
                    .containsAll(preset.defaults().keySet());
            assertThat(plan(preset).workloads()).isNotEmpty();
        }
    }

    @Test
    void options_overrideThePreset_andAFamilyStandsForItsWorkloads() {
        Plan plan =
                plan(
                        Preset.QUICK,
                        "--entries",
                        "400",
                        "--workloads",
                        "shapes",
                        "--steps",
                        "10,5000");

        assertThat(plan.entries()).isEqualTo(400);
        assertThat(plan.operations()).isEqualTo(125_000);
        assertThat(plan.workloads()).isEqualTo(Shapes.names());
        assertThat(plan.shapes()).isEqualTo(new ShapePlan(10, 5_000, 20));
    }

    @Test
    void recordParts_fullAndTrial_nameKnownOptionsAndWorkloads() {
        CommandLine root = Benchmarks.commandLine();
        for (List<String> arguments : RecordPlans.commandLines()) {
            CommandLine leaf =
                    root.parseArgs(arguments.toArray(String[]::new)).asCommandLineList().getLast();
            if (leaf.getCommand() instanceof SuiteCommand suite) {
                assertThat(suite.plan().workloads()).isNotEmpty();
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "--help, 0, benchmarks/slow-device.sh",
        "--engines none, 2, unknown engine none",
        "compare --engines logkv@none, 2, does not hold the engine's classes",
        "--workloads none, 2, unknown workload none",
        "quick --entries 0, 2, --entries is 0",
        "--steps 5, 2, --steps is 5",
        "--rounds 2 quick, 2, options must follow the subcommand",
        "--trades none.csv, 2, cannot read --trades",
        "--memory-multiple 0, 2, --memory-multiple is 0",
        "--engines logkv-zstd --workloads fillseq, 2, none of the selected engines",
        "record reports none, 2, unknown part none",
        "speed --only none, 2, unknown workload none",
        "speed --seconds 0, 2, --seconds is 0",
        "speed --checkout none, 2, none has no engine/target/launcher/logkv.jar",
        "server, 2, Missing required subcommand",
        "server rates --tests none, 2, unknown test none",
        "server mix --value-bytes 0, 2, --value-bytes is 0",
        "server leaderboard --operations 5 --members 0, 2, --keys is 0",
        "server latency --seconds 19, 2, --seconds is 19",
        "cluster latency --rate 0, 2, --rate is 0",
        "server synced --pipelines 0, 2, --pipelines is 0",
        "server bullmq --servers none, 2, unknown server none",
        "cluster rates --in-flight 9999 --connections 1, 2, --in-flight is 9",
        "cluster costs --shards 49, 2, --shards is 49",
        "cluster start --attempts 0, 2, --attempts is 0",
        "quiet --only none, 2, unknown table none",
        "application --stores none, 2, unknown store none",
        "server large --keys 0, 2, --keys is 0"
    })
    void arguments_thatRunNothing_giveAMessageAndAnExitCode(String line, int exit, String message) {
        assertThat(execute(line.split(" "))).isEqualTo(exit);
        assertThat(output.toString()).contains(message);
    }

    private int execute(String... args) {
        var writer = new PrintWriter(output, true);
        return Benchmarks.execute(Benchmarks.commandLine().setOut(writer).setErr(writer), args);
    }

    private static Plan plan(Preset preset, String... args) {
        CommandLine command = preset.command();
        command.parseArgs(args);
        return command.<SuiteCommand>getCommand().plan();
    }
}
