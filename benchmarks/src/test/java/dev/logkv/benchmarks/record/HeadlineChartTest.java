package dev.logkv.benchmarks.record;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.benchmarks.suite.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** Tests the README's chart. {@code -Dlogkv.manual.update=true} redraws it. */
class HeadlineChartTest {

    @Test
    void svg_roundsOfTwoStores_showsMediansRangesAndShortRuns() {
        String results =
                """
                {"engines": {
                  "logkv": {"readrandom": [{"operations": 3100, "seconds": 1},
                    {"operations": 3100, "seconds": 10}, {"operations": 3100, "seconds": 2}]},
                  "lmdb": {"readrandom": [{"operations": 1234, "seconds": 1}]}}}
                """;

        assertThat(new HeadlineChart(Json.LINES.readTree(results)).svg())
                .containsSubsequence(
                        "gets",
                        "LogKV",
                        "width=\"155\"",
                        "M31 ",
                        "H310",
                        ">1,550<",
                        "LMDB",
                        ">1,230 *<")
                .doesNotContain("RocksDB");
    }

    @Test
    void publishedChart_isThatOfThePublishedResults() throws IOException {
        Path record = Path.of(System.getProperty("logkv.root"), "docs", "benchmarks");
        Outcome outcome =
                new RecordDirectory(record).outcome(Parts.named(HeadlineChart.PART)).orElseThrow();
        String svg = new HeadlineChart(outcome.results()).svg();
        if (Boolean.getBoolean("logkv.manual.update")) {
            Files.writeString(record.resolve(HeadlineChart.FILE), svg);
        }

        assertThat(Files.readString(record.resolve(HeadlineChart.FILE)))
                .isEqualToNormalizingNewlines(svg);
    }
}
