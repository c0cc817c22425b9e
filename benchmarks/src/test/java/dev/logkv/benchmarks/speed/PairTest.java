package dev.logkv.benchmarks.speed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import dev.logkv.benchmarks.server.Sandbox;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tiny pairs of real processes. A build without a jar runs the engine of this class path. */
@Tag("slow")
@EnabledOnOs(OS.LINUX)
class PairTest {

    @TempDir private Path directory;

    @Test
    void run_puts_measuresBothProcesses() throws Exception {
        Sample sample = run(directory);

        assertThat(sample.warm().operations()).isEqualTo(50L * Workload.PUT.warmSlices);
        assertThat(new Usage[] {sample.cold().checkout(), sample.cold().base()})
                .allSatisfy(usage ->
                        assertThat(usage.cpuSeconds()).isGreaterThan(usage.compilerSeconds()))
                .allSatisfy(usage -> assertThat(usage.compilerSeconds()).isPositive());
        assertThat(sample.warm().base().writtenBytes())
                .isGreaterThan(116 * sample.warm().operations());
        // Each put gets a new key and a new value.
        assertThat(sample.warm().base().allocatedBytes())
                .isGreaterThan(116 * sample.warm().operations())
                .isLessThan(sample.cold().base().allocatedBytes());
    }

    @Test
    void run_aBrokenBase_failsAndNamesIt() throws IOException {
        Path jar = directory.resolve("broken").resolve(EngineInstance.JAR);
        Files.createDirectories(jar.getParent());
        try (var out = new JarOutputStream(Files.newOutputStream(jar))) {
            out.putNextEntry(new JarEntry("dev/logkv/Options.class"));
            out.write(new byte[16]);
        }

        assertThatIOException()
                .isThrownBy(() -> run(directory.resolve("broken")))
                .withMessageContainingAll("the base: ", "ClassFormatError");
    }

    private Sample run(Path base) throws IOException, InterruptedException {
        try (var sandbox = Sandbox.create(directory, Duration.ofMinutes(1))) {
            return Pair.run(
                    new Pair.Builds(sandbox, directory, base, sandbox.newDirectory(), 0.001),
                    Workload.PUT,
                    0);
        }
    }
}
