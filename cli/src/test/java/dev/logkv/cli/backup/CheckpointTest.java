package dev.logkv.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.cli.Cli;
import dev.logkv.cli.command.ExitCodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the {@code checkpoint} command and the targets that it refuses. */
class CheckpointTest {

    @TempDir Path temp;

    @Test
    void checkpoint_isAStoreOfItsOwn() {
        Path store = temp.resolve("store");
        Path copy = temp.resolve("copy");
        Cli.run("put", store, "a", "1");
        Cli.run("flush", store);
        Cli.run("put", store, "b", "2");

        Cli.Result result = Cli.run("checkpoint", store, copy);

        assertThat(result.exitCode()).as(result.err()).isZero();
        assertThat(result.out())
                .containsPattern("^copied to .*copy in .*: .* hard-linked, .* copied\n$");
        Cli.run("put", store, "a", "changed");
        Cli.run("delete", copy, "b");
        assertThat(Cli.run("scan", copy).out()).isEqualTo("a\t1\n");
        assertThat(Cli.run("scan", store).out()).isEqualTo("a\tchanged\nb\t2\n");
    }

    @Test
    void checkpoint_targetIsNoPlaceForIt_isRefused() throws IOException {
        Path store = temp.resolve("store");
        Path full = Files.createDirectory(temp.resolve("full"));
        Files.writeString(full.resolve("file"), "text");
        Cli.run("put", store, "a", "1");

        assertRefused("is not empty; copy the store into a new or empty directory", store, full);
        assertRefused("because one contains the other", store, temp);
        assertRefused("because one contains the other", store, store.resolve("copy"));
        assertThat(Cli.run("checkpoint", temp.resolve("none"), temp.resolve("copy")).exitCode())
                .isEqualTo(ExitCodes.UNUSABLE);
        assertThat(full).isDirectoryContaining(file -> file.endsWith("file"));
        assertThat(Cli.run("get", store, "a").out()).isEqualTo("1\n");
    }

    private static void assertRefused(String reason, Path store, Path target) {
        Cli.Result result = Cli.run("checkpoint", store, target);
        assertThat(result.exitCode()).isEqualTo(ExitCodes.USAGE);
        assertThat(result.err()).contains(reason);
    }
}
