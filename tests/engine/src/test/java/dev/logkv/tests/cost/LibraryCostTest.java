package dev.logkv.tests.cost;

import dev.logkv.Durability;
import dev.logkv.build.Costs;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Counts what ordinary uses of the library cost the disk, each with buffered and with synced
 * writes. Most have two sizes, so that a cost that grows faster than the data is visible.
 */
@Tag("slow")
@Tag("portable")
class LibraryCostTest {

    private static final int SMALL_BYTES = 100;
    private static final int PHOTO_BYTES = 100_000;
    private static final int MEGABYTE = 1_000_000;

    @Test
    void run_thatWritesLittle_costsAsRecorded() {
        Costs costs = section("short runs");
        add(costs, "1 run of 3 puts, new store", life -> scheduledJob(life, 1));
        for (int runs : List.of(5, 20)) {
            String name = name("%d runs of 3 puts, store of 200 KB", runs);
            add(costs, name, life -> scheduledJob(fill(life, 200, 1_000), runs));
        }
        // The first store is flushed when it closes. The second keeps a long, nearly full segment.
        for (int megabytes : List.of(4, 14)) {
            String name = name("4 runs of 3 puts, store of %d MB", megabytes);
            add(costs, name, life -> scheduledJob(fill(life, 10 * megabytes, PHOTO_BYTES), 4));
        }
        for (int runs : List.of(6, 24)) {
            add(costs, name("%d runs that add 100 KB", runs), life -> addRecords(life, runs));
        }
        costs.check();
    }

    @Test
    void run_afterDataWasDroppedOrHasExpired_costsAsRecorded() {
        Costs costs = section("short runs with garbage");
        for (int megabytes : List.of(5, 20)) {
            String name = name("20 runs after %d MB were dropped", megabytes);
            add(costs, name, life -> commandLineTool(dropCache(life, megabytes), 20));
        }
        add(costs, "20 runs after 5 MB have expired", life -> commandLineTool(expire(life, 5), 20));
        costs.check();
    }

    @Test
    void put_inATrickle_costsAsRecorded() {
        Costs costs = section("trickle");
        for (int puts : List.of(100, 400)) {
            String name = name("%d puts of 100 B, one every 5 s", puts);
            add(costs, name, life -> trickle(life, puts, SMALL_BYTES, 5_000));
        }
        for (int puts : List.of(500, 2_000)) {
            String name = name("%,d puts of 3 KB, four a second", puts);
            add(costs, name, life -> trickle(life, puts, 3_000, 250));
        }
        costs.check();
    }

    @Test
    void put_inABurst_costsAsRecorded() {
        Costs costs = section("burst");
        for (int puts : List.of(5_000, 20_000)) {
            add(costs, name("%,d puts of 100 B", puts), life -> burst(life, puts, SMALL_BYTES));
        }
        for (int puts : List.of(25, 100)) {
            add(costs, name("%d puts of 100 KB", puts), life -> burst(life, puts, PHOTO_BYTES));
        }
        costs.check();
    }

    @Test
    void put_ofLargeValuesAtALowRate_costsAsRecorded() {
        Costs costs = section("slowly added large values");
        for (int runs : List.of(7, 14)) {
            String name = name("%d runs that add 11 values of 100 KB", runs);
            add(costs, name, life -> addPhotos(life, runs));
        }
        String name = "77 values of 100 KB, one every 10 s";
        add(costs, name, life -> trickle(life, 77, PHOTO_BYTES, 10_000));
        costs.check();
    }

    /** As on a network mount, a write call takes a millisecond and a mapped write does not wait. */
    @Test
    void put_onADiskWithSlowCalls_costsAsRecorded() {
        Costs costs = section("slow calls");
        for (int puts : List.of(2_000, 8_000)) {
            String name = name("burst of %,d puts of 16 B", puts);
            add(costs, name, life -> burst(life.withSlowCalls(1), puts, 16));
        }
        String name = "100 puts of 100 B, one every 5 s";
        add(costs, name, life -> trickle(life.withSlowCalls(1), 100, SMALL_BYTES, 5_000));
        costs.check();
    }

    /** Each run updates three keys, and works for half a second. */
    private static void scheduledJob(Life life, int runs) {
        for (int run = 0; run < runs; run++) {
            int valueBytes = SMALL_BYTES + run; // so that a lost update is noticed
            life.run(() -> {
                repeat(3, key -> life.put(key, valueBytes));
                life.pause(500);
            });
        }
    }

    /** Each run adds one key, and ends at once. */
    private static void commandLineTool(Life life, int runs) {
        repeat(runs, run -> life.run(() -> life.insert(SMALL_BYTES)));
    }

    private static void addRecords(Life life, int runs) {
        repeat(runs, run -> life.run(() -> repeat(100, put -> life.insert(1_000))));
    }

    /** The photos have ascending keys, and never change. */
    private static void addPhotos(Life life, int runs) {
        for (int run = 0; run < runs; run++) {
            life.run(() -> {
                repeat(11, put -> life.append(PHOTO_BYTES));
                life.pause(3_500);
            });
        }
    }

    private static void trickle(Life life, int puts, int valueBytes, long pauseMillis) {
        life.run(() -> {
            life.startCounting();
            for (int i = 0; i < puts; i++) {
                life.insert(valueBytes);
                life.pause(pauseMillis);
            }
        });
    }

    /** Puts as fast as possible, after a quiet time that includes a background fsync. */
    private static void burst(Life life, int puts, int valueBytes) {
        life.run(() -> {
            life.insert(SMALL_BYTES);
            life.pause(3_000);
            life.startCounting();
            repeat(puts, put -> life.insert(valueBytes));
        });
    }

    private static Life fill(Life life, int puts, int valueBytes) {
        life.run(() -> repeat(puts, put -> life.insert(valueBytes)));
        life.startCounting();
        return life;
    }

    private static Life dropCache(Life life, int megabytes) {
        life.run(() -> repeat(2 * megabytes, key -> life.putIntoCache(key, MEGABYTE / 2)));
        life.run(life::dropCache);
        life.startCounting();
        return life;
    }

    private static Life expire(Life life, int megabytes) {
        Duration hour = Duration.ofHours(1);
        life.run(() -> repeat(2 * megabytes, key -> life.putExpiring(key, MEGABYTE / 2, hour)));
        life.pause(Duration.ofDays(1).toMillis());
        life.startCounting();
        return life;
    }

    private static Costs section(String name) {
        return new Costs("library: " + name, Life.COLUMNS.toArray(String[]::new));
    }

    private static void add(Costs costs, String name, Consumer<Life> script) {
        for (Durability durability : List.of(Durability.BUFFERED, Durability.SYNC)) {
            try (Life life = new Life(durability)) {
                script.accept(life);
                costs.add(
                        name + (durability == Durability.SYNC ? ", synced" : ", buffered"),
                        life.counts());
                life.checkContent();
            }
        }
    }

    private static String name(String format, Object... arguments) {
        return String.format(Locale.ROOT, format, arguments);
    }

    private static void repeat(int times, IntConsumer action) {
        for (int i = 0; i < times; i++) {
            action.accept(i);
        }
    }
}
