package dev.logkv.testkit.model;

import dev.logkv.testkit.fs.Page;
import dev.logkv.testkit.model.StoreOperation.Change;
import dev.logkv.testkit.model.StoreOperation.Reading;
import dev.logkv.testkit.model.StoreOperation.Safety;
import dev.logkv.testkit.model.StoreOperation.Viewing;
import dev.logkv.testkit.model.StoreOperation.Work;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Function;

/** Random operations over the whole API of a store. */
public final class RandomOperations implements OperationStream {

    /**
     * Bucket names by slot; slot 0 is the default bucket. Two slots share a name, so that one can
     * hold a dropped bucket's handle while the other holds its successor's.
     */
    static final List<String> BUCKETS =
            List.of("", "trades", "\u0000", "b\u00fccher\u2013\ud83d\udcda", "trades");

    private static final int SNAPSHOTS = 4;
    static final int CURSORS = 5;

    private static final Safety[] SAFETIES = Safety.values();

    /** Roughly the number of mutating file system calls in a small compaction. */
    static final int BOUNDARIES = 40;

    /** The number of outcomes that {@link #restart} chooses from. */
    static final int RESTARTS = 30;

    private final long seed;
    private final boolean powerLosses;
    private final RandomKeys keys;

    /**
     * @param powerLosses whether to include power losses. The writes they lose depend on the
     *     store's options, so the results then do too
     */
    public RandomOperations(long seed, boolean powerLosses) {
        this.seed = seed;
        this.powerLosses = powerLosses;
        this.keys = new RandomKeys(seed);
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
        // Mix the seed on its own first. Otherwise adjacent seeds would produce the same operations
        // in a different order.
        SplittableRandom random = new SplittableRandom(Page.mix(Page.mix(0, seed), index));
        int dice = random.nextInt(10_000);
        if (dice < 3_700) {
            return change(random);
        } else if (dice < 4_200) {
            return batch(random);
        } else if (dice < 6_600) {
            return read(random);
        } else if (dice < 8_500) {
            return view(random);
        } else if (dice < 9_100) {
            return upkeep(random);
        }
        return rare(random);
    }

    // Writes.

    private Change change(SplittableRandom random) {
        Safety safety = safety(random);
        if (random.nextInt(40) == 0) {
            RangeShape range = RangeShape.drawToDelete(random);
            boolean limited = random.nextInt(50) == 0;
            return new StoreOperation.DeleteRange(
                    bucket(random), limited ? range.limitedTo(random.nextInt(5)) : range, safety);
        }
        return keyChange(random, safety);
    }

    private Change keyChange(SplittableRandom random, Safety safety) {
        int bucket = bucket(random);
        int key = RandomKeys.draw(random);
        int dice = random.nextInt(10);
        if (dice < 2) {
            return new StoreOperation.Delete(bucket, key, safety);
        }
        int valueBytes = valueBytes(random);
        long valueSeed = random.nextLong();
        return dice < 4
                ? new StoreOperation.PutExpiring(
                        bucket, key, valueBytes, valueSeed, random.nextLong(1, 15_000), safety)
                : new StoreOperation.Put(bucket, key, valueBytes, valueSeed, safety);
    }

    /** Some batches consist largely of range deletions, and may repeat a range. */
    private StoreOperation batch(SplittableRandom random) {
        int count = random.nextInt(8);
        List<Change> changes = new ArrayList<>();
        boolean ranges = random.nextInt(8) == 0;
        int bucket = bucket(random);
        for (int i = 0; i < count; i++) {
            changes.add(
                    ranges && random.nextBoolean()
                            ? new StoreOperation.DeleteRange(
                                    bucket, RangeShape.drawToDelete(random), Safety.DEFAULT)
                            : keyChange(random, Safety.DEFAULT));
        }
        return new StoreOperation.Write(changes, safety(random));
    }

    /** Draws a bulk load. Half of them use ascending key indexes. */
    private StoreOperation load(SplittableRandom random) {
        int bucket = bucket(random);
        List<Change> puts = new ArrayList<>();
        int count = random.nextInt(200);
        boolean isOrdered = random.nextBoolean();
        int key = 0;
        for (int i = 0; i < count; i++) {
            key = isOrdered ? key + random.nextInt(3) : RandomKeys.draw(random);
            Change change = keyChange(random, Safety.DEFAULT);
            if (change instanceof StoreOperation.Put put) {
                puts.add(
                        new StoreOperation.Put(
                                bucket,
                                key % RandomKeys.COUNT,
                                put.valueBytes(),
                                put.valueSeed(),
                                put.safety()));
            } else if (change instanceof StoreOperation.PutExpiring put) {
                puts.add(
                        new StoreOperation.PutExpiring(
                                bucket,
                                key % RandomKeys.COUNT,
                                put.valueBytes(),
                                put.valueSeed(),
                                put.ttlMillis(),
                                put.safety()));
            }
        }
        return new StoreOperation.LoadAll(bucket, puts);
    }

    private static Safety safety(SplittableRandom random) {
        return random.nextInt(4) > 0 ? Safety.DEFAULT : SAFETIES[random.nextInt(SAFETIES.length)];
    }

    /**
     * Draws a value size from zero to several segments; few exceed the minimum segment size of 4
     * KiB. For one seed in three, many values are large enough to stay in the value log.
     */
    private int valueBytes(SplittableRandom random) {
        int dice = random.nextInt(40_000);
        if (dice < 1) {
            return random.nextInt(3 << 20);
        } else if (dice < 10) {
            return random.nextInt(200 << 10);
        } else if (dice < 100) {
            return random.nextInt(20 << 10);
        } else if (dice < (isOfLargeValues() ? 12_000 : 1_000)) {
            return random.nextInt(4 << 10);
        }
        return dice < 3_000 ? 0 : random.nextInt(64);
    }

