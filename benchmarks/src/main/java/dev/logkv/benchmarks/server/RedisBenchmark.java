package dev.logkv.benchmarks.server;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Runs redis-benchmark, version 7 or newer, with random keys. It exits with an error at the first
 * error reply, so errors never count as a rate.
 *
 * @param keys the size of the key space, and of a collection's member space
 */
record RedisBenchmark(Sandbox sandbox, String program, int clients, int keys) {

    /** The limit of redis-benchmark's {@code int} counters, with a margin. */
    static final int REQUESTS_MAX = 1_000_000_000;

    private static final int KEY_DIGITS = 12;

    /** The count is scaled by at most this factor, because a short run is a poor estimate. */
    private static final double GROWTH_MAX = 10;

    /** A run that is shorter than this fraction of its target is repeated with more requests. */
    private static final double DURATION_FRACTION_MIN = 0.7;

    /** What redis-benchmark reports: requests per second, and latencies in milliseconds. */
    record Result(double rate, double p50Millis, double p99Millis) {}

    /** Returns the key that redis-benchmark makes of a random number. */
    static String key(int index) {
        return name("key:", index);
    }

    /** Returns what redis-benchmark makes of a prefix and a random number. */
    static String name(String prefix, int index) {
        String digits = Integer.toString(index);
        return prefix + "0".repeat(KEY_DIGITS - digits.length()) + digits;
    }

    /** Runs one test, given as options or as a command, and returns its result. */
    Result run(Server server, int pipeline, int requests, List<String> test)
            throws IOException, InterruptedException {
        server.checkAlive();
        return parse(sandbox.run(command(server, pipeline, requests, test), sandbox.timeout()));
    }

    /** Starts a test that runs until the caller kills it. */
    Sandbox.Child start(Server server, int pipeline, List<String> test) throws IOException {
        return sandbox.start(program, command(server, pipeline, REQUESTS_MAX, test));
    }

    /** Returns the count of a first run: two pipelines per client. */
    int firstRequests(int pipeline) {
        return 2 * clients * pipeline;
    }

    /** Returns whether a run was long enough for the target duration. */
    static boolean isLongEnough(int requests, Result result, double seconds) {
        return requests / result.rate() >= DURATION_FRACTION_MIN * seconds;
    }

    /** Returns the count of the next run, a multiple of the pipeline, given the last run. */
    int nextRequests(int pipeline, int requests, Result result, double seconds) {
        double factor = seconds * result.rate() / requests;
        // Reductions are damped, or a server that slows down during a run would oscillate.
        double next = requests * (factor < 1 ? Math.sqrt(factor) : Math.min(factor, GROWTH_MAX));
        return Math.clamp((long) next, firstRequests(pipeline), REQUESTS_MAX) / pipeline * pipeline;
    }

    /** Parses the CSV output of one test, which may be mixed with warnings. */
    static Result parse(String output) throws IOException {
        List<List<String>> rows =
                output.lines()
                        .filter(line -> line.length() > 1 && line.startsWith("\""))
                        .map(line -> List.of(line.substring(1, line.length() - 1).split("\",\"")))
                        .toList();
        List<String> columns = List.of("rps", "p50_latency_ms", "p99_latency_ms");
        if (output.contains("Error from server")
                || rows.size() != 2
                || !rows.getFirst().containsAll(columns)
                || rows.getFirst().size() != rows.getLast().size()) {
            throw new IOException("unexpected output of redis-benchmark: " + output.strip());
        }
        double[] values =
                columns.stream()
                        .map(column -> rows.getLast().get(rows.getFirst().indexOf(column)))
                        // A run of less than a millisecond has an infinite rate.
                        .mapToDouble(cell -> Double.parseDouble(cell.replace("inf", "Infinity")))
                        .toArray();
        return new Result(values[0], values[1], values[2]);
    }

    private List<String> command(Server server, int pipeline, int requests, List<String> test) {
        var command = new ArrayList<>(List.of(program, "--csv", "-h", Server.HOST));
        Stream.of("-p", server.port(), "-c", clients, "-P", pipeline, "-n", requests, "-r", keys)
                .forEach(word -> command.add(word.toString()));
        command.addAll(test);
        return command;
    }
}
