package dev.logkv.tests.backup;

import static dev.logkv.ProgressListener.NONE;
import static dev.logkv.tests.backup.BackupFixture.BACKUPS;
import static dev.logkv.tests.backup.BackupSite.COPY;
import static dev.logkv.tests.backup.BackupSite.STORE;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.engine.backup.format.Chunk;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.tests.corruption.DamagedStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that a successful backup is restorable even if files that it shares with earlier backups
 * were corrupt, truncated or missing.
 */
class BackupHealingTest {

    private final BackupSite site = new BackupSite();

    @AfterEach
    void close() {
        site.fs.assertNothingLeaked();
    }

    /** Backs up a new store that has tables, both kinds of value segment, and a log. */
    private void fill(boolean isLogEmpty) {
        try (LogKV store = site.open(STORE)) {
            for (int i = 0; i < 30; i++) {
                store.put(new byte[] {2, (byte) (i % 20)}, new byte[30 * i]);
            }
            store.compact();
            store.put(new byte[] {3}, new byte[200_000]);
            store.flush();
            site.put(store, "text");
            if (isLogEmpty) {
                store.flush();
            }
        }
        site.create(STORE);
    }

    private void replace(Path path, SortedMap<String, byte[]> files) throws IOException {
        site.delete(path);
        DamagedStore.write(site.fs, path, files);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void create_healsEveryCorruptTruncatedOrMissingFile(boolean isLogEmpty) throws IOException {
        fill(isLogEmpty);
        SortedMap<String, byte[]> intact = DamagedStore.filesOf(site.fs, BACKUPS);
        for (String name : intact.keySet()) {
            for (int fault = 0; fault < 4 && !name.matches("head-.*|SEAL|.*\\.backup"); fault++) {
                SortedMap<String, byte[]> files = new TreeMap<>(intact);
                byte[] bytes = requireNonNull(intact.get(name)).clone();
                files.put(name, bytes);
                switch (fault) {
                    case 0 -> bytes[20] ^= 1;
                    case 1 -> bytes[bytes.length / 2] ^= 1;
                    case 2 -> files.put(name, Arrays.copyOf(bytes, bytes.length / 2));
                    default -> files.remove(name);
                }
                replace(BACKUPS, files);

                assertThat(site.backups.create(STORE, NONE).newBytes())
                        .isEqualTo(Chunk.named(name, bytes.length).bytes());
                assertThat(site.backups.verify(NONE).sound())
                        .as("fault %s in %s", fault, name)
                        .containsExactly(1L, 2L);
            }
        }
        assertThat(site.textOf(1)).isEqualTo("text");
    }

    @Test
    void create_ofAStoreWithACorruptSharedFile_fails_andKeepsTheIntactCopy() throws IOException {
        fill(false);
        SortedMap<String, byte[]> files = DamagedStore.filesOf(site.fs, STORE);
        for (Map.Entry<String, byte[]> file : files.entrySet()) {
            byte[] bytes = file.getValue();
            if (file.getKey().endsWith(".table") || bytes.length > 200_000) {
                int at = Math.min(bytes.length / 2, 100_000);
                bytes[at] ^= 1;
                replace(STORE, files);
                bytes[at] ^= 1;
                assertThatThrownBy(() -> site.create(STORE))
                        .isInstanceOf(LogKVException.Corruption.class)
                        .hasMessageContaining(file.getKey());
                assertThat(site.backups.verify(NONE).sound()).containsExactly(1L);
            }
        }
    }

    @Test
    void create_ofAFileThatDiffersInOneValue_doesNotShareIt() {
        site.put(STORE, "first");
        site.copy(STORE, COPY);
        long now = site.clock.millis();
        for (String text : List.of("a", "b")) {
            site.copy(COPY, STORE);
            site.clock.set(now);
            try (LogKV store = site.open(STORE)) {
                site.put(store, " ".repeat(100_000) + text + " ".repeat(100_000));
                store.flush();
            }
            site.create(STORE);
        }
        assertThat(site.textOf(1).strip()).isEqualTo("a");
        assertThat(site.textOf(2).strip()).isEqualTo("b");
    }

    @Test
    void verify_withoutACompleteBackup_isRefused() throws IOException {
        fill(false);
        try (Directory directory = site.fs.openDirectory(BACKUPS)) {
            for (String name : directory.list()) {
                if (name.matches("head-.*|SEAL|.*\\.backup")) {
                    directory.delete(name);
                }
            }
        }
        assertThatIllegalArgumentException()
                .isThrownBy(() -> site.backups.verify(NONE))
                .withMessageContaining("there are no backups");
    }
}
