package dev.logkv.tests.backup;

import static dev.logkv.ProgressListener.NONE;
import static dev.logkv.tests.backup.BackupFixture.RESTORED;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Backup;
import dev.logkv.BackupStorage;
import dev.logkv.ContinuousBackup.Policy;
import dev.logkv.Cursor;
import dev.logkv.LogKV;
import dev.logkv.Range;
import dev.logkv.build.Budget;
import dev.logkv.engine.backup.BackupRepository;
import dev.logkv.engine.backup.continuous.BackgroundBackup;
import dev.logkv.engine.backup.restore.RestorePoint;
import dev.logkv.tests.backup.MemoryBucket.Fault;
import dev.logkv.tests.support.QuietLog;
import dev.logkv.tests.support.Seeds;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Simulates an original and two copies that share a repository. Each starts, stops, pauses, loses
 * its link and writes at any moment, and a copy is also discarded and restored anew. The rules:
 *
 * <ol>
 *   <li>A restore that names no timeline has every write that a backup has reported, or fails.
 *   <li>It fails only if no store has all writes.
 *   <li>A store that was backed up once is backed up again when it runs and writes.
 *   <li>One adoption settles a dispute, for good.
 * </ol>
 */
@Tag("slow")
@Tag("portable")
class TimelineSimulationTest {
    private static final int STEPS = 40;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void threeStores_keepTheRules(boolean isDirectory) {
        try (var _ = new QuietLog()) {
            Seeds.run(0, Budget.startShare(12, 2), seed -> new Trial(seed, isDirectory).run());
        }
    }

    private static final class Trial {
        private final BackupSite site = new BackupSite();
        private final MemoryBucket bucket = new MemoryBucket();
        private final SplittableRandom random;
        private final boolean isDirectory;
        private final List<Machine> machines;
        private final BackupRepository reader;

        /** The writes of each store that has ever existed. */
        private final List<Set<String>> stores = new ArrayList<>();

        private final Set<String> reported = new TreeSet<>();
        private final List<String> story = new ArrayList<>();

        Trial(long seed, boolean isDirectory) {
            this.isDirectory = isDirectory;
            random = new SplittableRandom(seed);
            bucket.clock = site.clock;
            reader = site.backups("reader", isDirectory ? null : bucket.client());
            machines = List.of(new Machine("original"), new Machine("b"), new Machine("c"));
        }

        void run() {
            try {
                Machine original = machines.getFirst();
                stores.add(original.writes);
                original.write();
                original.start();
                pass(1);
                for (int step = 0; step < STEPS; step++) {
                    act(machines.get(random.nextInt(machines.size())));
                    pass(random.nextInt(5) == 0 ? 100 : random.nextInt(4));
                    checkRestore();
                }
                checkAllAreBackedUp();
                checkAdoption(original);
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError(e.getMessage() + "\nafter " + story, e);
            }
        }

        private void act(Machine machine) {
            switch (random.nextInt(9)) {
                case 0, 1 -> machine.start();
                case 2 -> machine.stop();
                case 3, 4 -> machine.write();
                case 5 -> machine.discard();
                case 6 -> machine.kill();
                case 7 -> machine.isPaused = machine.tell("pauses or resumes") && !machine.isPaused;
                default -> machine.isCutOff = machine.tell("toggles its link") && !machine.isCutOff;
            }
        }

        private void pass(int seconds) {
            story.add(seconds + " s");
            for (int i = 0; i < seconds; i++) {
                machines.forEach(Machine::tick);
                site.scheduler.advance(1_000);
            }
        }

        private void checkRestore() {
            Set<String> found = restore(RESTORED);
            if (found == null) {
                assertThat(stores).noneMatch(one -> stores.stream().allMatch(one::containsAll));
            } else {
                site.delete(RESTORED);
                assertThat(found).containsAll(reported);
            }
        }

