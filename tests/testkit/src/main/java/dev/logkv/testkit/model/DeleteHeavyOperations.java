package dev.logkv.testkit.model;

import dev.logkv.testkit.fs.Page;
import dev.logkv.testkit.model.RangeShape.Form;
import dev.logkv.testkit.model.StoreOperation.Change;
import dev.logkv.testkit.model.StoreOperation.Reading;
import dev.logkv.testkit.model.StoreOperation.Work;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.IntFunction;

/**
 * Random operations that leave long runs of dead keys, scan across them repeatedly and insert into
 * them again: queues, stacks, timers, hot keys and nested range deletions. Keys are {@linkplain
 * RandomKeys#sorted sorted}, so consecutive indexes are adjacent keys.
 *
 * <p>The operations of one episode mostly address the same window of keys in one bucket. Otherwise
 * a scan would rarely meet what an earlier scan has skipped.
 */
public final class DeleteHeavyOperations implements OperationStream {

    /** The number of operations to run per store. Each makes dozens of calls. */
    public static final int STREAM = 600;

    private static final int EPISODE_OPERATIONS = 60;
    private static final int BUCKETS = 3;
    private static final List<Work> WORKS = List.of(Work.values());

    private final long seed;
    private final RandomKeys keys;

    /** The source of flushes, compactions, restarts and crashes. */
    private final RandomOperations general;

    /**
     * @param powerLosses whether the machine may lose power
     */
    public DeleteHeavyOperations(long seed, boolean powerLosses) {
        this.seed = seed;
        this.keys = RandomKeys.sorted(seed, KeyWindow.KEYS);
        this.general = new RandomOperations(seed, powerLosses);
    }

    @Override
    public long seed() {
        return seed;
    }

    @Override
    public RandomKeys keys() {
        return keys;
    }

    @Override
    public StoreOperation at(int index) {
        long mixed = Page.mix(1, seed);
        SplittableRandom random = new SplittableRandom(Page.mix(mixed, index));
        SplittableRandom place =
                random.nextInt(8) == 0
                        ? random
                        : new SplittableRandom(Page.mix(mixed, ~(index / EPISODE_OPERATIONS)));
        Draw draw = new Draw(random, place.nextInt(BUCKETS), place.nextInt(KeyWindow.KEYS));
        return index % EPISODE_OPERATIONS == 0 ? draw.startEpisode() : draw.any();
    }

    /** Draws one operation on the keys around a center. */
    private final class Draw extends KeyWindow {

        Draw(SplittableRandom random, int bucket, int center) {
            super(random, bucket, center);
        }

        StoreOperation startEpisode() {
            StoreOperation fill = write(each(low, high + 1, this::put));
            return bucket == 0 ? fill : steps(new StoreOperation.CreateBucket(bucket), fill);
        }

        StoreOperation any() {
            int dice = random.nextInt(103);
            if (dice < 36) {
                return change();
            } else if (dice < 66) {
                return new StoreOperation.Steps(times(random.nextInt(1, 6), ignored -> reading()));
            } else if (dice < 72) {
                return lookAhead();
            } else if (dice < 78) {
                return new StoreOperation.TakeSnapshot(snapshot());
            } else if (dice < 80) {
                return closeSnapshots();
            } else if (dice < 85) {
                return follow();
            } else if (dice < 89) {
                return reinsert();
            } else if (dice < 92) {
                return new SkipScenarios(this).any();
            }
            return upkeep();
        }

        // Writes.

        private StoreOperation change() {
            int dice = random.nextInt(36);
            if (dice < 3) {
                return write(run(this::put));
            } else if (dice < 7) {
                return write(run(this::timer));
            } else if (dice < 14) {
                return write(run(this::delete));
            } else if (dice < 19) {
                return new StoreOperation.TakeFirst(bucket, range(), random.nextInt(1, 80));
            } else if (dice < 21) {
                return queue();
            } else if (dice < 25) {
                return write(rangeDeletions());
            } else if (dice < 26) {
                return hotKey();
            } else if (dice < 27) {
                return load();
            }
            return random.nextInt(4) == 0 ? timer(key()) : put(key());
        }

        /** Changes of adjacent keys, in either order. */
        private List<Change> run(IntFunction<Change> change) {
            int from = key();
            List<Change> run = each(from, Math.min(KEYS, from + random.nextInt(10, 120)), change);
            return random.nextBoolean() ? run : run.reversed();
        }

        /** Puts keys in ascending order and takes them from the front or, as a stack, the back. */
        private StoreOperation queue() {
            RangeShape window = window();
            int from = key();
            return new StoreOperation.Steps(
                    each(
                            from,
                            Math.min(high, from + 50),
                            key ->
                                    steps(
                                            put(key),
                                            new StoreOperation.TakeFirst(
                                                    bucket, window, random.nextInt(3)))));
        }

        /** One wide range, or many that are small or nested, with puts between them. */
        private List<Change> rangeDeletions() {
            if (random.nextBoolean()) {
                return List.of(deleteRange(key(), key()));
            }
            boolean nested = random.nextBoolean();
            int middle = key();
            return times(
                    random.nextInt(5, 90),
                    ignored -> {
                        int from = nested ? middle - random.nextInt(30) : key();
                        int to = (nested ? middle + random.nextInt(30) : from) + 1;
                        return random.nextInt(4) == 0
                                ? put(clamp(random.nextInt(from, to)))
                                : deleteRange(clamp(from), clamp(to + random.nextInt(3)));
                    });
        }

