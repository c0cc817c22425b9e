package dev.logkv.benchmarks.server;

import java.util.Arrays;
import java.util.List;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/** A time for each request of a paced run, in the order in which they were due. */
public final class Latencies {

    private final int rate;
    private final int[] micros;

    /** The distribution of a period, in milliseconds. */
    public record Percentiles(double p50, double p99, double p999, double max) {

        /** Reduces each percentile on its own, for example to its median. */
        static Percentiles combine(List<Percentiles> all, ToDoubleFunction<List<Double>> reduce) {
            return new Percentiles(
                    reduce.applyAsDouble(all.stream().map(Percentiles::p50).toList()),
                    reduce.applyAsDouble(all.stream().map(Percentiles::p99).toList()),
                    reduce.applyAsDouble(all.stream().map(Percentiles::p999).toList()),
                    reduce.applyAsDouble(all.stream().map(Percentiles::max).toList()));
        }

        List<Double> columns() {
            return List.of(p50, p99, p999, max);
        }
    }

    Latencies(int rate, int[] micros) {
        this.rate = rate;
        this.micros = micros;
    }

    int requests() {
        return micros.length;
    }

    /** Returns when a request's time ended, in seconds from the start of the run. */
    public double endSeconds(int request) {
        return (double) request / rate + micros[request] / 1e6;
    }

    /** Returns the consecutive windows that fit completely into the first seconds. */
    List<Percentiles> windows(int seconds, int windowSeconds) {
        return IntStream.range(0, seconds / windowSeconds)
                .mapToObj(window -> from(window * windowSeconds * rate, windowSeconds))
                .toList();
    }

    /** Returns the period that begins with a request. It must end within the run. */
    public Percentiles from(int request, int seconds) {
        int[] sorted = Arrays.stream(micros, request, request + seconds * rate).sorted().toArray();
        return new Percentiles(
                millis(sorted, 500),
                millis(sorted, 990),
                millis(sorted, 999),
                millis(sorted, 1_000));
    }

    /** Returns the least time that this many requests in a thousand do not exceed. */
    private static double millis(int[] sorted, long perThousand) {
        return sorted[(int) Math.ceilDiv(sorted.length * perThousand, 1_000) - 1] / 1e3;
    }
}
