package dev.logkv.tests.backup;

import static dev.logkv.ProgressListener.NONE;
import static dev.logkv.tests.backup.BackupFixture.RESTORED;
import static dev.logkv.tests.backup.BackupSite.KEY;
import static dev.logkv.tests.backup.BackupSite.STORE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.logkv.Backup;
import dev.logkv.BackupStorage;
import dev.logkv.ContinuousBackup.Policy;
import dev.logkv.Durability;
import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.engine.backup.BackupRepository;
import dev.logkv.engine.backup.continuous.BackgroundBackup;
import dev.logkv.engine.backup.restore.RestorePoint;
import dev.logkv.tests.corruption.DamagedStore;
import dev.logkv.tests.support.Interception;
import dev.logkv.tests.support.QuietLog;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests restores from an object store that is down for a while, or lacks a part of the log. */
class DamagedRestoreTest {
    private final BackupSite site = new BackupSite();
    private final MemoryBucket bucket = new MemoryBucket();
    private final BackupRepository repository = site.backups(bucket.client());
    private final QuietLog quiet = new QuietLog();
    private final List<String> warnings = new ArrayList<>();
    private final List<String> downloads = new ArrayList<>();

    @AfterEach
    void close() {
        quiet.close();
        site.fs.assertNothingLeaked();
    }

    /** Returns the repository as a client sees it whose requests fail while a condition holds. */
    private BackupRepository unavailableWhile(BooleanSupplier isDown) {
        return site.backups(
                Interception.of(
                        BackupStorage.class,
                        (ignored, method, arguments) -> {
                            if (!method.getName().equals("location") && isDown.getAsBoolean()) {
                                throw new BackupStorage.Unavailable("down", null);
                            }
                            if (method.getName().equals("get")
                                    && arguments[0].toString().matches(".*\\.(table|values|log)")) {
                                downloads.add(arguments[0].toString());
                            }
                            return Interception.call(bucket.client(), method, arguments);
                        }));
    }

    private void backUpManyFiles() {
        try (LogKV store = site.open(STORE)) {
            for (int i = 0; i < 200; i++) {
                store.put(new byte[] {2, (byte) i}, new byte[i % 2 == 0 ? 100 : 2_000]);
            }
            store.compact();
            site.put(store, "text");
        }
        repository.create(STORE, NONE);
    }

    @Test
    void restore_outlastsTenMinutesWithoutTheStorage_butNotAWrongAddress() {
        backUpManyFiles();
        long end = site.scheduler.millis() + 10 * BackupSite.MINUTE;

        assertThatThrownBy(() ->
                        site.newestText(unavailableWhile(() -> site.scheduler.millis() < end)))
                .hasMessageContaining("down");
        assertThat(
                        site.newestText(
                                unavailableWhile(() ->
                                        downloads.size() == 2 && site.scheduler.millis() < end)))
                .isEqualTo("text");
    }

    @Test
    void restore_overASlowLink_repeatsADownloadThatBreaksAfterTwentyMinutes() {
        backUpManyFiles();
        BackupRepository slow =
                site.backups(
                        Interception.of(
                                BackupStorage.class,
                                (ignored, method, arguments) -> {
                                    if (method.getName().equals("get")
                                            && arguments[0].toString().endsWith(".table")) {
                                        site.scheduler.advance(20 * BackupSite.MINUTE);
                                        if (!downloads.contains(arguments[0].toString())) {
                                            downloads.add(arguments[0].toString());
                                            throw new BackupStorage.Unavailable("reset", null);
                                        }
                                    }
                                    return Interception.call(bucket.client(), method, arguments);
                                }));

        assertThat(site.newestText(slow)).isEqualTo("text");
        assertThat(downloads).isNotEmpty();
    }

