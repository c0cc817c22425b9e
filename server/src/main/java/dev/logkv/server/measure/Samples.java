package dev.logkv.server.measure;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;

/**
 * What {@code INFO} derives from periodic readings: recent rates, and the heap's peak. Confined to
 * the event loop.
 */
public final class Samples {
    /** Rates cover about this time, as in Redis. */
    private static final long WINDOW_NANOS = TimeUnit.MILLISECONDS.toNanos(1600);

    /** The amounts per second. */
    public record Rates(double commands, double inputBytes, double outputBytes) {}

    private record Sample(long nanos, long commands, long inputBytes, long outputBytes) {}

    private final Deque<Sample> window = new ArrayDeque<>();
    private long heapBytesMax;

    public Rates rates() {
        if (window.size() < 2) {
            return new Rates(0, 0, 0);
        }
        Sample first = window.getFirst();
        Sample last = window.getLast();
        double seconds = Math.max(1, last.nanos() - first.nanos()) / 1e9;
        return new Rates(
                (last.commands() - first.commands()) / seconds,
                (last.inputBytes() - first.inputBytes()) / seconds,
                (last.outputBytes() - first.outputBytes()) / seconds);
    }

    /** Returns the current heap use, and updates the recorded peak. */
    public long readHeapBytes() {
        Runtime runtime = Runtime.getRuntime();
        long bytes = runtime.totalMemory() - runtime.freeMemory();
        heapBytesMax = Math.max(heapBytesMax, bytes);
        return bytes;
    }

    public long heapBytesMax() {
        return heapBytesMax;
    }

    void add(long nanos, long commands, long inputBytes, long outputBytes) {
        window.addLast(new Sample(nanos, commands, inputBytes, outputBytes));
        while (window.size() > 2 && nanos - window.getFirst().nanos() > WINDOW_NANOS) {
            window.removeFirst();
        }
        var _ = readHeapBytes();
    }

    /** Forgets the readings of the counters, which have been reset. */
    void clear() {
        window.clear();
    }
}
