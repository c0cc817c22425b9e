package dev.logkv.benchmarks.record;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.benchmarks.suite.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests the published record. {@code -Dlogkv.manual.update=true} rewrites it from its results. */
class RecordReportTest {

    /** Begins the last section, which describes the jars of the measured build and is kept. */
    private static final String ENGINES = "## Engines";

    @Test
    void publishedReport_isThatOfThePublishedResults() throws IOException {
        var record =
                new RecordDirectory(
                        Path.of(System.getProperty("logkv.root"), "docs", "benchmarks"));
        var outcomes = new HashMap<Part, Outcome>();
        for (Part part : Parts.ALL) {
            record.outcome(part).ifPresent(outcome -> outcomes.put(part, outcome));
        }
        // A record has no results for the parts that were added after it.
        List<Part> parts = Parts.ALL.stream().filter(outcomes::containsKey).toList();
        String page =
                new RecordReport(record.setup().orElseThrow(), parts, outcomes, _ -> "").page();
        String published = Files.readString(record.report());
        String expected =
                page.substring(0, page.indexOf(ENGINES))
                        + published.substring(published.indexOf(ENGINES));
        if (Boolean.getBoolean("logkv.manual.update")) {
            record.writeReport(expected);
        }

        assertThat(Files.readString(record.report())).isEqualToNormalizingNewlines(expected);
    }

    @Test
    void excerpt_ofTheServersRates_keepsMeansGetAndSet_unlessThePartFailed() {
        Part part = Parts.named("server-rates");
        String kept = "| 1 | LogKV / Valkey | 16 |\n| 1 | GET | 5 |\n| 16 | SET | 6 |\n";
        String all = kept + "| 16 | SET_EX | 7 |\n";

        assertThat(Excerpt.of(part, outcome(0, all)))
                .startsWith(kept)
                .doesNotContain("SET_EX")
                .contains("(results/server-rates.json)");
        assertThat(Excerpt.of(part, outcome(1, all))).isEqualTo(all.strip());
    }

    @Test
    void page_partsFromAnotherRecord_showsOnceWhereTheirSetupDiffers() {
        var setup = new Setup("abc", false, "", Map.of("cores", "2"));
        var other = new Setup("def", false, "", Map.of("cores", "2"));

        assertThat(page(setup, outcome(setup, 0, ""))).doesNotContain("| setup of");
        assertThat(page(setup, outcome(other, 0, "")))
                .containsOnlyOnce("`def`")
                .contains("| setup of threads, quiet |  |\n|---|---|\n| build | `def` |\n\n");
    }

    private static String page(Setup setup, Outcome outcome) {
        Part threads = Parts.named("threads");
        Part quiet = Parts.named("quiet");
        Map<Part, Outcome> outcomes = Map.of(threads, outcome, quiet, outcome);
        return new RecordReport(setup, List.of(threads, quiet), outcomes, _ -> "").page();
    }

    private static Outcome outcome(int exit, String summary) {
        return outcome(null, exit, summary);
    }

    private static Outcome outcome(@Nullable Setup setup, int exit, String summary) {
        return new Outcome(
                List.of(), setup, Map.of(), "", 0, 0, exit, summary, Json.LINES.readTree("{}"));
    }
}
