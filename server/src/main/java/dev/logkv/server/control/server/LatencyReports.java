package dev.logkv.server.control.server;

import dev.logkv.server.measure.LatencySpikes;
import dev.logkv.server.measure.LatencySpikes.Event;
import dev.logkv.server.measure.LatencySpikes.Sample;
import dev.logkv.server.resp.Text;
import java.util.Locale;
import java.util.LongSummaryStatistics;
import java.util.stream.Collectors;

/** The texts of {@code LATENCY GRAPH} and {@code DOCTOR}, which are meant for people. */
final class LatencyReports {
    private static final int BAR_CHARS_MAX = 50;

    private LatencyReports() {}

    /** Returns a text chart with one bar per sample. The event must have samples. */
    static String graph(LatencySpikes spikes, Event event, long nowMillis) {
        var text = new StringBuilder(summary(spikes, event));
        long high = millisOf(spikes, event).getMax();
        for (Sample sample : spikes.history(event)) {
            text.append(
                    String.format(
                            Locale.ROOT,
                            "%7d s ago %6d ms %s\n",
                            Math.max(0, nowMillis / 1000 - sample.epochSeconds()),
                            sample.millis(),
                            "#".repeat((int) Math.ceilDiv(sample.millis() * BAR_CHARS_MAX, high))));
        }
        return text.toString();
    }

    static String advice(LatencySpikes spikes) {
        if (spikes.events().isEmpty()) {
            return spikes.thresholdMillis() == 0
                    ? "Latency monitoring is disabled. Enable it with CONFIG SET latency-monitor-threshold MILLISECONDS.\n"
                    : "No event has taken " + spikes.thresholdMillis() + " ms or longer.\n";
        }
        return spikes.events().stream()
                .map(event -> summary(spikes, event) + adviceOn(event) + "\n")
                .collect(Collectors.joining("\n"));
    }

    private static String summary(LatencySpikes spikes, Event event) {
        LongSummaryStatistics millis = millisOf(spikes, event);
        return String.format(
                Locale.ROOT,
                "%s - high %d ms, low %d ms (all time high %d ms), samples: %d\n",
                Text.label(event),
                millis.getMax(),
                millis.getMin(),
                spikes.longestMillis(event),
                millis.getCount());
    }

    private static LongSummaryStatistics millisOf(LatencySpikes spikes, Event event) {
        return spikes.history(event).stream().mapToLong(Sample::millis).summaryStatistics();
    }

    private static String adviceOn(Event event) {
        return switch (event) {
            case COMMAND -> "A slow command delays every client. SLOWLOG GET names it.";
            case FAST_COMMAND ->
                    "Check for very large values, pauses of the garbage collector, a lack of CPU time, and total_inline_reads in INFO.";
            case EXPIRE_CYCLE -> "If many keys expire together, spread out their expiry times.";
            case COMMIT ->
                    "Check the disk's latency and free space, and in a cluster the network and logkv cluster status.";
        };
    }
}
