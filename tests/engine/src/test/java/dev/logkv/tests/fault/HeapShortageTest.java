package dev.logkv.tests.fault;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.ChildJvm;
import dev.logkv.build.Effort;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Fills the heap of a real JVM again and again, under {@link ShortHeapProgram}'s stores. */
@Tag("long")
class HeapShortageTest {

    @TempDir private Path temp;

    @ParameterizedTest
    @ValueSource(strings = {"-XX:+UseSerialGC", "-XX:+UseG1GC"})
    void stores_withAFeedAndABackup_outliveHeapShortages(String collector) throws IOException {
        List<String> options =
                List.of("-Xmx48m", "-XX:-UseSerialGC", collector, "-XX:TieredStopAtLevel=4");
        String shortages = String.valueOf(Effort.of(2, 50));
        try (ChildJvm child =
                ChildJvm.start(ShortHeapProgram.class, options, temp.toString(), shortages)) {
            assertThat(child.lines()).containsExactly("survived " + shortages);
        }
    }
}
