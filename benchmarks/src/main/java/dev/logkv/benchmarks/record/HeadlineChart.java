package dev.logkv.benchmarks.record;

import dev.logkv.benchmarks.suite.Figures;
import dev.logkv.benchmarks.workload.Samples;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import tools.jackson.databind.JsonNode;

/**
 * The README's bar chart, narrow enough for a phone: four panels for each data set. Each panel has
 * its own scale, from zero.
 *
 * @param results the raw results of the headline part; a store or workload may be missing
 */
@SuppressWarnings("InlineFormatString") // the markup is easier to read in one place
record HeadlineChart(JsonNode results) {
    static final String PART = "headline";
    static final String FILE = "headline.svg";

    private static final List<String> STORES = List.of("LogKV", "RocksDB", "LMDB");
    private static final List<Map.Entry<String, String>> DATA_SETS =
            List.of(
                    Map.entry("files", "Debian's file paths"),
                    Map.entry("packages", "Debian's package descriptions"),
                    Map.entry("trades", "Generated trades as JSON"),
                    Map.entry("random", "Random bytes"));
    private static final List<Panel> PANELS =
            List.of(
                    new Panel("-get", "million gets per second", HeadlineChart::millions),
                    new Panel(
                            "-seek+10", "million short scans per second", HeadlineChart::millions),
                    new Panel("-fill-again", "million puts per second", HeadlineChart::millions),
                    new Panel(
                            "-space",
                            "bytes of data per byte on disk",
                            round -> 1 / round.path("figures").path("files / raw").asDouble()));

    private static final int BAR_PIXELS_MAX = 125;
    private static final int ROW_PIXELS = 15;
    private static final int PANEL_WIDTH = 235;
    private static final int PANEL_HEIGHT = 66;
    private static final int DATA_SET_HEIGHT = 2 * PANEL_HEIGHT + 26;

    private static final String FRAME =
            """
            <svg xmlns="http://www.w3.org/2000/svg" width="480" height="%1$s" viewBox="0 0 480 %1$s" font-family="sans-serif" font-size="12">
            <rect width="480" height="%1$s" fill="white"/>
            %2$s<text x="10" y="%1$s" dy="-10" font-size="11">Medians; lines show the range of the rounds.</text>
            </svg>
            """;

    private static final String TITLE =
            "<text x=\"10\" y=\"%s\" font-size=\"13\" font-weight=\"bold\">%s</text>\n";

    private static final String PANEL =
            "<g transform=\"translate(%s %s)\"><text fill=\"#555\">%s</text>\n%s</g>\n";

    private static final String BAR =
            """
            <g transform="translate(60 %s)"><text x="-60">%s</text><rect y="-10" width="%s" height="12" fill="%s"/>
            <path d="M%s -4H%s" stroke="black"/><text x="%6$s" dx="5">%s</text></g>
            """;

    /** The suffix of a workload, its caption, and the figure of one round. */
    private record Panel(String suffix, String caption, ToDoubleFunction<JsonNode> figure) {}

    /** One store's figure in each round. */
    private record Bar(String store, List<Double> figures) {

        String svg(double scale) {
            double median = Samples.median(figures);
            return String.format(
                    Locale.ROOT,
                    BAR,
                    (STORES.indexOf(store) + 1) * ROW_PIXELS,
                    store,
                    Math.round(median * scale),
                    store.equals(STORES.getFirst()) ? "#5c7cfa" : "#c3c8d0",
                    Math.round(Collections.min(figures) * scale),
                    Math.round(Collections.max(figures) * scale),
                    Figures.number(
                            BigDecimal.valueOf(median).round(new MathContext(3)).doubleValue()));
        }
    }

    String svg() {
        var body = new StringBuilder();
        int top = 0;
        for (Map.Entry<String, String> data : DATA_SETS) {
            body.append(String.format(Locale.ROOT, TITLE, top + 20, data.getValue()));
            for (int i = 0; i < PANELS.size(); i++) {
                Panel panel = PANELS.get(i);
                int x = 10 + i % 2 * PANEL_WIDTH;
                int y = top + 38 + i / 2 * PANEL_HEIGHT;
                String bars = bars(data.getKey(), panel);
                body.append(String.format(Locale.ROOT, PANEL, x, y, panel.caption(), bars));
            }
            top += DATA_SET_HEIGHT;
        }
        return String.format(Locale.ROOT, FRAME, top + 2 * ROW_PIXELS, body);
    }

    private String bars(String data, Panel panel) {
        List<Bar> bars =
                STORES.stream()
                        .map(store -> new Bar(store, figures(store, data, panel)))
                        .filter(bar -> !bar.figures().isEmpty())
                        .toList();
        double max =
                bars.stream().mapToDouble(bar -> Collections.max(bar.figures())).max().orElse(1);
        return String.join("", bars.stream().map(bar -> bar.svg(BAR_PIXELS_MAX / max)).toList());
    }

    private List<Double> figures(String store, String data, Panel panel) {
        return results.path("engines")
                .path(store.toLowerCase(Locale.ROOT))
                .path(data + panel.suffix())
                .valueStream()
                .map(panel.figure()::applyAsDouble)
                .toList();
    }

    private static double millions(JsonNode round) {
        return round.path("operations").asDouble() / round.path("seconds").asDouble() / 1e6;
    }
}
