package dev.logkv.tests.crash;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Assumptions;

/**
 * Runs a {@link WorkloadWriter} under {@code strace}, to list the system calls that change files or
 * print output, or to kill it just before one of them takes effect.
 */
final class CallTrace {

    /** A question mark makes strace ignore a call that this platform lacks. */
    private static final String CALLS =
            "?open,openat,write,pwrite64,?pwritev,ftruncate,fallocate,fsync,fdatasync,?msync,"
                    + "?rename,?renameat,?renameat2,?unlink,unlinkat,?mkdir,mkdirat,?rmdir";

    private static final Pattern LINE = Pattern.compile("(\\d+) +(\\w+)\\((.*)");

    private CallTrace() {}

    /**
     * One system call of one thread.
     *
     * @param name the name of the system call
     * @param nth its number among the thread's calls of this name, from 1
     * @param text the arguments and result, as strace prints them
     */
    record Call(String name, int nth, String text) {

        @Override
        public String toString() {
            return name + " " + nth + ": " + text;
        }
    }

    /** Skips the test if strace is missing or not permitted to trace. */
    static void assumePossible() {
        int exit;
        try {
            exit =
                    new ProcessBuilder("strace", "-f", "-o", "/dev/null", "true")
                            .redirectErrorStream(true)
                            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                            .start()
                            .onExit()
                            .join()
                            .exitValue();
        } catch (IOException e) {
            exit = -1; // not installed
        }
        Assumptions.assumeTrue(
                exit == 0, "strace is missing, or may not trace here; no JVM is killed at a call");
    }

    /** Returns a command prefix that logs the traced calls. */
    static List<String> counting(Path log) {
        return List.of("strace", "-f", "-o", log.toString(), "-e", "trace=" + CALLS);
    }

    /**
     * Returns a command prefix that logs the traced calls and kills the process at the given one.
     */
    static List<String> killingAt(Call call, Path log) {
        List<String> command = new ArrayList<>(counting(log));
        command.add("-e");
        command.add("inject=%s:signal=KILL:when=%s".formatted(call.name(), call.nth()));
        return command;
    }

    /**
     * Parses a trace and returns the calls of the workload's thread, from the start of the
     * workload. An open is included only if it may create a file.
     */
    static List<Call> read(Path log) throws IOException {
        List<Call> calls = new ArrayList<>();
        Map<String, Integer> counts = new HashMap<>();
        String thread = null;
        for (String line : Files.readAllLines(log)) {
            Matcher match = LINE.matcher(line);
            if (!match.matches()) {
                continue;
            }
            String name = match.group(2);
            String text = match.group(3);
            int nth = counts.merge(match.group(1) + " " + name, 1, Integer::sum);
            if (thread != null) {
                boolean opens = name.startsWith("open");
                if (match.group(1).equals(thread) && (!opens || text.contains("O_CREAT"))) {
                    calls.add(new Call(name, nth, text));
                }
            } else if (name.equals("write") && text.startsWith("1, \"" + WorkloadWriter.BEGIN)) {
                thread = match.group(1);
            }
        }
        return calls;
    }
}
