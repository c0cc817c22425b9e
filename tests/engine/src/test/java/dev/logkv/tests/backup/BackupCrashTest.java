package dev.logkv.tests.backup;

import static dev.logkv.Durability.SYNC;
import static dev.logkv.tests.backup.BackupFixture.RESTORED;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Backup;
import dev.logkv.LogKVException;
import dev.logkv.ProgressListener;
import dev.logkv.engine.backup.BackupRepository;
import dev.logkv.engine.backup.restore.RestorePoint;
import dev.logkv.testkit.SimulatedStore;
import dev.logkv.testkit.crash.Change;
import dev.logkv.testkit.crash.StoreAction;
import dev.logkv.testkit.crash.WorkloadScript;
import dev.logkv.testkit.fs.CrashImage;
import dev.logkv.testkit.fs.CrashOptions;
import dev.logkv.testkit.fs.Faults;
import dev.logkv.testkit.fs.FileOperation;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Interrupts backup, prune and restore at every step, with a crash or an I/O error. Earlier backups
 * must stay intact, and a retry must succeed.
 */
@Tag("slow")
@Tag("portable")
public class BackupCrashTest {

    private static final int IMAGES_MAX = 6;

    private final SimulatedFileSystem fs =
            SimulatedFileSystem.crashable(CrashOptions.of(1, IMAGES_MAX));
    private final BackupFixture home = new BackupFixture(fs);
    private long before;
    private long last;
    private int images;

    /** Builds a store with one backup, and then changes both its tables and its log. */
    private void prepare() {
        WorkloadScript script = new WorkloadScript(3, 20);
        script.putAll(12, SYNC, 20, 700);
        script.add(new StoreAction.Flush());
        script.putAll(3, SYNC, 20, 700);
        script.actions().forEach(home.driver::perform);
        home.driver.close();
        before = home.create().sequence();
        home.driver.open();
        WorkloadScript more = new WorkloadScript(4, 20);
        more.putAll(12, SYNC, 20, 700);
        more.add(new StoreAction.Flush());
        more.putAll(3, SYNC, 20, 700);
        more.actions().forEach(home.driver::perform);
        last = home.driver.db().stats().sequence();
        home.driver.close();
    }

    private void atEveryCrash(Runnable work, Consumer<SimulatedFileSystem> check) {
        List<Throwable> failures = new ArrayList<>();
        fs.onBoundary(boundary ->
                boundary.images(0)
                        .limit(IMAGES_MAX)
                        .forEach(image -> checkOne(image, check, failures)));
        work.run();
        fs.onBoundary(null);
        checkOne(fs.boundary("done").powerLoss(), check, failures);
        if (!failures.isEmpty()) {
            throw new AssertionError(failures.size() + " failures", failures.getFirst());
        }
        System.out.printf(Locale.ROOT, "crash images of backups: %d\n", images);
        assertThat(images).isGreaterThan(10);
    }

    private void checkOne(
            CrashImage image, Consumer<SimulatedFileSystem> check, List<Throwable> failures) {
        images++;
        try (SimulatedFileSystem left = image.open()) {
            check.accept(left);
            left.assertNothingLeaked();
        } catch (RuntimeException | AssertionError e) {
            failures.add(new AssertionError(image.name(), e));
        }
    }

    /** Checks that every backup passes verification; returns the number of backups. */
    private int assertSound(SimulatedFileSystem left) {
        Backup.Verified verified = home.backups(left).verify(ProgressListener.NONE);
        assertThat(verified.problems()).isEmpty();
        return verified.sound().size();
    }

    private void assertRestores(SimulatedFileSystem left, RestorePoint moment, long sequence) {
        home.backups(left).restore(RESTORED, moment, ProgressListener.NONE);
        home.checkRestored(left, sequence);
    }

    private void createAgain(SimulatedFileSystem left) {
        assertThat(assertSound(left)).isBetween(1, 3);
        Backup.Created made = home.backups(left).create(SimulatedStore.PATH, ProgressListener.NONE);
        assertThat(made.sequence()).isBetween(last, last + 1); // a write may be in flight
        assertSound(left);
        assertRestores(left, new RestorePoint.Newest(), made.sequence());
    }

    @Test
    public void create_crashesAnywhere_leavesWholeBackups_andCanBeDoneAgain() {
        prepare();
        atEveryCrash(home::create, this::createAgain);
        home.close();
    }

