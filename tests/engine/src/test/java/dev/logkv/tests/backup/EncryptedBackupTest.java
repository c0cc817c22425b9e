package dev.logkv.tests.backup;

import static dev.logkv.ProgressListener.NONE;
import static dev.logkv.tests.backup.BackupSite.STORE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.Backup;
import dev.logkv.ContinuousBackup;
import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.encryption.TinkCipher;
import dev.logkv.engine.backup.BackupRepository;
import dev.logkv.engine.backup.restore.RestorePoint;
import dev.logkv.tests.corruption.DamagedStore;
import dev.logkv.tests.support.QuietLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests encrypted repositories with wrong keys, rotated keys, and altered, swapped or missing
 * objects.
 */
class EncryptedBackupTest {
    private static final String SECRET = "a secret value";

    private final BackupSite site = new BackupSite();
    private final MemoryBucket bucket = new MemoryBucket();
    private final BackupRepository remote = site.backups(bucket.client());

    private static TinkCipher keys(int... numbers) {
        return new TinkCipher(
                IntStream.of(numbers)
                        .mapToObj(number -> ByteBuffer.allocate(32).putInt(number).array())
                        .toList());
    }

    @BeforeEach
    void fill() {
        try (LogKV store = site.open(STORE)) {
            store.put(
                    SECRET.getBytes(StandardCharsets.UTF_8),
                    SECRET.repeat(100).getBytes(StandardCharsets.UTF_8));
            store.compact();
            site.put(store, SECRET);
        }
    }

    @AfterEach
    void close() {
        site.fs.assertNothingLeaked();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void keys_hideTheData_areRequired_andCanBeRotated(boolean isDirectory) throws IOException {
        BackupRepository plain = isDirectory ? site.backups : remote;
        plain.encrypted(keys(1)).create(STORE, NONE);

        Map<String, byte[]> objects =
                isDirectory ? DamagedStore.filesOf(site.fs, BackupFixture.BACKUPS) : bucket.objects;
        assertThat(objects.values())
                .isNotEmpty()
                .noneMatch(bytes ->
                        new String(bytes, StandardCharsets.ISO_8859_1)
                                .matches("(?s).*(secret|/store).*"));
        assertThat(plain.encrypted(keys(1)).create(STORE, NONE).newBytes()).isZero();
        assertThatThrownBy(plain::isEmpty).hasMessageContaining("are encrypted");
        assertThatThrownBy(() -> plain.create(STORE, NONE)).hasMessageContaining("are encrypted");
        assertThatThrownBy(() -> plain.encrypted(keys(2)).create(STORE, NONE))
                .hasMessageContaining("wrong key");
        assertThatThrownBy(() -> site.newestText(plain.encrypted(keys(2))))
                .hasMessageContaining("wrong key");

        plain.encrypted(keys(2, 1)).create(STORE, NONE);
        assertThat(plain.encrypted(keys(2, 1)).verify(NONE).sound()).containsExactly(1L, 2L, 3L);
        assertThat(plain.encrypted(keys(2)).verify(NONE).sound()).containsExactly(3L);
        assertThat(plain.encrypted(keys(2)).verify(NONE).problems())
                .hasSize(2)
                .allMatch(Backup.Problem::lacksKey);
        assertThatThrownBy(
                        () -> site.text(plain.encrypted(keys(2)), new RestorePoint.OfBackup(1), 0))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("a key is missing")
                .hasMessageNotContaining("corrupt");
        plain.encrypted(keys(2, 1)).prune(1);
        assertThat(plain.encrypted(keys(2)).verify(NONE).problems()).isEmpty();
        assertThat(site.newestText(plain.encrypted(keys(2)))).isEqualTo(SECRET);
    }

    @Test
    void key_forAPlainRepository_isRefused() {
        for (BackupRepository plain : List.of(site.backups, remote)) {
            plain.create(STORE, NONE);
            assertThatThrownBy(() -> site.newestText(plain.encrypted(keys(1))))
                    .hasMessageContaining("are not encrypted");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void restore_withAnyObjectAlteredSwappedOrMissing_failsAndLeavesNothing(boolean isEncrypted) {
        BackupRepository repository = isEncrypted ? remote.encrypted(keys(1)) : remote;
        repository.create(STORE, NONE);
        NavigableMap<String, byte[]> intact = new TreeMap<>(bucket.objects);
        intact.remove("SEAL"); // it has no data
        for (String name : intact.keySet()) {
            byte[] other =
                    intact.get(
                            Objects.requireNonNullElse(intact.higherKey(name), intact.firstKey()));
            for (int fault = 0; fault < 4; fault++) {
                switch (fault) {
                    case 0 -> bucket.flipBit(name);
                    case 1 -> bucket.objects.put(name, other);
                    case 2 -> bucket.objects.put(name, Arrays.copyOf(intact.get(name), 60));
                    default -> bucket.objects.remove(name);
                }
                boolean isHead = name.startsWith("head-");

                assertThatThrownBy(() -> site.newestText(repository))
                        .as("fault %s in %s", fault, name)
                        .isInstanceOf(LogKVException.Corruption.class)
                        .hasMessageContaining(isHead ? "head-" : name);
                assertThat(site.fs.isDirectory(BackupFixture.RESTORED)).isFalse();
                assertThat(repository.isEmpty()).isFalse();
                assertThat(repository.verify(NONE).isSound()).isFalse();
                if (isHead) {
                    assertThat(site.text(repository, new RestorePoint.OfBackup(1), 0))
                            .isEqualTo(SECRET);
                }
                bucket.objects.putAll(intact);
            }
        }
    }

    @Test
    void retention_keepsBackupsWhoseKeyIsMissing_untilTheyAreTooOld() {
        remote.encrypted(keys(1)).create(STORE, NONE);
        BackupRepository both = remote.encrypted(keys(2, 1));
        both.create(STORE, NONE);
        try (var ignored = new QuietLog()) {
            for (int days : List.of(1, 8)) {
                site.clock.advance(Duration.ofDays(days).toMillis());
                var backup =
                        remote.encrypted(keys(2)).unstarted(STORE, ContinuousBackup.Policy.DEFAULT);
                backup.cycle();
                backup.finish();

                assertThat(both.verify(NONE).sound().contains(1L)).isEqualTo(days == 1);
            }
        }
    }
}
