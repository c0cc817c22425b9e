package dev.logkv.tests.model;

import static dev.logkv.ProgressListener.NONE;
import static dev.logkv.tests.backup.BackupFixture.BACKUPS;
import static dev.logkv.tests.backup.BackupFixture.RESTORED;
import static dev.logkv.tests.model.YearSite.STORE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.Backup;
import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.engine.backup.BackupRepository;
import dev.logkv.engine.backup.repository.RepositorySite;
import dev.logkv.engine.backup.restore.RestorePoint;
import dev.logkv.engine.base.fs.FileSystem;
import dev.logkv.testkit.SimulatedScheduler;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/** The backup repository of an {@link OperatorYear}, and the model of what it must restore. */
final class YearBackups {

    /** Restores aim at this many of the latest points in time; older ones are mostly pruned. */
    private static final int RECENT = 80;

    /** The contents of the production store at a time when the clock was correct. */
    private record Point(long millis, Map<String, String> content) {}

    private final YearSite site;
    private final List<Point> points = new ArrayList<>();

    /**
     * The scheduled backups that must still exist, by number, with their content. That is null for
     * one that grew under {@code follow}.
     */
    private final NavigableMap<Long, Map<String, String>> scheduled = new TreeMap<>();

    /** Backups up to this number may need a file that was corrupted. */
    private long suspectUpTo;

    /** Null if the repository is a directory. */
    private final YearBucket bucket;

    YearBackups(YearSite site, YearBucket bucket) {
        this.bucket = bucket;
        this.site = site;
        repository().keepLog(STORE, 1 << 30);
    }

    /** Records the current time and contents, as a target for later restores. */
    void notePoint() {
        points.add(new Point(site.clock.millis(), new TreeMap<>(site.model)));
    }

    /** Creates a backup and checks that it restores, whatever happened to the repository before. */
    void create() throws IOException {
        site.db().sync();
        long before = scheduled.isEmpty() ? 0 : scheduled.lastKey();
        long number = withFaults(() -> repository().create(STORE, NONE)).number();
        if (bucket != null) { // a call that failed may have committed a backup
            repository().list().backups().stream()
                    .filter(entry -> entry.number() > before && !entry.isExtra())
                    .forEach(entry -> scheduled.put(entry.number(), new TreeMap<>(site.model)));
        }
        scheduled.put(number, new TreeMap<>(site.model));
        check(repository(), new RestorePoint.Newest(), site.model);
        site.count("backup restored");
    }

    /**
     * Runs a continuous backup during some work and an idle period. The middle of the idle period
     * must be restorable.
     */
    void follow(Runnable work, boolean isClockTrusted) throws IOException {
        site.db().sync();
        List<Long> numbers = new ArrayList<>();
        repository()
                .follow(
                        STORE,
                        Duration.ofDays(1),
                        Integer.MAX_VALUE,
                        made -> {
                            numbers.add(made.number());
                            if (numbers.size() <= 2) {
                                work.run();
                            }
                            return numbers.size() < 14;
                        },
                        NONE);
        scheduled.put(numbers.getFirst(), null);
        check(repository(), new RestorePoint.Newest(), site.model);
        if (isClockTrusted) {
            check(repository(), new RestorePoint.AtTime(site.clock.millis() - 6_000), site.model);
            site.count("idle time restored");
        }
    }

    void prune() {
        int keep = site.random.nextInt(2, 7);
        withFaults(() -> repository().prune(keep));
        while (scheduled.size() > keep) {
            scheduled.pollFirstEntry();
        }
        assertThat(repository().list().backups())
                .extracting(Backup.Entry::number)
                .containsAll(scheduled.keySet());
    }

    /** Restores a scheduled backup, sometimes while another process prunes. */
    void restoreByNumber() throws IOException {
        long number = site.anyOf(List.copyOf(scheduled.keySet()));
        Map<String, String> expected = scheduled.get(number);
        if (expected == null) {
            return;
        }
        boolean isSound = repository().verify(NONE).sound().contains(number);
        assertThat(isSound || number <= suspectUpTo).as("backup %s is sound", number).isTrue();
        boolean prunes = site.random.nextBoolean();
        FileSystem files =
                site.observed(directory -> {
                    if (prunes && directory.path().equals(RESTORED)) {
                        prune();
                    }
                });
        try {
            check(repository(files), new RestorePoint.OfBackup(number), expected);
        } catch (LogKVException.Corruption e) {
            if (isSound) {
                throw e;
            }
            site.count("corrupt backup refused");
        } catch (IllegalArgumentException e) {
            // Only a directory has a lock for readers.
            if (bucket == null || scheduled.containsKey(number)) {
                throw e;
            }
        }
    }

    /**
     * Restores a recent point in time, which gives production's state at that time or a refusal.
     */
    void restoreByTime() throws IOException {
        Point point =
                site.anyOf(points.subList(Math.max(0, points.size() - RECENT), points.size()));
        try {
            check(repository(), new RestorePoint.AtTime(point.millis()), point.content());
            site.count("time restored");
        } catch (IllegalArgumentException e) {
            assertThat(e).hasMessageFindingMatch("ambiguous|do not cover|did not exist");
            site.count("time refused");
        } catch (LogKVException.Corruption e) {
            if (suspectUpTo == 0 || repository().verify(NONE).isSound()) {
                throw e;
            }
        }
    }

    /**
     * Replaces the stopped production store by an intact backup, and returns whether one exists.
     */
    boolean restoreIntoPlace() throws IOException {
        List<Long> intact =
                scheduled.tailMap(suspectUpTo, false).keySet().stream()
                        .filter(number -> scheduled.get(number) != null)
                        .toList();
        if (intact.isEmpty()) {
            return false;
        }
        long number = site.anyOf(intact);
        site.empty(STORE);
        repository().restore(STORE, new RestorePoint.OfBackup(number), NONE);
        site.resetModel(scheduled.get(number));
        site.count("production restored");
        return true;
    }

    void corrupt() throws IOException {
        create();
        if (bucket != null) {
            bucket.corrupt();
        } else {
            for (String kind : List.of("table", "values", "log")) {
                site.flipBit(BACKUPS, ".*\\." + kind);
            }
        }
        suspectUpTo = scheduled.lastKey();
        if (site.random.nextBoolean()) {
            create(); // while the store still has the same files
        }
    }

    void checkRefuses(Path copy) {
        assertThatThrownBy(() -> repository().create(copy, NONE))
                .isInstanceOf(IllegalArgumentException.class);
    }

    private void check(BackupRepository from, RestorePoint moment, Map<String, String> expected)
            throws IOException {
        withFaults(() -> from.restore(RESTORED, moment, NONE));
        try (LogKV restored = site.open(site.fs, RESTORED).db()) {
            YearSite.assertSame("the restore of " + moment, YearSite.content(restored), expected);
        } catch (RuntimeException e) {
            throw new AssertionError("the restore of " + moment + " cannot be read", e);
        }
        site.delete(RESTORED);
    }

    private <T> T withFaults(Supplier<T> call) {
        return bucket == null ? call.get() : bucket.withFaults(call);
    }

    private BackupRepository repository() {
        return repository(site.fs);
    }

    private BackupRepository repository(FileSystem files) {
        return bucket != null
                ? bucket.repository(files)
                : new BackupRepository(
                        files,
                        new SimulatedScheduler(1, site.clock),
                        site.clock,
                        new RepositorySite.Local(BACKUPS));
    }
}
