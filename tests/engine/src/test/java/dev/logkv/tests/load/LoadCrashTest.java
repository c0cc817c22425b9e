package dev.logkv.tests.load;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.ChangeFeed;
import dev.logkv.Cursor;
import dev.logkv.Durability;
import dev.logkv.FeedLost;
import dev.logkv.FeedStart;
import dev.logkv.LogKV;
import dev.logkv.Options;
import dev.logkv.Range;
import dev.logkv.testkit.SimulatedStore;
import dev.logkv.testkit.VirtualClock;
import dev.logkv.testkit.fs.CrashImage;
import dev.logkv.testkit.fs.CrashOptions;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import dev.logkv.tests.feed.FeedWords;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Crashes at every I/O boundary of a bulk load. The load must be atomic, and all other data must
 * survive.
 */
@Tag("slow")
@Tag("portable")
class LoadCrashTest {

    private static final int IMAGES_MAX = 12;
    private static final Options OPTIONS =
            Options.builder()
                    .durability(Durability.SYNC)
                    .segmentBytes(64 << 10)
                    .tableBytes(64 << 10)
                    .freeSpaceFloor(0)
                    .build();

    /** The store's entries before and after the load, whose unsorted input forces a merge. */
    private static final List<String> BEFORE = List.of("a=old", "c=old", "x=old");

    private static final List<String> AFTER = List.of("a=old", "b=new", "c=new", "d=new", "x=old");

    private final VirtualClock clock = new VirtualClock();
    private final SimulatedFileSystem fs =
            SimulatedFileSystem.crashable(CrashOptions.of(3, IMAGES_MAX));
    private int images;
    private int loaded;
    private int told;

    @Test
    void crashAnywhere_leavesAllOrNothing() {
        LogKV db = SimulatedStore.open(fs, OPTIONS, 1, clock).db();
        db.changes("f", FeedStart.now()).close();
        BEFORE.forEach(entry -> put(db, entry));
        fs.onBoundary(boundary -> boundary.images(0).limit(IMAGES_MAX).forEach(this::check));

        db.load(load -> {
            for (String entry : List.of("d=first", "b=new", "c=new", "d=new")) {
                String[] parts = entry.split("=", 2);
                load.put(parts[0].getBytes(UTF_8), parts[1].getBytes(UTF_8));
            }
        });

        db.compact(); // compacts the loaded tables before the feed has read them
        fs.onBoundary(null);
        assertThat(entries(db)).isEqualTo(AFTER);
        System.out.printf(
                Locale.ROOT,
                "crash images of a load: %d, with it: %d, its feed lost: %d\n",
                images,
                loaded,
                told);
        assertThat(loaded).isBetween(10, images - 10);
        assertThat(told).isLessThan(5);
        db.close();
        fs.close();
    }

    private void check(CrashImage image) {
        images++;
        try (SimulatedFileSystem left = image.open();
                LogKV db = SimulatedStore.open(left, OPTIONS, 2, clock).db()) {
            List<String> found = entries(db);
            boolean isLoaded = found.equals(AFTER);
            assertThat(found).as(image.name()).isEqualTo(isLoaded ? AFTER : BEFORE);
            loaded += isLoaded ? 1 : 0;
            checkFeed(db, image, isLoaded);
            put(db, "b=later");
            db.compact();
            assertThat(entries(db)).as(image.name()).contains("b=later").hasSizeGreaterThan(3);
        }
    }

    /** Checks that the feed returns the load in order, or reports that it lost changes. */
    private void checkFeed(LogKV db, CrashImage image, boolean isLoaded) {
        List<String> expected = new ArrayList<>(List.of("put  a=old", "put  c=old", "put  x=old"));
        if (isLoaded) {
            expected.add("put  b=new; put  c=new; put  d=new");
        }
        try (ChangeFeed feed = db.changes("f", FeedStart.now())) {
            assertThat(FeedWords.words(feed)).as(image.name()).isEqualTo(expected);
        } catch (FeedLost lost) {
            assertThat(isLoaded).as(image.name()).isTrue();
            told++;
        }
    }

    private static void put(LogKV db, String entry) {
        String[] parts = entry.split("=", 2);
        db.put(parts[0].getBytes(UTF_8), parts[1].getBytes(UTF_8));
    }

    private static List<String> entries(LogKV db) {
        List<String> entries = new ArrayList<>();
        try (Cursor cursor = db.scan(Range.all())) {
            while (cursor.next()) {
                entries.add(
                        new String(cursor.key(), UTF_8) + "=" + new String(cursor.value(), UTF_8));
            }
        }
        return entries;
    }
}
