package dev.logkv.tests.cluster.harness;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.stream.Stream;

/** Runs programs of the operating system. */
public final class Programs {
    private Programs() {}

    /** Runs a program to its end, and asserts that it succeeds. */
    public static void run(Object... command) {
        List<String> words = Stream.of(command).map(Object::toString).toList();
        try {
            Process process = new ProcessBuilder(words).redirectErrorStream(true).start();
            String output = new String(process.getInputStream().readAllBytes(), UTF_8);
            assertThat(process.onExit().join().exitValue()).as("%s: %s", words, output).isZero();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
