package dev.logkv.tests.corruption;

import static dev.logkv.testkit.SimulatedStore.PATH;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.LogKVException;
import dev.logkv.ProgressListener;
import dev.logkv.Repair;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.table.format.TableFiles;
import dev.logkv.testkit.SimulatedAdmin;
import dev.logkv.testkit.fs.CrashImage;
import dev.logkv.testkit.fs.CrashOptions;
import dev.logkv.testkit.fs.Faults;
import dev.logkv.testkit.fs.FileOperation;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import dev.logkv.tests.support.QuietLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * Tests crashes at every step of a repair. The original files must survive, and a partly repaired
 * directory must never open as a store.
 */
class RepairCrashTest {

    private static final Path ASIDE = Path.of("/damaged");
    private static final Path ORIGINAL = Path.of("/store.damaged");
    private static final int IMAGES_MAX = 8;

    private final DamagedStore store;
    private final SortedMap<String, byte[]> damaged;
    private int images;
    private int interrupted;
    private boolean isRepaired;

    RepairCrashTest() throws IOException {
        store = SmallTrees.flushed();
        String table = store.filesThat(name -> TableFiles.number(name).isPresent()).lastKey();
        byte[] content = store.content(table).clone();
        content[70] ^= 1;
        damaged = store.with(table, content);
    }

    /** Runs some work, and checks the crash images of each of its steps. */
    private void atEveryCrash(
            Path path, Consumer<SimulatedFileSystem> work, Consumer<SimulatedFileSystem> check)
            throws IOException {
        List<Throwable> failures = new ArrayList<>();
        try (SimulatedFileSystem fs =
                SimulatedFileSystem.crashable(CrashOptions.of(1, IMAGES_MAX))) {
            DamagedStore.write(fs, path, damaged);
            makeDurable(fs, path);
            fs.onBoundary(boundary ->
                    boundary.images(0)
                            .limit(IMAGES_MAX)
                            .forEach(image -> checkOne(image, check, failures)));
            work.accept(fs);
            fs.onBoundary(null);
            checkOne(fs.boundary("done").powerLoss(), check, failures);
        }
        assertThat(failures).isEmpty();
        System.out.printf(Locale.ROOT, "crash images of a repair: %d\n", images);
        assertThat(images).isGreaterThan(20);
    }

    private void checkOne(
            CrashImage image, Consumer<SimulatedFileSystem> check, List<Throwable> failures) {
        images++;
        try (SimulatedFileSystem left = image.open()) {
            check.accept(left);
        } catch (RuntimeException | AssertionError e) {
            failures.add(e);
        }
    }

    private static void makeDurable(SimulatedFileSystem fs, Path path) throws IOException {
        try (Directory directory = fs.openDirectory(path)) {
            for (String name : directory.list()) {
                try (var file = directory.open(name)) {
                    file.fsync();
                }
            }
            directory.sync();
        }
    }

    @Test
    void repair_crashesAnywhere_leavesTheSourceAndNoHalfStore() throws IOException {
        atEveryCrash(
                ASIDE,
                fs -> SimulatedAdmin.of(fs).repair(ASIDE, PATH, ProgressListener.NONE),
                left -> {
                    assertIsDamaged(left, ASIDE);
                    if (isThere(left, PATH)) {
                        assertIsRepairedOrNoStore(left);
                    }
                });
    }