        /** Dozens of versions of one key, with snapshots that keep many of them in tables. */
        private StoreOperation hotKey() {
            int key = key();
            int pinnedEvery = random.nextInt(1, 25);
            List<StoreOperation> steps = new ArrayList<>();
            for (int i = random.nextInt(20, 70); i > 0; i--) {
                int dice = random.nextInt(6);
                steps.add(dice == 0 ? delete(key) : dice == 1 ? timer(key) : put(key));
                if (i % pinnedEvery == 0) {
                    steps.add(new StoreOperation.TakeSnapshot(snapshot()));
                }
            }
            if (random.nextBoolean()) {
                steps.add(new StoreOperation.Run(Work.FLUSH));
            }
            for (int slot = 0; slot < ModelViews.SNAPSHOTS; slot++) {
                RangeShape around =
                        between(clamp(key - 2), clamp(key + 3), random.nextBoolean(), 5);
                steps.add(new StoreOperation.SnapshotGet(slot, bucket, key));
                steps.add(new StoreOperation.SnapshotScan(slot, bucket, around));
            }
            return new StoreOperation.Steps(steps);
        }

        private StoreOperation load() {
            return new StoreOperation.LoadAll(
                    bucket, times(random.nextInt(1, 9), ignored -> put(key())));
        }

        /** Scans dead keys, revives one, perhaps moves it to a table, and scans again. */
        private StoreOperation reinsert() {
            return steps(
                    write(run(random.nextInt(3) == 0 ? this::timer : this::delete)),
                    scanWindow(),
                    random.nextInt(4) == 0 ? load() : put(key()),
                    random.nextBoolean() ? reading() : closeSnapshots(),
                    new StoreOperation.Run(WORKS.get(random.nextInt(WORKS.size()))),
                    new StoreOperation.Scan(bucket, range()));
        }

        // Reads.

        private Reading reading() {
            int cursor = random.nextInt(RandomOperations.CURSORS);
            int dice = random.nextInt(20);
            if (dice < 8) {
                return new StoreOperation.Scan(bucket, range());
            } else if (dice < 14) {
                return new StoreOperation.SnapshotScan(snapshot(), bucket, range());
            } else if (dice < 15) {
                return new StoreOperation.Get(bucket, key());
            } else if (dice < 16) {
                return new StoreOperation.SnapshotGet(snapshot(), bucket, key());
            } else if (dice < 17) {
                int from = random.nextBoolean() ? -1 : snapshot();
                return new StoreOperation.OpenCursor(
                        cursor, from, bucket, range().limitedTo(Long.MAX_VALUE));
            }
            return new StoreOperation.MoveCursor(cursor, random.nextInt(1, 25));
        }

        /** Reads at a later time, and reads the same again when the clock has gone back. */
        private StoreOperation lookAhead() {
            List<Reading> readings = times(random.nextInt(1, 4), ignored -> reading());
            return steps(
                    new StoreOperation.ReadLater(random.nextInt(2 * TTL_MILLIS_MAX), readings),
                    new StoreOperation.Steps(readings));
        }

        private StoreOperation follow() {
            return steps(
                    new StoreOperation.FollowerScan(false, bucket, range()),
                    new StoreOperation.Refresh(random.nextInt(4) == 0),
                    new StoreOperation.FollowerScan(false, bucket, range()),
                    new StoreOperation.FollowerScan(true, bucket, range()));
        }

        /** A compaction resets sequence numbers only where no snapshot needs them. */
        private StoreOperation closeSnapshots() {
            int from = random.nextBoolean() ? 0 : snapshot();
            return new StoreOperation.Steps(
                    each(from, ModelViews.SNAPSHOTS, StoreOperation.CloseSnapshot::new));
        }

        private RangeShape range() {
            long limit = random.nextInt(3) == 0 ? Long.MAX_VALUE : random.nextInt(1, 6);
            boolean reversed = random.nextBoolean();
            int dice = random.nextInt(10);
            if (dice < 2) {
                return between(low, high, reversed, limit);
            } else if (dice < 4) {
                return between(key(), key(), reversed, limit);
            }
            Form form =
                    dice < 5 ? Form.ALL : dice < 6 ? Form.PREFIX : reversed ? Form.TO : Form.FROM;
            int key = key();
            int prefixBytes = Math.max(0, keys.at(key).length - random.nextInt(5));
            return new RangeShape(form, key, key, prefixBytes, reversed, limit);
        }

        // Store-wide events.

        private StoreOperation upkeep() {
            int dice = random.nextInt(110);
            if (dice < 15) {
                return new StoreOperation.Run(Work.FLUSH);
            } else if (dice < 20) {
                return new StoreOperation.Run(Work.COMPACT);
            } else if (dice < 30) {
                return new StoreOperation.RunWith(
                        random.nextBoolean() ? Work.COMPACT : Work.FLUSH,
                        random.nextInt(RandomOperations.BOUNDARIES),
                        times(6, ignored -> reading()));
            } else if (dice < 65) {
                return new StoreOperation.RunPasses(random.nextInt(1, 12));
            } else if (dice < 90) {
                return new StoreOperation.Advance(random.nextInt(TTL_MILLIS_MAX / 2));
            } else if (dice < 106) {
                return new StoreOperation.ClockJump(
                        random.nextInt(-TTL_MILLIS_MAX, TTL_MILLIS_MAX));
            } else if (dice < 108 && bucket > 0) {
                return steps(new StoreOperation.DropBucket(bucket), startEpisode());
            }
            return general.restart(random, random.nextInt(RandomOperations.RESTARTS));
        }

        /** The low slots are replaced often; the high ones grow old. */
        private int snapshot() {
            return random.nextInt(random.nextBoolean() ? 3 : ModelViews.SNAPSHOTS);
        }
    }
}
