package dev.logkv.benchmarks.record;

import static java.util.Map.entry;

import java.util.Map;

/** Selects what the record's page shows of a part's tables. The stored outcome has all of them. */
final class Excerpt {

    private static final String REST_OF_TABLE = "(\\|.*\n)+\n?";
    private static final String LATENCIES = "^\\| latency, us: .*\n" + REST_OF_TABLE;

    /** A range whose ends are equal, as that of a single round. */
    private static final String EMPTY_RANGE = " \\((?<end>[\\d,.]+) to \\k<end>\\)";

    /** Sizes that another row has as a ratio or as a total. */
    private static final String SIZES =
            "^.*: (disk MB|files MB|resident MB / million keys) \\|.*\n";

    /**
     * Matches the two tables with a row for each test: the server's CPU time, and the cold rates.
     * The page keeps the tables of their geometric means and extremes.
     */
    private static final String DETAILS =
            "^CPU time of the server:\n\n"
                    + REST_OF_TABLE
                    + "|(?<=are warm\\.\n\n)"
                    + REST_OF_TABLE;

    /** For each part, a pattern of the text that the page omits. */
    private static final Map<String, String> OMITTED =
            Map.ofEntries(
                    entry("headline", LATENCIES + "|" + SIZES + "|" + EMPTY_RANGE),
                    entry("classic", SIZES),
                    entry("java", LATENCIES),
                    entry("compressible", LATENCIES + "|" + SIZES + "|^.*-space: .*\n"),
                    entry("values", LATENCIES + "|" + SIZES),
                    // The speed-up stands for the rate of two threads.
                    entry("threads", "^\\| [\\w-]+ on 2 threads \\|.*\n"),
                    entry("indexes", EMPTY_RANGE),
                    // The shapes that no other engine runs, and those without a loss, in bold,
                    // that vary another shape.
                    entry(
                            "shapes",
                            "^.*( - \\|){8}\n|^\\| (timers|stack|drop-prefix-scan|drain-backlog-reverse|queue-snapshot-tail) [^*\n]*\n"),
                    // The geometric means cover the other commands.
                    entry("server-rates", DETAILS + "|^\\| \\d+ \\| (?!GET |SET )[A-Z_]+ \\|.*\n"),
                    entry(
                            "server-bullmq",
                            "^Jobs per second in each tenth of a round:\n\n" + REST_OF_TABLE),
                    entry("cluster-rates", "^CPU time of the client:\n\n" + REST_OF_TABLE));

    private Excerpt() {}

    /** Returns the tables for the page. Those of a failed part are complete. */
    static String of(Part part, Outcome outcome) {
        String all = outcome.summary();
        String omitted = OMITTED.get(part.name());
        String shown =
                omitted == null || !outcome.succeeded()
                        ? all
                        : all.replaceAll("(?m)" + omitted, "");
        return shown.equals(all)
                ? all.strip()
                : "%s\n\nThese tables are an excerpt of [the results](results/%s.json)."
                        .formatted(shown.strip(), part.name());
    }
}
