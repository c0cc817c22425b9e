package dev.logkv.benchmarks.server;

import dev.logkv.benchmarks.suite.Figures;
import dev.logkv.benchmarks.suite.Markdown;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/**
 * Compares the CPU time of the commands in {@code steps.txt} with Valkey's, and lists the worst.
 */
final class CommandSweep extends ServerPart {
    /** The elements of all collections of one kind. */
    private static final int ELEMENTS = 40_000;

    private static final int LOAD_BATCH = 1_000;
    private static final int PIPELINE_MAX = 64;
    private static final double PIPELINE_SECONDS = 0.02;
    private static final int WORST_ROWS = 20;
    private static final Pattern PLACEHOLDER = Pattern.compile("\\{(\\w+)}");

    private record Row(int size, String step, double micros, double peerMicros) {
        double ratio() {
            return micros / peerMicros;
        }
    }

    @Option(
            names = "--sizes",
            split = ",",
            paramLabel = "N",
            description = "Elements of a collection.")
    private List<Integer> sizes = List.of(20, 2_000, 100_000);

    @Option(names = "--steps", paramLabel = "REGEX", description = "Selects the steps.")
    private Pattern selected = Pattern.compile("");

    @Option(
            names = "--warm-up",
            paramLabel = "SECONDS",
            description = "LogKV's discarded run of each step.")
    private double warmUpSeconds = 1.5;

    @Option(names = "--seconds", paramLabel = "SECONDS", description = "Duration of a run.")
    private double seconds = 0.25;

    private long unique = 10_000_000;

    @Override
    public void validate() {
        sizes.forEach(size -> requireRange("--sizes", size, 20, 1_000_000));
        requireRange("--warm-up", warmUpSeconds, 0, 60);
        requireRange("--seconds", seconds, 0, 60);
    }

    @Override
    public void measure(Sandbox sandbox, Markdown page) throws IOException, InterruptedException {
        if (available(sandbox, List.of(ServerKind.LOGKV, ServerKind.VALKEY)).size() < 2) {
            throw new IOException("this benchmark needs Valkey");
        }
        Server own = server(sandbox, ServerKind.LOGKV, false, List.of());
        Server peer = server(sandbox, ServerKind.VALKEY, false, List.of());
        own.start();
        peer.start("--auto-aof-rewrite-percentage", "0");
        var rows = new ArrayList<Row>();
        for (int size : sizes) {
            load(own, size);
            load(peer, size);
            for (String step : steps()) {
                var _ = cpuMicros(own, step, size, warmUpSeconds);
                var row =
                        new Row(
                                size,
                                step,
                                cpuMicros(own, step, size, seconds),
                                cpuMicros(peer, step, size, seconds));
                rows.add(row);
                keep(size + " " + step, List.of(row.micros(), row.peerMicros()));
                progress(String.join("; ", cells(row)));
            }
        }
        report(rows, page);
    }

