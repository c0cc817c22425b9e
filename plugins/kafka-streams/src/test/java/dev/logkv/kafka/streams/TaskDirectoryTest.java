package dev.logkv.kafka.streams;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.Litter;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TaskDirectoryTest {
    @Test
    void bucketsOf_amongTheSystemsFiles_findsAllStores(@TempDir Path instance) throws IOException {
        var task = new TaskDirectory(instance.resolve("0_1"));
        task.assign("counts", "first");
        Litter.scatter(instance);
        task.assign("._named-like-a-twin", "second");

        assertThat(TaskDirectory.bucketsOf(instance)).contains("first", "second");
    }
}
