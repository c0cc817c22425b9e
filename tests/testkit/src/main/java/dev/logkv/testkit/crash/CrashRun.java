package dev.logkv.testkit.crash;

import dev.logkv.Durability;
import dev.logkv.testkit.VirtualClock;
import dev.logkv.testkit.fs.Boundary;
import dev.logkv.testkit.fs.CrashImage;
import dev.logkv.testkit.fs.Page;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import java.lang.foreign.Arena;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Runs a workload once and checks recovery from the crash images at every boundary. For a sample of
 * the images, the recovery itself is run as a nested workload with its own crash images.
 */
public final class CrashRun {

    static final int IMAGES_MIN = 3;

    /**
     * Limits for nested crashes: the images per boundary of a recovery, and the factor by which
     * deeper nesting is sampled less often.
     */
    private static final int NESTED_IMAGES_MAX = 12;

    private static final int NESTED_ONE_IN_FACTOR = 24;

    private final CrashWorkload workload;
    private final GroupSubmitter submitter;
    private final int oneIn;
    private final int part;
    private final CrashOracle oracle;
    private final Set<Long> checked = new HashSet<>();
    private final Set<Long> contents = new HashSet<>();
    private long images;
    private long nested;
    private @Nullable CrashFailure failure;

    private CrashRun(CrashWorkload workload, GroupSubmitter submitter, int oneIn, int part) {
        this.workload = workload;
        this.submitter = submitter;
        this.oneIn = oneIn;
        this.part = part;
        this.oracle = new CrashOracle(workload);
    }

    /**
     * The totals of a run.
     *
     * @param images the images recovered and checked; identical bytes count again only if the
     *     guarantees differ
     * @param contents the number of those images with distinct bytes
     * @param nested the number of those images that come from a crash during recovery
     */
    public record Counts(long images, long contents, long nested) {}

    /**
     * Runs a workload.
     *
     * @throws CrashFailure at the first image from which the store recovers incorrectly
     */
    public static Counts of(CrashWorkload workload, GroupSubmitter submitter) {
        return of(workload, submitter, 1, 0);
    }

    /**
     * Runs a workload, checking only one in {@code oneIn} top-level images, along with their nested
     * images.
     *
     * @param part which of the {@code oneIn} disjoint samples to check, from 0
     */
    public static Counts of(CrashWorkload workload, GroupSubmitter submitter, int oneIn, int part) {
        CrashRun run = new CrashRun(workload, submitter, oneIn, part);
        try (SimulatedFileSystem fs =
                SimulatedFileSystem.crashable(workload.crashes(workload.imagesMax()))) {
            run.enumerate(fs, new History(), workload.actions(), VirtualClock.START_MILLIS, "", 0);
        }
        return new Counts(run.images, run.contents.size(), run.nested);
    }

    private void enumerate(
            SimulatedFileSystem fs,
            History history,
            List<StoreAction> actions,
            long nowMillis,
            String path,
            int depth) {
        VirtualClock clock = new VirtualClock(nowMillis);
        StoreDriver driver =
                new StoreDriver(
                        new SimulatedLocation(fs),
                        history,
                        workload.options(),
                        workload.shape(),
                        workload.seed(),
                        clock,
                        Arena::allocate,
                        submitter);
        fs.onBoundary(boundary -> {
            if (failure == null) {
                boundary.images(history.obligations())
                        .takeWhile(ignored -> failure == null)
                        .forEach(image ->
                                check(image, boundary, history, clock.millis(), path, depth));
            }
        });
        try {
            driver.open();
            for (StoreAction action : actions) {
                driver.perform(action);
                stopAtFailure();
            }
            driver.close();
            fs.assertNothingLeaked();
        } catch (RuntimeException | AssertionError e) {
            stopAtFailure();
            throw fail(path + "(the run itself)", "", e);
        }
        stopAtFailure();
    }

    private void stopAtFailure() {
        CrashFailure found = failure;
        if (found != null) {
            throw found;
        }
    }

    /** Runs inside an engine call, so failures are recorded rather than thrown into the engine. */
    private void check(
            CrashImage image,
            Boundary boundary,
            History history,
            long nowMillis,
            String path,
            int depth) {
        String name = path + image.name();

        int promised = history.promised(image.isProcessDeath());
        long obligations = Page.mix(promised, history.sequence(history.begun()));
        long looked = Page.mix(image.contentHash(), obligations);
        if (!checked.add(Page.mix(looked, image.isProcessDeath() ? 1 : 0))) {
            return;
        }
        if (depth == 0 && Math.floorMod(image.contentHash() >> 16, oneIn) != part) {
            return;
        }
        contents.add(image.contentHash());
        images++;
        nested += depth > 0 ? 1 : 0;
        try {
            int point = oracle.check(image, history, nowMillis);
            if (depth < workload.depth() && isSampled(image, depth)) {
                recoverAgain(image, history, point, nowMillis, name, depth);
            }
        } catch (CrashFailure e) {
            failure = e;
        } catch (Throwable t) {
            failure = fail(name, boundary.label(), t);
        }
    }

    private boolean isSampled(CrashImage image, int depth) {
        long oneIn = workload.nestedOneIn() * (depth == 0 ? 1L : NESTED_ONE_IN_FACTOR);
        return Math.floorMod(image.contentHash() >> 8, oneIn) == 0;
    }

    private void recoverAgain(
            CrashImage image, History history, int point, long nowMillis, String name, int depth) {
        List<Change> next =
                (image.contentHash() & 16) == 0 ? history.next(point) : history.again(point);
        List<StoreAction> actions = new ArrayList<>();
        actions.add(new StoreAction.Write(next, Durability.BUFFERED));
        actions.add(new StoreAction.Write(next, Durability.SYNC));
        if (depth == 0 && (image.contentHash() & 3) == 0) {
            actions.add(new StoreAction.Compact());
        }
        try (SimulatedFileSystem fs = image.openCrashable(workload.crashes(NESTED_IMAGES_MAX))) {
            History found = history.upTo(point, image.isProcessDeath() ? history.durable() : point);
            enumerate(fs, found, actions, nowMillis, name + "/", depth + 1);
        }
    }

    private CrashFailure fail(String image, String boundary, Throwable cause) {
        return new CrashFailure(workload, image, boundary, cause);
    }
}