        private void checkAllAreBackedUp() {
            List<Machine> accepted = machines.stream().filter(each -> each.wasBackedUp).toList();
            for (Machine machine : machines) {
                machine.isPaused = false;
                machine.isCutOff = false;
            }
            accepted.forEach(Machine::start);
            accepted.forEach(Machine::write);
            pass(150);
            checkRestore();
            assertThat(reader.verify(NONE).problems()).isEmpty();

            List<Set<String>> backups = new ArrayList<>();
            for (Backup.Entry backup : reader.list().backups()) {
                reader.restore(RESTORED, new RestorePoint.OfBackup(backup.number()), NONE);
                backups.add(read(RESTORED));
                site.delete(RESTORED);
            }
            accepted.forEach(machine -> assertThat(backups).contains(machine.writes));
        }

        private void checkAdoption(Machine original) {
            original.stop();
            original.repository.adopting().create(original.path, NONE);
            original.start();
            pass(1);
            machines.forEach(Machine::write);
            pass(100);
            assertThat(restore(RESTORED)).isEqualTo(original.writes);
            machines.forEach(Machine::stop);
            site.fs.assertNothingLeaked();
        }

        /** Restores the newest state and returns its writes, or null if that is disputed. */
        private @Nullable Set<String> restore(Path target) {
            try {
                reader.restore(target, new RestorePoint.Newest(), NONE);
            } catch (IllegalArgumentException dispute) {
                assertThat(dispute).hasMessageContaining("timeline");
                return null;
            }
            return read(target);
        }

        private Set<String> read(Path path) {
            Set<String> keys = new TreeSet<>();
            try (LogKV store = site.open(path);
                    Cursor cursor = store.scan(Range.all())) {
                while (cursor.next()) {
                    keys.add(new String(cursor.key(), UTF_8));
                }
            }
            return keys;
        }

        private final class Machine {
            final String name;
            final Path path;
            final BackupRepository repository;
            Set<String> writes = new TreeSet<>();
            boolean isPaused;
            boolean isCutOff;
            boolean wasBackedUp;
            private long sequence;
            private @Nullable BackgroundBackup backup;
            private long dueMillis;

            Machine(String name) {
                this.name = name;
                path = Path.of("/" + name);
                BackupStorage link = bucket.client(() -> isCutOff ? Fault.THROTTLED : Fault.NONE);
                repository = site.backups(name, isDirectory ? null : link);
            }

            boolean tell(String action) {
                return story.add(name + " " + action);
            }

            void start() {
                Set<String> restored = writes.isEmpty() ? restore(path) : null;
                if (restored != null) {
                    tell("is restored");
                    writes = restored;
                    stores.add(writes);
                    sequence = 0;
                }
                if (backup == null && !writes.isEmpty()) {
                    tell("starts");
                    backup = repository.unstarted(path, Policy.DEFAULT);
                    dueMillis = 0;
                }
            }

            void stop() {
                if (backup != null) {
                    tell("stops");
                    backup.finish();
                    noteStatus(backup);
                    backup = null;
                }
            }

            /** Only the end of a process releases the lock of a directory. */
            void kill() {
                if (isDirectory) {
                    stop();
                } else if (backup != null) {
                    tell("is killed");
                    boolean wasCutOff = isCutOff;
                    isCutOff = true;
                    backup.finish();
                    isCutOff = wasCutOff;
                    backup = null;
                }
            }

            void discard() {
                if (!name.equals("original") && !writes.isEmpty()) {
                    kill();
                    tell("is discarded");
                    site.delete(path);
                    writes = new TreeSet<>();
                    wasBackedUp = false;
                }
            }

            void write() {
                if (!writes.isEmpty() || name.equals("original")) {
                    String key = name + story.size();
                    tell("writes " + key);
                    try (LogKV store = site.open(path)) {
                        store.put(key.getBytes(UTF_8), BackupSite.KEY);
                        sequence = store.stats().sequence();
                    }
                    writes.add(key);
                }
            }

            void tick() {
                if (backup != null && !isPaused && dueMillis <= site.scheduler.millis()) {
                    dueMillis = site.scheduler.millis() + backup.cycle();
                    noteStatus(backup);
                }
            }

            private void noteStatus(BackgroundBackup running) {
                wasBackedUp |= running.status().hasBackup();
                if (running.status().hasBackup() && running.status().sequence() >= sequence) {
                    reported.addAll(writes);
                }
            }
        }
    }
}
