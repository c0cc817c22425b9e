package dev.logkv.benchmarks.suite;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * The files that every measuring subcommand writes.
 *
 * @param title the heading of the report
 * @param summary the results and failures in Markdown, without a heading
 * @param setup the sections that follow the results in the report
 * @param results the raw results
 */
public record ReportFiles(String title, String summary, String setup, Map<String, Object> results) {

    /** The results alone, to be included in another page. */
    public static final String SUMMARY = "summary.md";

    /** The results with the machine and the settings. */
    public static final String REPORT = "report.md";

    /** The raw results. */
    public static final String RESULTS = "results.json";

    /** Writes the files; the stores' directory determines the file system that is named. */
    public void write(Path output, Path stores) throws IOException {
        var machine = new LinkedHashMap<>(Machine.describe(stores));
        machine.put("load when it ended", Machine.load());
        var page = new Markdown();
        page.title(title);
        page.properties("machine", machine);
        var json = new TreeMap<>(results);
        json.put("machine", machine);
        Files.createDirectories(output);
        Files.writeString(output.resolve(SUMMARY), summary);
        Files.writeString(output.resolve(REPORT), page + summary + setup);
        Files.writeString(output.resolve(RESULTS), Json.LINES.writeValueAsString(json) + "\n");
    }
}