    @Test
    void repairInPlace_crashesAnywhere_losesNothing_andCanBeDoneAgain() throws IOException {
        atEveryCrash(
                PATH,
                fs -> SimulatedAdmin.of(fs).repairInPlace(PATH, ProgressListener.NONE),
                left -> {
                    boolean isMoved = left.isDirectory(ORIGINAL);
                    assertIsDamaged(left, isMoved ? ORIGINAL : PATH);
                    if (isMoved && left.isDirectory(PATH)) {
                        assertIsRepaired(left);
                        return;
                    }
                    if (isMoved) {
                        assertThatThrownBy(() -> store.read(left))
                                .isInstanceOf(LogKVException.Io.class)
                                .hasMessageContaining("was interrupted");
                        interrupted++;
                    }
                    Repair again =
                            SimulatedAdmin.of(left).repairInPlace(PATH, ProgressListener.NONE);
                    assertThat(again.original()).isEqualTo(ORIGINAL);
                    assertThat(again.isComplete()).isFalse();
                    assertIsDamaged(left, ORIGINAL);
                    assertIsRepaired(left);
                });
        assertThat(interrupted).as("between the renames").isPositive();
    }

    @Test
    void open_ofARepairedStore_crashesAnywhere_losesNothing() throws IOException {
        atEveryCrash(
                ASIDE,
                fs -> {
                    SimulatedAdmin.of(fs).repair(ASIDE, PATH, ProgressListener.NONE);
                    isRepaired = true;
                    store.read(fs);
                },
                left -> {
                    if (isRepaired) {
                        assertIsRepaired(left);
                    }
                });
    }

    @Test
    void repairInPlace_originalOfAnEarlierOneIsThere_isRefused() throws IOException {
        try (SimulatedFileSystem fs = SimulatedFileSystem.inMemory()) {
            DamagedStore.write(fs, PATH, damaged);
            SimulatedAdmin.of(fs).repairInPlace(PATH, ProgressListener.NONE);
            assertIsRepaired(fs);
            assertThatThrownBy(
                            () -> SimulatedAdmin.of(fs).repairInPlace(PATH, ProgressListener.NONE))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining(ORIGINAL + " already exists");
            fs.assertNothingLeaked();
        }
    }

    /** Simulates a mount point. The repair must detect the problem before it starts its work. */
    @Test
    void repairInPlace_directoryCannotBeRenamed_isRefusedAtOnce() throws IOException {
        try (SimulatedFileSystem fs = SimulatedFileSystem.inMemory()) {
            DamagedStore.write(fs, PATH, damaged);
            fs.faults()
                    .failFrom(
                            EnumSet.of(FileOperation.RENAME),
                            Pattern.quote(PATH.toString()),
                            1,
                            Faults.Kind.IO_ERROR);
            assertThatThrownBy(() ->
                            SimulatedAdmin.of(fs)
                                    .repairInPlace(
                                            PATH,
                                            (ignored, unused) -> {
                                                throw new AssertionError("it has begun");
                                            }))
                    .isInstanceOf(LogKVException.Io.class)
                    .hasMessageContaining("cannot be renamed")
                    .hasMessageContaining("repair it into another directory");
            assertIsDamaged(fs, PATH);
            assertThat(fs.isDirectory(ORIGINAL)).isFalse();
            assertThat(fs.isDirectory(Path.of("/store.repairing"))).isFalse();
            fs.assertNothingLeaked();
        }
    }

    private static boolean isThere(SimulatedFileSystem fs, Path path) {
        try (Directory directory = fs.openDirectory(path)) {
            return !directory.list().isEmpty();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void assertIsDamaged(SimulatedFileSystem fs, Path path) {
        try {
            DamagedStore.assertSame(damaged, DamagedStore.filesOf(fs, path));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void assertIsRepaired(SimulatedFileSystem fs) {
        SimulatedAdmin.assertSound(fs);
        assertThat(Objects.requireNonNull(store.read(fs).get(""))).containsKey("key01");
    }

    /** Repair writes the manifest last, so a store that opens is complete. */
    private void assertIsRepairedOrNoStore(SimulatedFileSystem fs) {
        try (QuietLog ignored = new QuietLog()) {
            if (!SimulatedAdmin.hasOnlyUnfinishedFiles(fs, PATH)) {
                store.read(fs);
                assertIsRepaired(fs);
            }
        } catch (LogKVException.Corruption e) {
            assertThat(e).hasMessageContaining("the manifest, which lists the other files");
        }
    }
}