    private List<String> steps() throws IOException {
        try (InputStream in =
                Objects.requireNonNull(CommandSweep.class.getResourceAsStream("steps.txt"))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.startsWith("#") && selected.matcher(line).find())
                    .toList();
        }
    }

    private static void report(List<Row> rows, Markdown page) {
        double mean =
                Math.exp(
                        rows.stream()
                                .mapToDouble(row -> Math.log(row.ratio()))
                                .average()
                                .orElse(Double.NaN));
        page.paragraph(
                "Over %s rows, the geometric mean is %s times Valkey's CPU time, without the JIT compiler's; %s rows take over 5 times, and %s over 15. These are the worst."
                        .formatted(
                                rows.size(),
                                Figures.number(mean),
                                rows.stream().filter(row -> row.ratio() > 5).count(),
                                rows.stream().filter(row -> row.ratio() > 15).count()));
        page.table(
                Stream.concat(
                                Stream.of(
                                        List.of(
                                                "step",
                                                "elements",
                                                "LogKV, CPU us",
                                                "Valkey, CPU us",
                                                "ratio")),
                                rows.stream()
                                        .sorted(Comparator.comparingDouble(Row::ratio).reversed())
                                        .limit(WORST_ROWS)
                                        .map(CommandSweep::cells))
                        .toList());
    }

    private static List<String> cells(Row row) {
        return List.of(
                "`" + row.step() + "`",
                Figures.number(row.size()),
                Figures.number(row.micros()),
                Figures.number(row.peerMicros()),
                Figures.number(row.ratio()));
    }

    private static void load(Server server, int size) throws IOException {
        var random = new SplittableRandom(size);
        var batches = new ArrayList<>(List.of("FLUSHALL", "SADD few m1 m5 x"));
        for (int key = 0; key < keys(size); key++) {
            batches.add(
                    "XGROUP CREATE q"
                            + key
                            + " g $ MKSTREAM; XGROUP CREATE x"
                            + key
                            + " g 0 MKSTREAM; SET b"
                            + key
                            + " "
                            + "\377".repeat(10 * size));
            for (int from = 0; from < size; from += LOAD_BATCH) {
                int[] part = IntStream.range(from, Math.min(size, from + LOAD_BATCH)).toArray();
                for (String command : List.of("HSET h", "HSET e")) {
                    batches.add(command + key + each(part, i -> " m" + i + " value-number-" + i));
                }
                for (String command : List.of("RPUSH l", "RPUSH c", "SADD s", "PFADD p")) {
                    batches.add(command + key + each(part, i -> " m" + i));
                }
                for (String name : List.of("z", "w", "a")) {
                    batches.add(
                            "ZADD "
                                    + name
                                    + key
                                    + each(part, i -> " " + (name.equals("a") ? 0 : i) + " m" + i));
                }
                batches.add("SADD t" + key + each(part, i -> " m" + 2 * i));
                batches.add(
                        "GEOADD g"
                                + key
                                + each(
                                        part,
                                        i ->
                                                " "
                                                        + random.nextDouble(5, 15)
                                                        + " "
                                                        + random.nextDouble(45, 55)
                                                        + " m"
                                                        + i));
                for (String stream : List.of("x" + key, "y" + key)) {
                    batches.add(
                            each(
                                    part,
                                    i ->
                                            "XADD "
                                                    + stream
                                                    + " "
                                                    + (i + 1)
                                                    + " f value-number-"
                                                    + i
                                                    + "; "));
                }
                batches.add("XREADGROUP GROUP g c STREAMS x" + key + " >");
            }
        }
        try (Connection connection = server.connect()) {
            for (String batch : batches) {
                run(connection, batch);
            }
        }
    }

    private static String each(int[] elements, IntFunction<String> text) {
        return IntStream.of(elements).mapToObj(text).collect(Collectors.joining());
    }

    private static int keys(int size) {
        return Math.max(1, ELEMENTS / size);
    }

    /** Repeats a step in pipelines that grow while they are quick. An error reply fails the run. */
    private double cpuMicros(Server server, String step, int size, double duration)
            throws IOException {
        var random = new SplittableRandom(1);
        try (Connection connection = server.connect()) {
            Map<Path, Long> before = threadNanos(server);
            long began = System.nanoTime();
            long done = 0;
            int pipeline = 1;
            do {
                long sent = System.nanoTime();
                run(
                        connection,
                        Stream.generate(() -> fill(step, size, random))
                                .limit(pipeline)
                                .collect(Collectors.joining("; ")));
                done += pipeline;
                pipeline =
                        secondsSince(sent) < PIPELINE_SECONDS
                                ? Math.min(PIPELINE_MAX, 2 * pipeline)
                                : pipeline;
            } while (secondsSince(began) < duration);
            return threadNanos(server).entrySet().stream()
                            .mapToLong(thread ->
                                    thread.getValue() - before.getOrDefault(thread.getKey(), 0L))
                            .sum()
                    / 1e3
                    / done;
        }
    }

    private String fill(String step, int size, SplittableRandom random) {
        int key = random.nextInt(keys(size));
        int index = random.nextInt(size);
        long fresh = ++unique;
        return PLACEHOLDER
                .matcher(step)
                .replaceAll(match ->
                        String.valueOf(
                                switch (match.group(1)) {
                                    case "k" -> key;
                                    case "i" -> index;
                                    case "j" -> index + 19;
                                    case "m" -> "m" + index;
                                    case "u" -> fresh;
                                    case "x" -> random.nextDouble(5, 15);
                                    case "y" -> random.nextDouble(45, 55);
                                    case "size" -> size;
                                    case "last" -> size - 1;
                                    case "value" -> "v".repeat(10 * size);
                                    default ->
                                            throw new IllegalArgumentException(
                                                    "unknown placeholder " + match.group());
                                }));
    }

    /** Runs commands that semicolons separate, as one pipeline. */
    private static void run(Connection connection, String commands) throws IOException {
        List<String> all = List.of(commands.split("; "));
        all.forEach(command -> connection.send(command.split(" ")));
        connection.flush();
        for (int i = 0; i < all.size(); i++) {
            var _ = connection.read();
        }
    }

    /**
     * Returns the CPU time of each thread but the compiler's, which is finer than that in ticks.
     */
    private static Map<Path, Long> threadNanos(Server server) throws IOException {
        var nanos = new HashMap<Path, Long>();
        try (DirectoryStream<Path> threads =
                Files.newDirectoryStream(Server.proc(server.pid(), "task"))) {
            for (Path thread : threads) {
                try {
                    if (!Files.readString(thread.resolve("comm")).contains("Compiler")) {
                        nanos.put(
                                thread,
                                Long.valueOf(
                                        Files.readString(thread.resolve("schedstat"))
                                                .split(" ", 2)[0]));
                    }
                } catch (IOException _) {
                    // The thread has ended.
                }
            }
        }
        return nanos;
    }
}
