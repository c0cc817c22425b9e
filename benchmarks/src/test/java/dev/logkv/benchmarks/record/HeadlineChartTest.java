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
    void svg_roundsOfTwoStores_showsMediansAndRanges() {
        String results =
                """
                {"engines": {
                  "logkv": {"files-get": [{"operations": 5000000, "seconds": 1},
                    {"operations": 5000000, "seconds": 5}, {"operations": 5000000, "seconds": 2.5}]},
                  "lmdb": {"files-get": [{"operations": 1234000, "seconds": 1}],
                    "files-space": [{"figures": {"files / raw": 0.4}}]}}}
                """;

        assertThat(new HeadlineChart(Json.LINES.readTree(results)).svg())
                .containsSubsequence("gets", "LogKV", "width=\"50\"", "M25 ", "H125", ">2.00<")
                .containsSubsequence("LMDB", ">1.23<", "on disk", "LMDB", ">2.50<")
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