    @Test
    void restore_afterALongerOutage_downloadsOnlyWhatItLacksOrIsCorrupt() throws IOException {
        backUpManyFiles();
        site.newestText(unavailableWhile(() -> false));
        int all = downloads.size();
        assertThat(all).isGreaterThan(4);
        downloads.clear();

        assertThatThrownBy(() ->
                        unavailableWhile(() -> downloads.size() == all - 1)
                                .restore(RESTORED, new RestorePoint.Newest(), NONE))
                .hasMessageContaining("Run the restore again");
        assertThatThrownBy(() -> site.open(RESTORED)).hasMessageContaining("has not finished");
        SortedMap<String, byte[]> files = DamagedStore.filesOf(site.fs, RESTORED);
        String altered =
                files.keySet().stream()
                        .filter(name -> name.endsWith(".table"))
                        .findFirst()
                        .orElseThrow();
        files.get(altered)[50] ^= 1;
        site.delete(RESTORED);
        DamagedStore.write(site.fs, RESTORED, files);
        downloads.clear();

        assertThat(site.newestText(unavailableWhile(() -> false))).isEqualTo("text");
        assertThat(downloads)
                .as("the end of the log, the altered file and the missing one")
                .hasSize(3);
    }

    /** Backs up texts that each have a chunk of the log, and returns a time after each. */
    private List<Long> backUpChunks(List<String> chunks) {
        List<Long> times = new ArrayList<>();
        try (LogKV store = site.open(STORE)) {
            site.put(store, "in a table");
            store.flush();
            site.clock.advance(1);
            BackgroundBackup backup = repository.unstarted(STORE, Policy.DEFAULT);
            for (String text : List.of("a", "b", "c")) {
                store.put(KEY, text.getBytes(StandardCharsets.UTF_8), Durability.SYNC);
                site.run(backup, 20);
                times.add(site.clock.millis() - 10_000);
                bucket.objects.keySet().stream()
                        .filter(name -> name.endsWith(".log") && !chunks.contains(name))
                        .forEach(chunks::add);
            }
            backup.finish();
        }
        assertThat(chunks).hasSize(3);
        return times;
    }

    @ParameterizedTest
    @CsvSource({
        "0, in a table, false",
        "1, a, false",
        "2, b, false",
        "0, in a table, true",
        "1, a, true",
        "2, b, true"
    })
    void restore_withoutAChunkOfTheLog_namesTheLastPoint_whichCanBeRestored(
            int lost, String last, boolean isCorrupt) {
        List<String> chunks = new ArrayList<>();
        backUpChunks(chunks);
        if (isCorrupt) {
            bucket.flipBit(chunks.get(lost));
        } else {
            bucket.objects.remove(chunks.get(lost));
        }

        Throwable refusal = catchThrowable(() -> site.newestText(repository));
        assertThat(refusal)
                .isInstanceOf(LogKVException.Corruption.class)
                .hasMessageContaining(chunks.get(lost));
        Matcher advice =
                Pattern.compile("--until (\\S+), or --sequence (\\d+) --line 1")
                        .matcher(refusal.getMessage());
        assertThat(advice.find()).as(refusal.getMessage()).isTrue();

        assertThat(
                        site.text(
                                repository,
                                new RestorePoint.AtSequence(Long.parseLong(advice.group(2))),
                                1))
                .isEqualTo(last);
        assertThat(site.textAt(repository, Instant.parse(advice.group(1)).toEpochMilli()))
                .isEqualTo(last);
        assertThat(repository.verify(NONE).problems())
                .singleElement()
                .extracting(Backup.Problem::problem)
                .asString()
                .endsWith(advice.group());
    }

    @Test
    void restore_toATimeAroundALostChunk_isExact_orWarns_orIsRefused() {
        List<String> chunks = new ArrayList<>();
        List<Long> times = backUpChunks(chunks);
        bucket.objects.remove(chunks.getLast());
        BackupRepository lenient = repository.allowingLoss(Duration.ofSeconds(15), warnings::add);

        assertThat(site.textAt(repository, times.get(0))).isEqualTo("a");
        assertThatThrownBy(() -> site.textAt(repository, times.get(1)))
                .hasMessageContaining("the last point");
        assertThatThrownBy(() -> site.textAt(lenient, times.get(2)))
                .hasMessageContaining("the last point");
        assertThat(warnings).isEmpty();

        assertThat(site.textAt(lenient, times.get(1))).isEqualTo("b");
        assertThat(warnings).singleElement().asString().contains("ends early", chunks.getLast());
    }
}
