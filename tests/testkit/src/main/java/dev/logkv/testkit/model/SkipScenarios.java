package dev.logkv.testkit.model;

import dev.logkv.testkit.model.StoreOperation.Reading;
import dev.logkv.testkit.model.StoreOperation.Work;
import java.util.ArrayList;
import java.util.List;

/** Sequences that test the skipping of dead keys, and that random operations would rarely form. */
final class SkipScenarios extends KeyWindow {

    private static final int LONG_BOUND_BYTES = 8_000;

    SkipScenarios(KeyWindow window) {
        super(window);
    }

    StoreOperation any() {
        return switch (random.nextInt(5)) {
            case 0 -> widenOverTimers();
            case 1 -> scanDuringCompaction();
            case 2 -> deleteRangesBetweenScans();
            case 3 -> writeAmongSkippedTimers();
            default -> evictHints();
        };
    }

    /** At a later time, a scan extends what another has skipped because it had expired. */
    private StoreOperation widenOverTimers() {
        int middle = (low + high) / 2;
        RangeShape timers = between(low, middle, random.nextBoolean(), Long.MAX_VALUE);
        return steps(
                write(each(low, middle, this::timer)),
                write(each(middle, high, this::delete)),
                new StoreOperation.ReadLater(
                        TTL_MILLIS_MAX,
                        List.of(new StoreOperation.Scan(bucket, timers), scanWindow())),
                scanWindow());
    }

    /**
     * A scan skips a table's expired entries in one step, returns a newer key among them, and then
     * steps over newer tombstones. The resulting skip hint also depends on the time.
     */
    private StoreOperation writeAmongSkippedTimers() {
        Reading scan = scanWindow();
        Reading scanLater = new StoreOperation.ReadLater(TTL_MILLIS_MAX, List.of(scan));
        int middle = (low + high) / 2;
        return steps(
                write(each(low, high, this::timer)),
                new StoreOperation.Run(Work.FLUSH),
                scanLater,
                write(each(low / 2 + 1, high / 2, half -> delete(2 * half))),
                put(middle),
                scanLater,
                scanWindow());
    }

    /**
     * A scan meets a compaction that is partly done. Its new tables are newer than the hint, while
     * the old ones after them still need the tombstones above.
     */
    private StoreOperation scanDuringCompaction() {
        return steps(
                write(each(low, high, key -> put(key, 300))),
                new StoreOperation.Run(Work.COMPACT),
                write(each(low, high, this::delete)),
                scanWindow(),
                write(times(4, ignored -> put(key()))),
                new StoreOperation.RunWith(
                        Work.COMPACT,
                        random.nextInt(2 * RandomOperations.BOUNDARIES),
                        times(3, ignored -> scanWindow())));
    }

    /** Each scan has to sort the range deletions that arrived since the previous one. */
    private StoreOperation deleteRangesBetweenScans() {
        List<StoreOperation> steps = new ArrayList<>();
        steps.add(write(each(low, high, this::put)));
        steps.add(new StoreOperation.Run(Work.FLUSH));
        for (int round = 0; round < 4; round++) {
            steps.add(
                    write(
                            times(20, ignored -> key()).stream()
                                    .map(key -> deleteRange(key, clamp(key + 1)))
                                    .toList()));
            steps.add(scanWindow());
        }
        return new StoreOperation.Steps(steps);
    }

    /** A hint keeps the bounds of its scan, so a few long bounds exhaust the hints' memory. */
    private StoreOperation evictHints() {
        int runKeys = 25;
        List<StoreOperation> steps = new ArrayList<>();
        for (int from = low; from + runKeys < high; from += runKeys) {
            steps.add(write(each(from, from + runKeys - 1, this::delete)));
            steps.add(put(from + runKeys - 1));
            RangeShape range = between(from, from + runKeys, false, 1);
            steps.add(new StoreOperation.Scan(bucket, range.paddedBy(LONG_BOUND_BYTES)));
        }
        steps.add(scanWindow());
        return new StoreOperation.Steps(steps);
    }
}
