package dev.logkv.engine.base.fs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests reading cgroup limits from a fake hierarchy of ordinary files. */
class ControlGroupTest {

    @TempDir Path temp;

    private Path root;
    private Path membership;

    @BeforeEach
    void createGroups() throws IOException {
        root = temp.resolve("cgroup");
        Files.createDirectories(root.resolve("pod/container"));
        membership = Files.writeString(temp.resolve("self"), "4:memory:/old\n0::/pod/container\n");
    }

    @Test
    void memoryBytes_noLimitAnywhere_isUnlimited() throws IOException {
        limit("pod/container/memory.max", "max");
        assertThat(memoryBytes()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void memoryBytes_limitOfAGroupAround_counts() throws IOException {
        limit("pod/container/memory.max", "max");
        limit("pod/memory.max", "1000");
        assertThat(memoryBytes()).isEqualTo(1000);
    }

    @Test
    void memoryBytes_severalLimits_isTheLeast() throws IOException {
        limit("pod/container/memory.max", "3000");
        limit("pod/container/memory.high", "2000");
        limit("pod/memory.max", "4000");
        assertThat(memoryBytes()).isEqualTo(2000);
    }

    @Test
    void memoryBytes_groupIsOutsideOfWhatIsMounted_isTheLimitOfTheOutermost() throws IOException {
        Files.writeString(membership, "0::/../../elsewhere\n");
        limit("memory.max", "5000");
        Files.writeString(temp.resolve("memory.max"), "1");
        assertThat(memoryBytes()).isEqualTo(5000);
    }

    @Test
    void memoryBytes_noControlGroups_isUnlimited() throws IOException {
        Files.delete(membership);
        assertThat(memoryBytes()).isEqualTo(Long.MAX_VALUE);
    }

    private void limit(String file, String value) throws IOException {
        Files.writeString(root.resolve(file), value + "\n");
    }

    private long memoryBytes() {
        return ControlGroup.memoryBytes(membership, root);
    }
}
