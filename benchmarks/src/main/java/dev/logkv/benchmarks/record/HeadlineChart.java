package dev.logkv.benchmarks.record;

import dev.logkv.benchmarks.suite.Figures;
import dev.logkv.benchmarks.workload.Samples;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/**
 * The README's bar chart of the ordered stores, narrow enough for a phone. Each workload has its
 * own scale, from zero.
 *
 * @param results the raw results of the headline part; a store or workload may be missing
 */
@SuppressWarnings("InlineFormatString") // the markup is easier to read in one place
record HeadlineChart(JsonNode results) {
    static final String PART = "headline";
    static final String FILE = "headline.svg";

    private static final List<String> STORES = List.of("LogKV", "RocksDB", "LMDB");
    private static final List<Map.Entry<String, String>> WORKLOADS =
            List.of(
                    Map.entry("fillrandom", "Random puts per second"),
                    Map.entry("readrandom", "Random gets per second"),
                    Map.entry("readseq", "Scanned entries per second"),
                    Map.entry("syncput-1", "Synced puts per second, one thread"),
                    Map.entry("syncput-8", "Synced puts per second, eight threads"));

    private static final int BAR_PIXELS_MAX = 310;
    private static final int ROW_PIXELS = 17;

    private static final String FRAME =
            """
            <svg xmlns="http://www.w3.org/2000/svg" width="480" height="%1$s" viewBox="0 0 480 %1$s" font-family="sans-serif" font-size="13">
            <rect width="480" height="%1$s" fill="white"/>
            %2$s<text x="10" y="%1$s" dy="-10" font-size="11">Medians; lines show the range of the rounds. * Ended by a time limit.</text>
            </svg>
            """;

    private static final String TITLE = "<text x=\"10\" y=\"%s\" font-weight=\"bold\">%s</text>\n";

    private static final String BAR =
            """
            <g transform="translate(80 %s)"><text x="-70">%s</text><rect y="-11" width="%s" height="13" fill="%s"/>
            <path d="M%s -4.5H%s" stroke="black"/><text x="%6$s" dx="6">%s</text></g>
            """;

    /** One store's rate in each round, and the operations of its shortest round. */
    private record Bar(String store, List<Double> rates, long operations) {

        String svg(int y, double scale, long operationsMax) {
            double median = Samples.median(rates);
            double rounded = BigDecimal.valueOf(median).round(new MathContext(3)).doubleValue();
            return String.format(
                    Locale.ROOT,
                    BAR,
                    y,
                    store,
                    Math.round(median * scale),
                    store.equals(STORES.getFirst()) ? "#5c7cfa" : "#c3c8d0",
                    Math.round(Collections.min(rates) * scale),
                    Math.round(Collections.max(rates) * scale),
                    Figures.number(rounded) + (operations < operationsMax ? " *" : ""));
        }
    }

    String svg() {
        var body = new StringBuilder();
        int y = 0;
        for (Map.Entry<String, String> workload : WORKLOADS) {
            List<Bar> bars =
                    STORES.stream()
                            .map(store -> bar(store, workload.getKey()))
                            .filter(bar -> bar.operations() > 0)
                            .toList();
            double rateMax =
                    bars.stream().mapToDouble(bar -> Collections.max(bar.rates())).max().orElse(1);
            long operationsMax = bars.stream().mapToLong(Bar::operations).max().orElse(0);
            y += ROW_PIXELS * 3 / 2;
            body.append(String.format(Locale.ROOT, TITLE, y, workload.getValue()));
            for (Bar bar : bars) {
                y += ROW_PIXELS;
                body.append(bar.svg(y, BAR_PIXELS_MAX / rateMax, operationsMax));
            }
        }
        return String.format(Locale.ROOT, FRAME, y + 2 * ROW_PIXELS, body);
    }

    private Bar bar(String store, String workload) {
        JsonNode rounds =
                results.path("engines").path(store.toLowerCase(Locale.ROOT)).path(workload);
        return new Bar(
                store,
                rounds.valueStream()
                        .map(
                                round ->
                                        round.path("operations").asDouble()
                                                / round.path("seconds").asDouble())
                        .toList(),
                rounds.valueStream()
                        .mapToLong(round -> round.path("operations").asLong())
                        .min()
                        .orElse(0));
    }
}
