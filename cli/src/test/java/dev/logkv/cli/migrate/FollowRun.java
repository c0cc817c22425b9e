package dev.logkv.cli.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.cli.Cli;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** A run of {@code migrate --follow} on another thread. */
final class FollowRun {
    private final Path file;
    private final CompletableFuture<Cli.Result> result;

    FollowRun(Path directory, Server source, Server target, Object... options) {
        file = directory.resolve("cutover");
        Object[] all =
                Stream.concat(
                                Stream.of("--follow", "--json", "--cutover-file", file),
                                Stream.of(options))
                        .toArray();
        result =
                CompletableFuture.supplyAsync(
                        () -> Servers.migrate(source, target, all),
                        Thread.ofPlatform().daemon()::start);
    }

    /** Waits for a condition, and fails if the command ends first. */
    void await(BooleanSupplier condition) throws InterruptedException {
        Servers.await(() -> {
            assertThat(result.getNow(null)).isNull();
            return condition.getAsBoolean();
        });
    }

    Cli.Result cutOver() throws IOException {
        Files.createFile(file);
        return result.join();
    }

    Cli.Result assertCutsOver() throws IOException {
        Cli.Result end = cutOver();
        assertThat(end.exitCode()).as(end.err()).isZero();
        return end;
    }
}
