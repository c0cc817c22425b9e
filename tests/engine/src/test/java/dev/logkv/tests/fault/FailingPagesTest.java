package dev.logkv.tests.fault;

import static dev.logkv.build.Needs.Capability.PROC;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.Budget;
import dev.logkv.build.ChildJvm;
import dev.logkv.build.Effort;
import dev.logkv.build.Needs;
import dev.logkv.tests.support.Seeds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests that a read of an unreadable memory-mapped page throws an I/O exception, rather than
 * crashing the JVM or returning wrong data. Runs {@link FailingPages} under both JIT compilers, C1
 * and C2.
 */
@Tag("slow")
@Needs(PROC)
class FailingPagesTest {

    /** JVM options that compile the read path early and synchronously. */
    private static final List<String> COMPILED =
            List.of(
                    "-Xbatch",
                    "-XX:Tier3InvocationThreshold=100",
                    "-XX:Tier3MinInvocationThreshold=50",
                    "-XX:Tier3CompileThreshold=200",
                    "-XX:Tier4InvocationThreshold=1000",
                    "-XX:Tier4MinInvocationThreshold=200",
                    "-XX:Tier4CompileThreshold=2000",
                    "-XX:-CreateCoredumpOnCrash");

    @TempDir Path directory;

    @ParameterizedTest
    @CsvSource({
        "-XX:TieredStopAtLevel=1, LZ4",
        "-XX:TieredStopAtLevel=4, NONE",
        "-XX:TieredStopAtLevel=4, ZSTD"
    })
    @Tag("long")
    void read_ofPagesThatFail_givesTheRightValueOrIo(String compiler, String compression) {
        Seeds.run(1, Budget.startShare(1, 2), seed -> read(compiler, compression, seed));
    }

    private void read(String compiler, String compression, long seed) throws IOException {
        List<String> options = new ArrayList<>(COMPILED);
        options.add(compiler);
        options.add("-XX:ErrorFile=" + directory.resolve("crash.log"));
        try (ChildJvm child =
                ChildJvm.start(
                        FailingPages.class,
                        options,
                        Files.createDirectory(directory.resolve("seed-" + seed)).toString(),
                        String.valueOf(seed),
                        String.valueOf(Effort.of(1, 4)),
                        compression)) {
            List<String> lines = child.limited(child::lines);

            assertThat(child.exitCode()).as("%s", lines).isZero();
            assertThat(lines).singleElement().asString().startsWith("failed [");
            if (Seeds.areFixed()) {
                assertThat(lines.getFirst()).matches("failed \\[[1-9].*").doesNotContain(" 0");
            }
        }
    }
}
