package dev.logkv.tests.model;

import static dev.logkv.ProgressListener.NONE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Backup;
import dev.logkv.BackupStorage;
import dev.logkv.LogKVException;
import dev.logkv.encryption.TinkCipher;
import dev.logkv.engine.backup.BackupRepository;
import dev.logkv.engine.backup.repository.RepositorySite;
import dev.logkv.engine.base.fs.FileSystem;
import dev.logkv.testkit.SimulatedScheduler;
import dev.logkv.tests.backup.MemoryBucket;
import dev.logkv.tests.backup.MemoryBucket.Fault;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The object store of an {@link OperatorYear}. A kill leaves it as it is between two requests, so
 * every such state is checked: all backups must be intact, and the newest must not get older.
 */
final class YearBucket {
    private final MemoryBucket bucket = new MemoryBucket();
    private final YearSite site;
    private final boolean isEncrypted;
    private Map<String, byte[]> checked = Map.of();
    private long newest;
    private boolean isFailing;
    private final Set<String> lost = new HashSet<>();

    YearBucket(YearSite site, boolean isEncrypted) {
        this.site = site;
        this.isEncrypted = isEncrypted;
    }

    BackupRepository repository(FileSystem files) {
        return on(files, bucket.client(this::nextFault));
    }

    /** Repeats a call until the network lets it succeed, as a scheduled job would. */
    <T> T withFaults(Supplier<T> call) {
        for (int attempt = 0; ; attempt++) {
            isFailing = attempt < 3;
            try {
                return call.get();
            } catch (LogKVException.Io e) {
                assertThat(e).hasMessageContaining("injected");
                site.count("request failed");
            } finally {
                isFailing = false;
            }
        }
    }

    /**
     * Corrupts a chunk. The operator deletes what verification reports, and a backup uploads it
     * again if it can.
     */
    void corrupt() {
        bucket.deliverLate();

        String name =
                site.anyOf(
                        bucket.objects.keySet().stream()
                                .filter(object -> object.matches(".*(table|values|log)"))
                                .toList());
        bucket.flipBit(name);
        on(site.fs, bucket.client())
                .verify(NONE)
                .problems()
                .forEach(problem -> bucket.objects.remove(problem.file()));

        lost.add(name);
    }

    private Fault nextFault() {
        if (site.random.nextInt(50) == 0) {
            bucket.deliverLate();
        }
        if (!bucket.objects.equals(checked)) {
            checked = new HashMap<>(bucket.objects);
            checkAsAfterAKill();
        }
        return site.random.nextInt(25) != 0
                ? Fault.NONE
                : isFailing ? site.anyOf(List.of(Fault.values())) : Fault.REPEATED;
    }

    private void checkAsAfterAKill() {
        BackupRepository left = on(site.fs, bucket.client());
        if (newest > 0 || !left.isEmpty()) {
            Backup.Verified verified = left.verify(NONE);
            assertThat(verified.problems()).allMatch(problem -> lost.contains(problem.file()));
            long last =
                    Stream.concat(
                                    verified.sound().stream(),
                                    verified.problems().stream()
                                            .flatMap(problem -> problem.backups().stream()))
                            .max(Long::compare)
                            .orElseThrow();
            assertThat(last).isGreaterThanOrEqualTo(newest);
            newest = last;
            site.count("kill checked");
        }
    }

    private BackupRepository on(FileSystem files, BackupStorage storage) {
        var plain =
                new BackupRepository(
                        files,
                        new SimulatedScheduler(1, site.clock),
                        site.clock,
                        new RepositorySite.Remote(storage));
        return isEncrypted ? plain.encrypted(new TinkCipher(List.of(new byte[32]))) : plain;
    }
}