    private boolean isOfLargeValues() {
        return seed % 3 == 0;
    }

    private static int bucket(SplittableRandom random) {
        return random.nextBoolean() ? 0 : random.nextInt(BUCKETS.size());
    }

    // Reads.

    private static Reading read(SplittableRandom random) {
        int bucket = bucket(random);
        int dice = random.nextInt(24);
        if (dice < 15) {
            return new StoreOperation.Get(bucket, RandomKeys.draw(random));
        } else if (dice < 19) {
            return new StoreOperation.Read(bucket, RandomKeys.draw(random));
        } else if (dice < 21) {
            return new StoreOperation.GetAll(bucket, keys(random));
        }
        return new StoreOperation.Scan(bucket, RangeShape.draw(random));
    }

    /**
     * Returns a short, possibly empty list of key indexes, unordered and possibly with duplicates.
     */
    private static List<Integer> keys(SplittableRandom random) {
        return several(random.nextInt(12), RandomKeys::draw, random);
    }

    private static Viewing view(SplittableRandom random) {
        int snapshot = random.nextInt(SNAPSHOTS);
        int cursor = random.nextInt(CURSORS);
        int bucket = bucket(random);
        int key = RandomKeys.draw(random);
        RangeShape range = RangeShape.draw(random);
        int dice = random.nextInt(40);
        if (dice < 4) {
            return new StoreOperation.TakeSnapshot(snapshot);
        } else if (dice < 13) {
            return new StoreOperation.SnapshotGet(snapshot, bucket, key);
        } else if (dice < 15) {
            return new StoreOperation.SnapshotRead(snapshot, bucket, key);
        } else if (dice < 16) {
            return new StoreOperation.SnapshotGetAll(snapshot, bucket, keys(random));
        } else if (dice < 18) {
            return new StoreOperation.SnapshotScan(snapshot, bucket, range);
        } else if (dice < 20) {
            return new StoreOperation.CloseSnapshot(snapshot);
        } else if (dice < 24) {
            int from = random.nextInt(-1, SNAPSHOTS);
            return new StoreOperation.OpenCursor(cursor, from, bucket, range);
        } else if (dice < 38) {
            return new StoreOperation.MoveCursor(cursor, random.nextInt(1, 12));
        }
        return new StoreOperation.CloseCursor(cursor);
    }

    // Store-wide events.

    private StoreOperation upkeep(SplittableRandom random) {
        int dice = random.nextInt(600);
        if (dice < 60) {
            return new StoreOperation.Run(Work.FLUSH);
        } else if (dice < 75) {
            return new StoreOperation.Run(Work.COMPACT);
        } else if (dice < 105) {
            List<Reading> readings =
                    several(random.nextInt(1, 8), r -> r.nextBoolean() ? read(r) : view(r), random);
            return new StoreOperation.RunWith(
                    random.nextInt(3) == 0 ? Work.COMPACT : Work.FLUSH,
                    random.nextInt(BOUNDARIES),
                    readings);
        } else if (dice < 450) {
            return new StoreOperation.RunPasses(random.nextInt(1, 6));
        } else if (dice < 530) {
            return new StoreOperation.Sync();
        } else if (dice < 590) {
            return new StoreOperation.ReadStats();
        }
        return load(random);
    }

    private StoreOperation rare(SplittableRandom random) {
        int bucket = random.nextInt(1, BUCKETS.size());
        int dice = random.nextInt(900);
        if (dice < 300) {
            return new StoreOperation.CreateBucket(bucket);
        } else if (dice < 380) {
            return new StoreOperation.DropBucket(bucket);
        } else if (dice < 450) {
            return new StoreOperation.ListBuckets();
        } else if (dice < 600) {
            return new StoreOperation.ClockJump(jump(random));
        } else if (dice < 870) {
            return new StoreOperation.Advance(random.nextInt(3_000));
        }
        return restart(random, dice - 870);
    }

    /**
     * Returns a clean restart or a crash.
     *
     * @param dice less than {@link #RESTARTS}
     */
    StoreOperation restart(SplittableRandom random, int dice) {
        if (dice < 8) {
            return new StoreOperation.Reopen();
        } else if (dice < 18 || !powerLosses) {
            return new StoreOperation.Kill(lastWork(random), random.nextInt(BOUNDARIES));
        }
        return new StoreOperation.PowerLoss(
                lastWork(random), random.nextInt(BOUNDARIES), random.nextInt(12));
    }

    private static Work lastWork(SplittableRandom random) {
        int dice = random.nextInt(4);
        return dice < 2 ? Work.NOTHING : dice == 2 ? Work.FLUSH : Work.COMPACT;
    }

    /**
     * Draws a clock jump, usually on the scale of the times to live. A few span years, more than a
     * record can encode.
     */
    private static long jump(SplittableRandom random) {
        long most = random.nextInt(100) == 0 ? 10L * 365 * 86_400_000 : 20_000;
        return random.nextLong(-most, most);
    }

    private static <T> List<T> several(
            int count, Function<SplittableRandom, T> draw, SplittableRandom random) {
        List<T> drawn = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            drawn.add(draw.apply(random));
        }
        return drawn;
    }
}
