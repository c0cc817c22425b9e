package dev.logkv.tests.platform;

import static dev.logkv.build.Needs.Capability.SYMBOLIC_LINKS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.Durability;
import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.Options;
import dev.logkv.build.ChildJvm;
import dev.logkv.build.Needs;
import dev.logkv.tests.support.QuietLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the lock that prevents a second writer from opening a store, from the same process or
 * another. Also tests that a writer notices when its lock file is deleted.
 */
@Tag("slow")
class StoreLockTest {

    private static final byte[] KEY = {1};
    private static final byte[] VALUE = {2};

    @TempDir Path directory;

    @Test
    void open_heldByAnotherProcess_saysByWhom() throws IOException {
        try (ChildJvm holder = startHolder()) {
            assertThat(holder.line()).isEqualTo(LockHolder.OPEN);
            assertThatThrownBy(() -> LogKV.open(directory))
                    .isInstanceOf(LogKVException.Locked.class)
                    .hasMessageContaining("the store in " + directory + " is already open ")
                    .hasMessageContaining("process " + holder.pid() + " ");
            holder.endInput();
            assertThat(holder.exitCode()).isZero();
        }
        try (LogKV store = LogKV.open(directory)) {
            assertThat(store.get(KEY)).isEqualTo(VALUE);
        }
    }

    @Test
    void open_afterKillOfTheHolder_succeeds() throws IOException {
        try (ChildJvm holder = startHolder()) {
            assertThat(holder.line()).isEqualTo(LockHolder.OPEN);
            holder.kill();
        }
        try (LogKV store = LogKV.open(directory)) {
            assertThat(store.get(KEY)).isEqualTo(VALUE);
        }
    }

    @Test
    @Needs(SYMBOLIC_LINKS)
    void open_twiceInOneProcess_isRefusedAndLeavesTheLockAlone() throws IOException {
        Path link = Files.createSymbolicLink(directory.resolve("link"), directory);
        try (LogKV store = LogKV.open(directory)) {
            for (Path path : List.of(directory, link, directory.resolve("link/./link/."))) {
                assertThatThrownBy(() -> LogKV.open(path))
                        .isInstanceOf(LogKVException.Locked.class)
                        .hasMessageEndingWith("is already open by this process");
            }
            // The attempts must not release the lock, as closing any descriptor does on POSIX.
            try (ChildJvm other = startHolder()) {
                assertThat(other.line()).contains("process " + ProcessHandle.current().pid() + " ");
            }
            store.put(KEY, VALUE);
        }
        try (LogKV store = LogKV.open(link)) {
            assertThat(store.get(KEY)).isEqualTo(VALUE);
        }
    }

    /** Deleting the lock file lets another process open the store. */
    @Test
    void putSynced_lockFileWasDeleted_isNotAcknowledgedAndTheStoreIsReadOnly() throws IOException {
        Options synced = Options.builder().durability(Durability.SYNC).build();
        try (QuietLog ignored = new QuietLog();
                LogKV store = LogKV.open(directory, synced)) {
            store.put(KEY, VALUE);
            deleteLockFile();
            try (ChildJvm other = startHolder()) {
                assertThat(other.line()).isEqualTo(LockHolder.OPEN);
                String name = "it was opened by process " + other.pid() + " ";

                assertThatThrownBy(() -> store.put(new byte[] {3}, VALUE))
                        .isInstanceOf(LogKVException.Io.class)
                        .hasStackTraceContaining(name);

                assertThatThrownBy(() -> store.put(KEY, VALUE))
                        .isInstanceOf(LogKVException.ReadOnly.class)
                        .hasMessageContaining(name);
                assertThat(store.stats().readOnlyReason())
                        .hasValueSatisfying(reason -> assertThat(reason).contains(name));
                assertThat(store.get(KEY)).isEqualTo(VALUE);
                other.endInput();
                assertThat(other.exitCode()).isZero();
            }
        }
        try (LogKV store = LogKV.open(directory)) {
            assertThat(store.get(KEY)).isEqualTo(VALUE);
            assertThat(store.get(new byte[] {3})).isNull();
        }
    }

    /** Renames the file first, because Windows may keep the name of a deleted file that is open. */
    private void deleteLockFile() throws IOException {
        Files.delete(Files.move(directory.resolve("LOCK"), directory.resolve("gone")));
    }

    @Test
    void sync_lockFileWasDeleted_fails() throws IOException {
        Options onlyByHand = Options.builder().syncInterval(Duration.ZERO).build();
        try (QuietLog ignored = new QuietLog();
                LogKV store = LogKV.open(directory, onlyByHand)) {
            deleteLockFile();
            store.put(KEY, VALUE);
            assertThatThrownBy(store::sync)
                    .hasStackTraceContaining("its LOCK file was deleted or replaced");
            assertThatThrownBy(() -> store.put(KEY, VALUE))
                    .isInstanceOf(LogKVException.ReadOnly.class);
        }
    }

    private ChildJvm startHolder() throws IOException {
        return ChildJvm.start(LockHolder.class, List.of(), directory.toString());
    }
}
