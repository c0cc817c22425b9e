package dev.logkv.engine.base.fs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.SplittableRandom;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PositionalReaderTest {
    private static final int FILE_BYTES = 100_001;

    @TempDir private Path path;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void read_anyRangeOnAnInterruptedThread_returnsItsBytes(boolean isDirect) throws IOException {
        SplittableRandom random = new SplittableRandom(1);
        byte[] content = new byte[FILE_BYTES];
        random.nextBytes(content);
        Files.write(path.resolve("f"), content);
        try (Directory directory = new DiskFileSystem().openDirectory(path)) {
            PositionalReader reader = directory.openReader("f", isDirect);
            Thread.currentThread().interrupt();
            for (int i = 0; i < 100; i++) {
                int from = random.nextInt(FILE_BYTES);
                int to = i % 4 == 0 ? FILE_BYTES : random.nextInt(from, FILE_BYTES);
                byte[] read = new byte[to - from];
                assertThat(reader.read(from, read)).isTrue();
                assertThat(read).isEqualTo(Arrays.copyOfRange(content, from, to));
            }
            assertThat(Thread.interrupted()).isTrue();
            assertThat(reader.read(FILE_BYTES - 1, new byte[2])).isFalse();
            assertThat(reader.read(10L * FILE_BYTES, new byte[1])).isFalse();

            reader.close();
            assertThatThrownBy(() -> reader.read(0, new byte[1])).isInstanceOf(IOException.class);
        }
    }
}
