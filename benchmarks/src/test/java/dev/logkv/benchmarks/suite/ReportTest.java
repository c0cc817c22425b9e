package dev.logkv.benchmarks.suite;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.benchmarks.engine.Engines;
import dev.logkv.benchmarks.workload.ApplicationShapes;
import dev.logkv.benchmarks.workload.Measured;
import dev.logkv.benchmarks.workload.ShapePlan;
import java.io.StringReader;
import java.util.List;
import java.util.Map;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.xml.sax.InputSource;

/** Tests the medians, ratios, tables, charts and JSON of a benchmark report. */
@Tag("slow")
@Tag("portable")
class ReportTest {

    private final Results results = new Results();

    @Test
    void shapes_cutRunShowsItsSteps_missingShapeShowsDashes() {
        addShape("logkv", "queue", 2.5, 5_000);
        addShape("logkv", "take-first", 3, 5_000);
        addShape("logkv-zstd", "queue", 400, 1_280);

        var table = new ShapeTable(results, new ShapePlan(10, 5_000, 20), Engines.all());

        assertThat(table.rows().subList(1, table.rows().size()))
                .containsExactly(
                        List.of(
                                "queue",
                                "2.00",
                                "2.50",
                                "1.25",
                                "2.00",
                                "400 (1,280)",
                                "200",
                                "160"),
                        List.of("take-first", "2.00", "3.00", "1.50", "-", "-", "-", "-"));
    }

    @Test
    void summary_threeRounds_hasMediansRangesAndRatios() {
        for (long rate : new long[] {400, 900, 600}) {
            add("logkv", "fillrandom", rate);
            add("logkv-zstd", "fillrandom", rate == 900 ? 100 : 200);
        }

        List<List<String>> rows = new Summary(Engines.all(), results).rates();

        assertThat(rows)
                .containsExactly(
                        List.of(
                                "operations per second",
                                "LogKV",
                                "LogKV Zstandard",
                                "LogKV / LogKV Zstandard"),
                        List.of(
                                "fillrandom",
                                "600 (400 to 900) \\*",
                                "200 (100 to 200) \\*",
                                "3.00"));
    }

    @Test
    void summary_lossAndMissingPeer_areBoldAndADash() {
        add("logkv", "readrandom", 123_456);
        add("logkv-zstd", "readrandom", 246_912);
        add("logkv", "readseq", 5);

        assertThat(new Summary(Engines.all(), results).rates())
                .endsWith(
                        List.of("readrandom", "123,000 \\*", "247,000", "**0.50**"),
                        List.of("readseq", "5.00", "-", "-"));
    }

    @Test
    void summary_metrics_areRelativeToTheFirstEngine() {
        results.add("logkv", Measured.figures("trades-compact", Map.of("files MB", 120.0)));
        results.add("logkv-zstd", Measured.figures("trades-compact", Map.of("files MB", 30.0)));

        var summary =
                new Summary(List.of(Engines.named("logkv-zstd"), Engines.named("logkv")), results);

        assertThat(summary.metrics())
                .containsExactly(
                        List.of("metric", "LogKV Zstandard", "LogKV", "LogKV Zstandard / LogKV"),
                        List.of("trades-compact: files MB", "30.0", "120", "0.25"));
    }

    private void addShape(String engine, String shape, double largeMicros, double largeSteps) {
        results.add(
                engine,
                Measured.figures(
                        shape,
                        Map.of(
                                ApplicationShapes.SMALL_MICROS,
                                2.0,
                                ApplicationShapes.SMALL_STEPS,
                                10.0,
                                ApplicationShapes.LARGE_MICROS,
                                largeMicros,
                                ApplicationShapes.LARGE_STEPS,
                                largeSteps,
                                ApplicationShapes.GROWTH,
                                largeMicros / 2)));
    }

    @Test
    void chart_lines_areWellFormedSvg() throws Exception {
        Chart chart = new Chart("a < b & c", "seconds", "operations");
        chart.line("LogKV", List.of(new double[] {0, 1}, new double[] {10, 2_500_000}));
        chart.line("nothing", List.of());

        var builder = DocumentBuilderFactory.newInstance().newDocumentBuilder();
        var document = builder.parse(new InputSource(new StringReader(chart.svg())));

        assertThat(document.getElementsByTagName("polyline").getLength()).isEqualTo(1);
        assertThat(document.getElementsByTagName("text").item(0).getTextContent())
                .isEqualTo("a < b & c");
        assertThat(chart.svg()).contains(">2.5M<").contains(">seconds<");
    }

    @Test
    void measured_asJsonAndBack_isTheSame() {
        Measured measured = measured("fillrandom", 123);

        Measured read =
                Json.LINES.readValue(Json.LINES.writeValueAsString(measured), Measured.class);

        assertThat(read).usingRecursiveComparison().isEqualTo(measured);
    }

    private void add(String engine, String workload, long rate) {
        results.add(engine, measured(workload, rate));
    }

    private static Measured measured(String workload, long rate) {
        return new Measured(
                workload,
                rate * 2,
                2,
                Map.of("p50", 1.5),
                Map.of("disk MB", 2.0),
                List.of((double) rate),
                0.1,
                List.of(new double[] {50, 1.5}));
    }
}
