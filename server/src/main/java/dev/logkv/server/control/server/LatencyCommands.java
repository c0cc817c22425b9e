package dev.logkv.server.control.server;

import dev.logkv.server.command.Call;
import dev.logkv.server.command.Command;
import dev.logkv.server.command.CommandTable;
import dev.logkv.server.command.Group;
import dev.logkv.server.command.Receiver;
import dev.logkv.server.command.Rows;
import dev.logkv.server.measure.Histogram;
import dev.logkv.server.measure.LatencySpikes;
import dev.logkv.server.measure.LatencySpikes.Event;
import dev.logkv.server.measure.LatencySpikes.Sample;
import dev.logkv.server.measure.Statistics;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.ReplyBuffer;
import dev.logkv.server.resp.Text;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/** {@code LATENCY}: the spikes of some events, and the durations of each command. */
public final class LatencyCommands {
    /** The upper bound of a histogram's first bucket. Each further bound doubles, as in Redis. */
    private static final long FIRST_BOUND_NANOS = 1024;

    private final Statistics statistics;
    private final LatencySpikes spikes;
    private final CommandTable commands;

    public LatencyCommands(Statistics statistics, CommandTable commands) {
        this.statistics = statistics;
        this.commands = commands;
        spikes = statistics.spikes();
    }

    public static void declare(CommandTable table, Receiver<LatencyCommands> self) {
        Rows group = table.group(Group.SERVER);
        group.node("latency|latest", 2, "").noKeys().admin().runs(self, LatencyCommands::latest);
        group.node("latency|history", 3, "event")
                .noKeys()
                .admin()
                .runs(self, LatencyCommands::history);
        group.node("latency|graph", 3, "event").noKeys().admin().runs(self, LatencyCommands::graph);
        group.node("latency|doctor", 2, "").noKeys().admin().runs(self, LatencyCommands::doctor);
        group.node("latency|reset", -2, "[event [event ...]]")
                .noKeys()
                .admin()
                .runs(self, LatencyCommands::reset);
        group.node("latency|histogram", -2, "[command [command ...]]")
                .noKeys()
                .admin()
                .runs(self, LatencyCommands::histograms);
    }

    /** Returns the parameters of {@code CONFIG} that decide what is recorded. */
    static List<Setting> settings(Statistics statistics) {
        LatencySpikes spikes = statistics.spikes();
        return List.of(
                Setting.integer(
                        "latency-monitor-threshold",
                        0,
                        Long.MAX_VALUE,
                        spikes::thresholdMillis,
                        spikes::setThresholdMillis),
                Setting.toggle(
                        "latency-tracking",
                        statistics::tracksDurations,
                        statistics::setTracksDurations));
    }

    private void latest(Call call) {
        ReplyBuffer reply = call.reply();
        reply.array(spikes.events().size());
        for (Event event : spikes.events()) {
            Sample last = spikes.history(event).getLast();
            reply.array(4);
            reply.bulk(Text.label(event));
            reply.integer(last.epochSeconds());
            reply.integer(last.millis());
            reply.integer(spikes.longestMillis(event));
        }
    }

    private void history(Call call) {
        List<Event> events = namedEvents(call);
        List<Sample> history = events.isEmpty() ? List.of() : spikes.history(events.getFirst());
        call.reply().array(history.size());
        for (Sample sample : history) {
            call.reply().array(2);
            call.reply().integer(sample.epochSeconds());
            call.reply().integer(sample.millis());
        }
    }

    private void graph(Call call) {
        List<Event> events = namedEvents(call);
        if (events.isEmpty()) {
            throw new CommandException(
                    "ERR No samples available for event '" + Text.excerpt(call.argument(2)) + "'");
        }
        call.reply().verbatim(LatencyReports.graph(spikes, events.getFirst(), call.now()));
    }

    private void doctor(Call call) {
        call.reply().verbatim(LatencyReports.advice(spikes));
    }

    private void reset(Call call) {
        List<Event> events = call.count() == 2 ? spikes.events() : namedEvents(call);
        events.forEach(spikes::reset);
        call.reply().integer(events.size());
    }

    /**
     * Handles {@code LATENCY HISTOGRAM}. A name such as {@code client} selects all its subcommands.
     */
    private void histograms(Call call) {
        Set<String> names = names(call);
        var found = new LinkedHashMap<String, Histogram>();
        for (Command command : commands.all()) {
            Histogram histogram = statistics.histogram(command);
            String name = command.name();
            if (histogram != null
                    && (names.isEmpty()
                            || names.contains(name)
                            || names.contains(name.split("\\|", 2)[0]))) {
                found.put(name, histogram);
            }
        }
        call.reply().map(found.size());
        found.forEach((name, histogram) -> {
            call.reply().bulk(name);
            writeHistogram(call.reply(), histogram.counts());
        });
    }

    /** Writes a histogram with cumulative counts, omitting empty buckets. */
    private static void writeHistogram(ReplyBuffer reply, long[] counts) {
        var buckets = new LinkedHashMap<Long, Long>();
        long calls = 0;
        for (long nanos = FIRST_BOUND_NANOS; nanos > 0; nanos <<= 1) {
            long below = Histogram.countBelow(counts, nanos);
            if (below > calls) {
                buckets.put(nanos / 1000, below);
                calls = below;
            }
        }
        reply.map(2);
        reply.bulk("calls");
        reply.integer(calls);
        reply.bulk("histogram_usec");
        reply.map(buckets.size());
        buckets.forEach((micros, count) -> {
            reply.integer(micros);
            reply.integer(count);
        });
    }

    /** Returns the events that the arguments name, and that have samples. */
    private List<Event> namedEvents(Call call) {
        Set<String> names = names(call);
        return spikes.events().stream().filter(event -> names.contains(Text.label(event))).toList();
    }

    private static Set<String> names(Call call) {
        return call.arguments(2).stream()
                .map(name -> Text.excerpt(name).toLowerCase(Locale.ROOT))
                .collect(Collectors.toSet());
    }
}
