package dev.logkv.benchmarks.record;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.benchmarks.suite.ReportFiles;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The plan, the stored outcomes and the report of a record whose parts are simulated. */
@Tag("slow")
@Tag("portable")
class RecorderTest {

    private static final Setup SETUP = new Setup("0123abcd", false, "", Map.of("JVM", "Test VM"));

    private final StringWriter console = new StringWriter();
    private final List<String> launched = new ArrayList<>();
    private final Map<Requirement, String> available = new EnumMap<>(Requirement.class);

    private CpuTicks cpu = new CpuTicks(0, 0);
    private String disturbed = "";

    @TempDir Path path;

    RecorderTest() {
        EnumSet.allOf(Requirement.class).forEach(need -> available.put(need, ""));
    }

    @Test
    void parts_estimates_addUpToAtMostTwoHours() {
        assertThat(Parts.ALL.stream().mapToInt(Part::seconds).sum()).isLessThanOrEqualTo(120 * 60);
    }

    @Test
    void arguments_trialAndTrades_replaceOptionsAndGoToOnePart() {
        assertThat(Parts.named("server-bullmq").arguments(true, "t.csv"))
                .containsExactly(
                        "server", "bullmq", "--jobs", "100", "--rounds", "1", "--warm-up", "20");
        assertThat(Parts.named("compressible").arguments(false, "t.csv"))
                .endsWith("--trades", "t.csv");
    }

    @Test
    void run_allPartsSucceed_writesOneReportWithTheSetupOnce() throws Exception {
        available.put(Requirement.REDIS, "Redis 7");

        assertThat(record(List.of(), "")).isTrue();

        assertThat(launched).hasSameSizeAs(Parts.ALL);
        assertThat(report())
                .containsOnlyOnce("0123abcd")
                .containsOnlyOnce("Test VM")
                .containsOnlyOnce("| redis-server | Redis 7 |")
                .containsSubsequence(
                        "## Headline results",
                        "    benchmarks/run.sh headline",
                        "tables of headline",
                        "tables of cluster-failover",
                        "| LogKV Zstandard | logkv-zstd |")
                .doesNotContain("Incomplete", "excerpt");
        assertThat(console.toString()).contains("| part | started | estimate | duration |");
        assertThat(path.resolve("results/shapes.json")).content().contains("\"logkv-zstd\":{}");
        assertThat(path.resolve("chart.svg")).hasContent("<svg/>");
        assertThat(path.resolve(HeadlineChart.FILE)).exists();
    }

    @Test
    void run_failedAndSkippedParts_areReportedAndRunNextTime() throws Exception {
        available.remove(Requirement.ETCD);

        assertThat(record(List.of(), "classic")).isFalse();

        assertThat(launched)
                .contains("cluster-failover")
                .doesNotContain("cluster-start", "cluster-rates");
        assertThat(console.toString()).containsSubsequence("SKIPPED: needs etcd", "== headline");
        assertThat(report())
                .contains(
                        "classic (FAILED with exit code 1), quiet (skipped, needs etcd), cluster-start (skipped, needs etcd), cluster-rates (skipped, needs etcd)");

        available.put(Requirement.ETCD, "");
        assertThat(record(List.of(), "")).isTrue();
        assertThat(launched).containsExactly("classic", "quiet", "cluster-start", "cluster-rates");
        assertThat(report()).contains("tables of headline").doesNotContain("Incomplete");
    }

    @Test
    void run_disturbedPart_isMarkedAndRunsNextTime() throws Exception {
        disturbed = "classic";
        assertThat(record(List.of(), "")).isTrue();
        assertThat(report())
                .containsOnlyOnce("The host disturbed")
                .containsSubsequence("## Classic", "was 12 % of the CPU time", "tables of classic");

        assertThat(console.toString()).contains("disturbed by the host");

        assertThat(record(List.of(), "classic")).isFalse();
        assertThat(report()).contains("tables of classic").doesNotContain("FAILED");

        disturbed = "";
        record(List.of(), "");
        assertThat(launched).containsExactly("classic");
        assertThat(report()).doesNotContain("The host disturbed");
    }

    @Test
    void cpuTicks_lineOfLinux_omitsTheGuestTimes() {
        assertThat(CpuTicks.parse("cpu  500 1 300 2000 50 2 10 87 400 9"))
                .isEqualTo(new CpuTicks(2950, 87));
    }

    @Test
    void run_namedPart_isRepeatedAlone() throws Exception {
        record(List.of(Parts.named("shapes")), "");
        record(List.of(Parts.named("shapes")), "");

        assertThat(launched).containsExactly("shapes");
        assertThat(report()).containsOnlyOnce("tables of shapes").contains("java (not run yet)");
    }

    @Test
    void open_anotherSetup_isRefused() throws IOException {
        var directory = new RecordDirectory(path);
        directory.open(SETUP);

        assertThatThrownBy(() -> directory.open(new Setup("0123abcd", true, "", SETUP.machine())))
                .hasMessageContaining("use a new directory");
        assertThat(directory.setup()).hasValue(SETUP);
    }

    @ParameterizedTest
    @CsvSource({
        "engine/src/A.java, true",
        "pom.xml, true",
        "out-2/setup.json, true",
        "out/setup.json, false",
        "README.md, false",
        "docs/a.svg, false"
    })
    void affectsBuild_file_isTrueExceptForDocumentsAndTheRecord(String file, boolean expected) {
        assertThat(Checkout.affectsBuild(file, Path.of("./out"))).isEqualTo(expected);
    }

    private boolean record(List<Part> named, String failing) throws Exception {
        launched.clear();
        var directory = new RecordDirectory(path);
        directory.open(SETUP);
        return new Recorder(directory, SETUP, available, () -> cpu, new PrintWriter(console))
                .run(
                        named,
                        (part, _, output) -> {
                            launched.add(part.name());
                            int stolen = part.name().equals(disturbed) ? 120 : 10;
                            cpu = new CpuTicks(cpu.total() + 1000, cpu.stolen() + stolen);
                            if (part.name().equals(failing)) {
                                return 1;
                            }
                            Files.writeString(
                                    output.resolve(ReportFiles.SUMMARY),
                                    "tables of " + part.name());
                            Files.writeString(
                                    output.resolve(ReportFiles.RESULTS),
                                    "{\"engines\":{\"logkv-zstd\":{}}}");
                            Files.writeString(output.resolve("chart.svg"), "<svg/>");
                            return 0;
                        });
    }

    private String report() throws IOException {
        return Files.readString(path.resolve(ReportFiles.REPORT));
    }
}