    /** Continuous backup extends a backup that another process could be restoring. */
    @Test
    void follow_crashesAnywhere_leavesWholeBackups_andCanBeDoneAgain() {
        prepare();
        home.driver.open();
        int[] cycles = {0};
        atEveryCrash(
                () ->
                        home.backups()
                                .follow(
                                        SimulatedStore.PATH,
                                        Duration.ofMinutes(1),
                                        2,
                                        ignored -> {
                                            home.driver.perform(
                                                    StoreAction.write(Change.put("k", "v"), SYNC));
                                            last = home.driver.db().stats().sequence();
                                            return ++cycles[0] < 4;
                                        },
                                        ProgressListener.NONE),
                this::createAgain);
        home.close();
    }

    @Test
    public void prune_crashesAnywhere_leavesWholeBackups() {
        prepare();
        home.create();
        atEveryCrash(
                () -> home.backups().prune(1),
                left -> {
                    assertThat(assertSound(left)).isBetween(1, 2);
                    home.backups(left).prune(1);
                    assertThat(assertSound(left)).isEqualTo(1);
                    assertRestores(left, new RestorePoint.Newest(), last);
                });
        home.close();
    }

    @Test
    public void restore_crashesAnywhere_leavesAWholeStoreOrNone_andCanBeDoneAgain() {
        prepare();
        home.create();
        atEveryCrash(
                () ->
                        home.backups()
                                .restore(
                                        RESTORED, new RestorePoint.Newest(), ProgressListener.NONE),
                left -> {
                    try {
                        home.backups(left)
                                .restore(
                                        RESTORED,
                                        new RestorePoint.OfBackup(1),
                                        ProgressListener.NONE);
                        home.checkRestored(left, before);
                    } catch (IllegalArgumentException e) {
                        assertThat(e).hasMessageContaining("is not empty");
                        home.checkRestored(left, last);
                    }
                });
        home.close();
    }

    /** Fails each file system call of {@code work} in turn, and runs {@code check} after each. */
    private void atEveryFault(
            Consumer<BackupRepository> work, BiConsumer<SimulatedFileSystem, Boolean> check) {
        CrashImage image = fs.boundary("prepared").powerLoss();
        int runs = 0;
        for (Faults.Kind kind : Faults.Kind.values()) {
            boolean happened = true;
            for (int nth = 1; happened; nth++) {
                try (SimulatedFileSystem left = image.open()) {
                    left.faults().failOnce(CALLS, ".*", nth, kind);
                    boolean failed = false;
                    try {
                        work.accept(home.backups(left));
                    } catch (LogKVException e) {
                        failed = true;
                    }
                    happened = left.faults().injected() > 0;
                    left.assertNothingLeaked();
                    left.faults().clear();
                    check.accept(left, failed);
                    runs++;
                } catch (RuntimeException | AssertionError e) {
                    throw new AssertionError("call %s fails with %s".formatted(nth, kind), e);
                }
            }
        }
        System.out.printf(Locale.ROOT, "faults in backups: %d\n", runs);
        assertThat(runs).isGreaterThan(20);
    }

    private static final Set<FileOperation> CALLS = EnumSet.allOf(FileOperation.class);

    @Test
    void create_anyCallFails_leavesWholeBackups_andCanBeDoneAgain() {
        prepare();
        atEveryFault(
                backups -> backups.create(SimulatedStore.PATH, ProgressListener.NONE),
                (left, ignored) -> createAgain(left));
        home.close();
    }

    @Test
    void restore_anyCallFails_leavesNothingOrAWholeStore() {
        prepare();
        home.create();
        atEveryFault(
                backups ->
                        backups.restore(RESTORED, new RestorePoint.Newest(), ProgressListener.NONE),
                (left, failed) -> {
                    if (failed) {
                        assertThat(left.isDirectory(RESTORED)).isFalse();
                        assertRestores(left, new RestorePoint.Newest(), last);
                    } else {
                        home.checkRestored(left, last);
                    }
                });
        home.close();
    }

    @Test
    void prune_anyCallFails_leavesWholeBackups() {
        prepare();
        home.create();
        atEveryFault(
                backups -> backups.prune(1),
                (left, ignored) -> {
                    assertThat(assertSound(left)).isBetween(1, 2);
                    home.backups(left).prune(1);
                    assertThat(assertSound(left)).isEqualTo(1);
                });
        home.close();
    }
}
