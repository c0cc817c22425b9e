package dev.logkv.tests.crash;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Durability;
import dev.logkv.LogKVException;
import dev.logkv.build.Budget;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.store.StoreAccess;
import dev.logkv.testkit.SimulatedStore;
import dev.logkv.testkit.VirtualClock;
import dev.logkv.testkit.crash.CrashOracle;
import dev.logkv.testkit.crash.CrashWorkload;
import dev.logkv.testkit.crash.History;
import dev.logkv.testkit.crash.SimulatedLocation;
import dev.logkv.testkit.crash.StoreAction;
import dev.logkv.testkit.crash.StoreDriver;
import dev.logkv.testkit.crash.TreeWorkloads;
import dev.logkv.testkit.fs.CrashImage;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import dev.logkv.tests.support.Seeds;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests a double crash on a full disk: the process dies during a manifest edit, the store reopens
 * on a disk that is now full, and then the power fails. Everything that the first recovery found
 * must survive, whichever files the store deleted to free space.
 */
@Tag("slow")
@Tag("portable")
class FullDeviceCrashTest {

    /** The process dies at one in this many manifest operations. */
    private static final int ONE_IN = 32;

    private static final int IMAGES_MAX = 4;
    private static final long PLENTY = 1 << 30;

    private int opened;
    private int relieved;
    private int images;

    @Test
    void open_onAFullDevice_keepsWhatItFindsWhenThePowerFails() {
        Seeds.run(1, Budget.start(1), seed -> TreeWorkloads.all(seed).forEach(this::run));
        System.out.printf(
                Locale.ROOT,
                "full devices: %d opened, %d with something to delete, %d crashes\n",
                opened,
                relieved,
                images);
        assertThat(Seeds.areFixed() ? relieved : opened).isPositive();
    }

    private void run(CrashWorkload workload) {
        VirtualClock clock = new VirtualClock();
        History history = new History();
        Failure failure = new Failure();
        try (SimulatedFileSystem fs = SimulatedFileSystem.crashable(workload.crashes(3))) {
            StoreDriver driver = driver(fs, workload, history, clock);
            fs.onBoundary(boundary -> {
                CrashImage killed = boundary.processDeath();
                if (boundary.label().contains(".manifest")
                        && Math.floorMod(killed.contentHash() >> 16, ONE_IN) == 0) {
                    failure.of(
                            workload.name() + " " + workload.seed() + " " + killed,
                            () -> openFull(workload, killed, history, clock.millis()));
                }
            });
            driver.open();
            for (StoreAction action : workload.actions()) {
                driver.perform(action);
                failure.check();
            }
            driver.close();
        }
        failure.check();
    }

    private void openFull(
            CrashWorkload workload, CrashImage killed, History history, long nowMillis) {
        CrashOracle oracle = new CrashOracle(workload);
        int point = oracle.check(killed, history, nowMillis);
        History found = history.upTo(point, history.durable());
        VirtualClock clock = new VirtualClock(nowMillis);
        Failure failure = new Failure();
        try (SimulatedFileSystem fs = killed.openCrashable(workload.crashes(IMAGES_MAX))) {
            fs.limit(PLENTY);
            long used = PLENTY - fs.freeBytes();
            fs.limit(used + (killed.contentHash() >>> 40 & 3) * 2_000);
            int files = files(fs);
            StoreDriver driver = driver(fs, workload, found, clock);
            fs.onBoundary(boundary ->
                    boundary.images(found.obligations())
                            .forEach(image ->
                                    failure.of(
                                            boundary.label() + " " + image,
                                            () -> {
                                                images++;
                                                oracle.check(image, found, clock.millis());
                                            })));
            opened++;
            try {
                driver.open();
                relieved += files(fs) < files ? 1 : 0;
                driver.perform(
                        new StoreAction.Write(found.next(found.begun()), Durability.BUFFERED));
                driver.perform(new StoreAction.Flush());
            } catch (LogKVException full) {
                // expected on a full disk
            }
            failure.check();
            fs.limit(Long.MAX_VALUE);
            driver.close();
        }
        failure.check();
    }

    private static int files(SimulatedFileSystem fs) {
        try (Directory directory = fs.openDirectory(SimulatedStore.PATH)) {
            return directory.list().size();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static StoreDriver driver(
            SimulatedFileSystem fs, CrashWorkload workload, History history, VirtualClock clock) {
        return new StoreDriver(
                new SimulatedLocation(fs),
                history,
                workload.options(),
                workload.shape(),
                workload.seed(),
                clock,
                Arena::allocate,
                StoreAccess::submit);
    }

    /**
     * Records the first failure of the checks that run inside engine calls, to rethrow it later.
     */
    private static final class Failure {

        private @Nullable AssertionError first;

        void of(String name, Runnable check) {
            if (first == null) {
                try {
                    check.run();
                } catch (Throwable t) {
                    first = new AssertionError(name + ": " + t.getMessage(), t);
                }
            }
        }

        void check() {
            if (first != null) {
                throw first;
            }
        }
    }
}
