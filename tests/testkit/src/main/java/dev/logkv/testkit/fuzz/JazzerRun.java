package dev.logkv.testkit.fuzz;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/**
 * Runs a target under Jazzer, a coverage-guided fuzzer. It uses a separate JVM, because Jazzer has
 * native code and instruments the classes it loads. Only the {@code fuzz} profile puts Jazzer on
 * the class path; nothing is compiled against it.
 *
 * <p>The output goes to {@code target/fuzz/<format>.log}. Inputs that reach new paths accumulate
 * across runs in {@code target/fuzz/<format>}.
 */
public final class JazzerRun {

    private static final String JAZZER = "com.code_intelligence.jazzer.Jazzer";

    /** The number of inputs per format in a run without a time. */
    private static final long RUNS = 2_000;

    /** The time after which an input counts as a hang. */
    private static final int INPUT_SECONDS_MAX = 20;

    /** In a shorter run, the optimizing compiler takes more time than it saves. */
    private static final int OPTIMIZED_SECONDS_MIN = 30;

    private static final int INPUT_BYTES_MAX = 16 << 10;
    private static final Path KEPT = Path.of("target", "fuzz");
    private static final String EXECUTED = "stat::number_of_executed_units:";
    private static final int TOLD_LINES = 40;

    private JazzerRun() {}

    /**
     * Runs a target.
     *
     * @param seconds the time to fuzz, or 0 for a small number of inputs
     * @throws AssertionError if a parser fails; the end of the log names the input
     */
    public static void of(FuzzTarget target, long seed, long seconds)
            throws IOException, InterruptedException {
        Path inputs = Files.createDirectories(KEPT.resolve(target.format()));
        int number = 0;
        for (byte[] valid : target.seeds()) {
            Files.write(inputs.resolve("seed-" + number++), valid);
        }
        Path log = KEPT.resolve(target.format() + ".log");
        Process process =
                new ProcessBuilder(command(target, inputs, seed, seconds))
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile())
                        .start();
        int exit;
        try {
            exit = process.waitFor();
        } finally {
            process.destroyForcibly();
        }
        List<String> lines = Files.readAllLines(log);
        if (exit != 0) {
            int from = Math.max(0, lines.size() - TOLD_LINES);
            throw new AssertionError(
                    "%s: a parser fails, see %s\n%s"
                            .formatted(
                                    target.format(),
                                    log.toAbsolutePath(),
                                    String.join("\n", lines.subList(from, lines.size()))));
        }
        System.out.printf(
                Locale.ROOT, "jazzer %-12s %s inputs\n", target.format(), executed(lines));
    }

    /** Returns whether this is the JVM that {@link #of} starts. */
    static boolean isThisJvm() {
        return System.getProperty("sun.java.command", "").startsWith(JAZZER);
    }

    private static List<String> command(FuzzTarget target, Path inputs, long seed, long seconds) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of("-ea", "-Xmx1g", "--enable-native-access=ALL-UNNAMED"));
        command.addAll(List.of("-XX:+EnableDynamicAgentLoading", "-Xshare:auto"));
        command.add("-XX:+UseSerialGC");
        command.add("-XX:TieredStopAtLevel=" + (seconds < OPTIMIZED_SECONDS_MIN ? 1 : 4));
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), JAZZER));
        command.add("--target_class=" + target.entry().getName());
        command.add("--instrumentation_includes=dev.logkv.**");
        command.add(seconds == 0 ? "-runs=" + RUNS : "-max_total_time=" + seconds);
        command.add("-seed=" + (seed + 1)); // 0 asks for a random seed
        command.addAll(Arrays.asList("-print_final_stats=1", "-timeout=" + INPUT_SECONDS_MAX));
        command.add("-max_len=" + INPUT_BYTES_MAX);
        command.add("-artifact_prefix=" + KEPT.resolve(target.format() + "-"));
        command.add("--reproducer_path=" + KEPT);
        command.add(inputs.toString());
        Path saved = FuzzCorpus.directory(target);
        if (saved != null) {
            command.add(saved.toString());
        }
        return command;
    }

    private static String executed(List<String> lines) {
        return lines.stream()
                .filter(line -> line.startsWith(EXECUTED))
                .map(line -> line.substring(EXECUTED.length()).strip())
                .findFirst()
                .orElse("?");
    }
}
