package dev.logkv.benchmarks.record;

import static java.util.Map.entry;

import java.util.Map;

/** Selects what the record's page shows of a part's tables. The stored outcome has all of them. */
final class Excerpt {

    private static final String REST_OF_TABLE = "(\\|.*\n)+\n?";
    private static final String LATENCIES = "^\\| latency, us: .*\n" + REST_OF_TABLE;
    private static final String CPU_TIMES = "^CPU time of the .*:\n\n" + REST_OF_TABLE;
    private static final String CPU_ROWS = "^.*, CPU us/request \\|.*\n";
    private static final String RANGES_OF_ONE_ROUND = " \\(([\\d,]+) to \\1\\)";
    private static final String SHAPES_WITHOUT_A_PEER = "^.*( - \\|){8}\n";

    /** Shapes that vary another one. A row with a loss, which is bold, stays. */
    private static final String VARIANTS_WITHOUT_A_LOSS =
            "^\\| (timers|stack|drop-prefix-scan|drain-backlog-reverse|queue-snapshot-tail) [^*\n]*\n";

    /** The rows of single commands besides GET and SET, which the geometric means cover. */
    private static final String OTHER_COMMANDS = "^\\| \\d+ \\| (?!GET |SET )[A-Z_]+ \\|.*\n";

    /** Sizes that another row has as a ratio or as a total. */
    private static final String SIZES =
            "^.*: (disk MB|files MB|resident MB / million keys) \\|.*\n";

    /** For each part, a pattern of the text that the page omits. */
    private static final Map<String, String> OMITTED =
            Map.ofEntries(
                    entry("classic", LATENCIES + "|" + SIZES),
                    entry("java", LATENCIES),
                    entry("compressible", LATENCIES + "|" + SIZES),
                    entry("values", LATENCIES + "|" + SIZES),
                    entry("indexes", RANGES_OF_ONE_ROUND),
                    entry("shapes", SHAPES_WITHOUT_A_PEER + "|" + VARIANTS_WITHOUT_A_LOSS),
                    entry("server-rates", OTHER_COMMANDS + "|" + CPU_TIMES),
                    entry("server-synced", CPU_TIMES),
                    entry("server-bullmq", "^Jobs per second in each tenth.*\n\n" + REST_OF_TABLE),
                    entry("server-cold", CPU_ROWS),
                    entry("server-large", CPU_ROWS),
                    entry("cluster-rates", CPU_TIMES));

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
