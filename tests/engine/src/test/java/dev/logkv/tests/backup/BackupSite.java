package dev.logkv.tests.backup;

import static dev.logkv.ProgressListener.NONE;
import static dev.logkv.tests.backup.BackupFixture.BACKUPS;
import static dev.logkv.tests.backup.BackupFixture.RESTORED;
import static java.util.Objects.requireNonNull;

import dev.logkv.Backup;
import dev.logkv.BackupStorage;
import dev.logkv.Compression;
import dev.logkv.LogKV;
import dev.logkv.build.LeadingReplica;
import dev.logkv.engine.backup.BackupRepository;
import dev.logkv.engine.backup.continuous.BackgroundBackup;
import dev.logkv.engine.backup.repository.RepositorySite;
import dev.logkv.engine.backup.restore.RestorePoint;
import dev.logkv.engine.base.fs.FileSystem;
import dev.logkv.engine.serving.Leader;
import dev.logkv.engine.serving.Upkeep;
import dev.logkv.testkit.Compressed;
import dev.logkv.testkit.SimulatedScheduler;
import dev.logkv.testkit.SimulatedStore;
import dev.logkv.testkit.VirtualClock;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import dev.logkv.tests.corruption.DamagedStore;
import dev.logkv.tests.corruption.SmallTrees;
import dev.logkv.tests.support.Interception;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Test fixture: a backup repository, and stores that each keep one string under a fixed key, on a
 * simulated file system. The string identifies the state that a restore returns.
 */
public final class BackupSite {

    public static final Path STORE = SimulatedStore.PATH;
    static final Path COPY = Path.of("/copy");
    static final long MINUTE = 60_000;
    public static final byte[] KEY = {1};

    public final SimulatedFileSystem fs = SimulatedFileSystem.inMemory();
    final VirtualClock clock = new VirtualClock();
    final SimulatedScheduler scheduler = new SimulatedScheduler(1, clock);
    public final BackupRepository backups = backups(fs);
    private final Map<BackgroundBackup, Long> dueMillis = new IdentityHashMap<>();

    BackupRepository backups(FileSystem on) {
        return new BackupRepository(on, scheduler, clock, new RepositorySite.Local(BACKUPS));
    }

    BackupRepository backups(BackupStorage storage) {
        return new BackupRepository(fs, scheduler, clock, new RepositorySite.Remote(storage));
    }

    /** Returns a repository as another machine sees it: the directory if there is no storage. */
    BackupRepository backups(String host, @Nullable BackupStorage storage) {
        FileSystem named =
                Interception.of(
                        FileSystem.class,
                        (_, method, arguments) ->
                                method.getName().equals("host")
                                        ? host
                                        : Interception.call(fs, method, arguments));
        return new BackupRepository(
                named,
                scheduler,
                clock,
                storage == null
                        ? new RepositorySite.Local(BACKUPS)
                        : new RepositorySite.Remote(storage));
    }

    public LogKV open(Path path) {
        return SimulatedStore.open(
                        fs,
                        path,
                        Compressed.with(SmallTrees.OPTIONS, Compression.NONE),
                        BackupFixture.SHAPE,
                        BackupFixture.SEED,
                        clock,
                        Arena::allocate)
                .db();
    }

    /** Writes the text and advances the clock by two minutes; returns the time halfway through. */
    public long put(LogKV store, String text) {
        store.put(KEY, text.getBytes(StandardCharsets.UTF_8));
        store.sync();
        clock.advance(2 * MINUTE);
        return clock.millis() - MINUTE;
    }

    public long put(Path path, String text) {
        try (LogKV store = open(path)) {
            return put(store, text);
        }
    }

    /** Returns a text that does not compress. */
    static String noise(int length) {
        return new SplittableRandom(length)
                .ints(length, '!', '~')
                .mapToObj(Character::toString)
                .collect(Collectors.joining());
    }

    public long create(Path path) {
        long number = backups.create(path, NONE).number();
        clock.advance(MINUTE);
        return number;
    }

    /** Runs continuous backup on an hourly schedule while {@code step} accepts the cycle number. */
    void follow(int keep, IntPredicate step) {
        int[] cycle = {0};
        backups.follow(STORE, Duration.ofHours(1), keep, ignored -> step.test(cycle[0]++), NONE);
    }

    void shiftClock(long millis) {
        clock.set(clock.millis() + millis);
    }

    String textAt(long millis) {
        return text(new RestorePoint.AtTime(millis), RestorePoint.ANY_LINE);
    }

    public String newestText() {
        return text(new RestorePoint.Newest(), RestorePoint.ANY_LINE);
    }

    String textOf(long backup) {
        return text(new RestorePoint.OfBackup(backup), RestorePoint.ANY_LINE);
    }

    String newestText(BackupRepository from) {
        return text(from, new RestorePoint.Newest(), RestorePoint.ANY_LINE);
    }

    String textAt(BackupRepository from, long millis) {
        return text(from, new RestorePoint.AtTime(millis), RestorePoint.ANY_LINE);
    }

    String text(RestorePoint moment, int line) {
        return text(backups, moment, line);
    }

    String text(BackupRepository from, RestorePoint moment, int line) {
        from.restore(RESTORED, moment, line, NONE);
        try (LogKV store = open(RESTORED)) {
            return new String(requireNonNull(store.get(KEY)), StandardCharsets.UTF_8);
        } finally {
            delete(RESTORED);
        }
    }

    /** Runs cycles of a continuous backup, with their pauses. */
    void run(BackgroundBackup backup, int cycles) {
        for (int i = 0; i < cycles; i++) {
            scheduler.advance(backup.cycle());
        }
    }

    /** Runs backups side by side, each with its own pauses. */
    void runTogether(int seconds, BackgroundBackup... running) {
        for (int i = 0; i < seconds; i++) {
            for (BackgroundBackup backup : running) {
                if (dueMillis.getOrDefault(backup, 0L) <= scheduler.millis()) {
                    dueMillis.put(backup, scheduler.millis() + backup.cycle());
                }
            }
            scheduler.advance(1_000);
        }
    }

    /** Deletes a key as a server's expiry does. */
    void expire(Path path, Upkeep upkeep) {
        try (LogKV store = open(path)) {
            upkeep.write(
                    store,
                    () -> {
                        store.delete(new byte[] {2});
                        return 1;
                    });
        }
    }

    List<Long> numbers() {
        return backups.list().backups().stream().map(Backup.Entry::number).toList();
    }

    /** Replaces directory {@code to} with a copy of {@code from}. */
    void copy(Path from, Path to) {
        delete(to);
        try {
            DamagedStore.write(fs, to, DamagedStore.filesOf(fs, from));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void delete(Path path) {
        try {
            BackupFixture.delete(fs, path);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Returns the repository of a shard's leader that is always up to date, and always backs up.
     */
    BackupRepository leading(BackupRepository root, Leader leader) {
        return root.asReplica(new LeadingReplica(leader, clock));
    }
}
