package dev.logkv.server.measure;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The history of {@code LATENCY}: events that took at least a threshold. Confined to the event
 * loop, except for {@link #isSpike}.
 */
public final class LatencySpikes {
    /** The kinds of operations that are monitored. */
    public enum Event {
        COMMAND,
        /** A command that should take constant or logarithmic time. */
        FAST_COMMAND,
        /** A pass of maintenance work, such as deleting expired keys. */
        EXPIRE_CYCLE,
        /** The commit of a batch of commands, with its fsync or replication. */
        COMMIT
    }

    /** The longest spike of one second. */
    public record Sample(long epochSeconds, long millis) {}

    /** The most samples kept per event, as in Redis. */
    private static final int SAMPLES_MAX = 160;

    private final Map<Event, List<Sample>> samples = new EnumMap<>(Event.class);
    private final Map<Event, Long> longestMillis = new EnumMap<>(Event.class);
    private volatile long thresholdMillis;

    /** Returns the minimum duration of a recorded event; 0 disables recording. */
    public long thresholdMillis() {
        return thresholdMillis;
    }

    public void setThresholdMillis(long millis) {
        thresholdMillis = millis;
    }

    public boolean isSpike(long nanos) {
        return thresholdMillis > 0 && TimeUnit.NANOSECONDS.toMillis(nanos) >= thresholdMillis;
    }

    /** Records an event if it is a spike. */
    public void record(Event event, long epochMillis, long nanos) {
        if (!isSpike(nanos)) {
            return;
        }
        long second = epochMillis / 1000;
        long millis = TimeUnit.NANOSECONDS.toMillis(nanos);
        List<Sample> history = samples.computeIfAbsent(event, _ -> new ArrayList<>());
        if (!history.isEmpty() && history.getLast().epochSeconds() == second) {
            millis = Math.max(millis, history.removeLast().millis());
        } else if (history.size() == SAMPLES_MAX) {
            history.removeFirst();
        }
        history.add(new Sample(second, millis));
        longestMillis.merge(event, millis, Math::max);
    }

    /** Returns the events that have samples. */
    public List<Event> events() {
        return List.copyOf(samples.keySet());
    }

    /** Returns an event's latest samples, oldest first. */
    public List<Sample> history(Event event) {
        return List.copyOf(samples.getOrDefault(event, List.of()));
    }

    /** Returns an event's longest spike since its last reset. */
    public long longestMillis(Event event) {
        return longestMillis.getOrDefault(event, 0L);
    }

    public void reset(Event event) {
        samples.remove(event);
        longestMillis.remove(event);
    }
}
