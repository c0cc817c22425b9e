package dev.logkv.benchmarks.suite;

import java.io.IOException;
import java.nio.file.Files;
import java.util.Locale;
import java.util.Map;

/** Writes the {@link ReportFiles} and the charts of a run of the suite. */
record Report(Request request, Results results, double seconds) {

    void write() throws IOException {
        Files.createDirectories(request.output());
        Map<String, Object> json =
                Map.of(
                        "plan",
                        request.plan(),
                        "rounds",
                        request.rounds(),
                        "failures",
                        results.failures(),
                        "engines",
                        results.byEngine());
        new ReportFiles("Benchmark report", summary(), setup(), json)
                .write(request.output(), request.directory());
    }

    private String summary() throws IOException {
        var page = new Markdown();
        results.failures().forEach(failure -> page.paragraph("FAILED: " + failure));
        new Summary(request.engines(), results).addTo(page);
        new ShapeTable(results, request.plan().shapes(), request.engines()).addTo(page);
        for (String picture : new Pictures(request, results).write(request.output())) {
            page.paragraph("![%s](%s)".formatted(picture, picture));
        }
        return page.toString();
    }

    private String setup() {
        var page = new Markdown();
        page.section("Plan");
        page.paragraph(
                String.format(
                        Locale.ROOT,
                        "Entries: %,d. Operations: %,d. Rounds: %d. Seed: %d. Heap: %s."
                                + " Time limit per workload: %,.1f s. Total time: %,.0f s.",
                        request.plan().entries(),
                        request.plan().operations(),
                        request.rounds(),
                        request.plan().seed(),
                        request.heap(),
                        request.plan().limitSeconds(),
                        seconds));
        page.paragraph(Summary.LEGEND);
        EngineTables.addTo(page, request.engines());
        return page.toString();
    }
}
