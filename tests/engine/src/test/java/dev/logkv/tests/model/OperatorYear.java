package dev.logkv.tests.model;

import static dev.logkv.ProgressListener.NONE;
import static dev.logkv.tests.model.YearSite.BUCKETS;
import static dev.logkv.tests.model.YearSite.STORE;
import static dev.logkv.tests.model.YearSite.TEXT;
import static dev.logkv.tests.model.YearSite.assertSame;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Bucket;
import dev.logkv.Durability;
import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.Range;
import dev.logkv.Repair;
import dev.logkv.Stats;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * Simulates a year of operating a store, from a seed. Each day has some writes and one operational
 * event, such as a backup, restore, crash or repair, while read-only stores and change feeds stay
 * open. Every call must match the model or fail with a documented error.
 */
public final class OperatorYear {

    static final int DAYS = 365;

    private static final long HOUR = 3_600_000;
    private static final long DAY = 24 * HOUR;
    private static final int KEYS = 60;
    private static final Path COPY = Path.of("/copy");

    private enum Incident {
        BACKUP(7),
        FOLLOW(2),
        PRUNE(2),
        RESTORE_BY_NUMBER(2),
        RESTORE_BY_TIME(6),
        CORRUPT_REPOSITORY(1),
        LOAD(2),
        COMPACT(1),
        IDLE_WEEKS(1),
        WRONG_CLOCK(1),
        KILL(2),
        HARD_LINK_COPY(1),
        STAGING_COPY(1),
        ROLL_BACK_TO_COPY(1),
        RESTORE_INTO_PLACE(1),
        REPAIR(1),
        CORRUPT_STORE(2),
        RESTART_FOLLOWER(3);

        final int weight;

        Incident(int weight) {
            this.weight = weight;
        }
    }

    private final YearSite site;
    private final SplittableRandom random;
    private final YearBackups backups;
    private final List<YearFollower> followers;

    /** Times before this one are ambiguous, because a wrong clock may also have shown them. */
    private long trustedFromMillis;

    private OperatorYear(long seed, boolean variesCompression, boolean usesBucket) {
        site = new YearSite(seed, variesCompression);
        random = site.random;
        backups = new YearBackups(site, usesBucket ? new YearBucket(site, seed % 2 == 0) : null);
        followers =
                Stream.of(YearFollower.Kind.values())
                        .map(kind -> new YearFollower(site, kind))
                        .toList();
    }

    /** Runs one year without compression, and returns how often each outcome occurred. */
    public static Map<String, Integer> run(long seed) {
        return run(seed, DAYS, false, false);
    }

    /** Runs the first days of a year. */
    static Map<String, Integer> run(
            long seed, int dayCount, boolean variesCompression, boolean usesBucket) {
        List<Incident> weighted =
                Stream.of(Incident.values())
                        .flatMap(i -> Collections.nCopies(i.weight, i).stream())
                        .toList();
        List<Incident> days = new ArrayList<>();
        OperatorYear year = new OperatorYear(seed, variesCompression, usesBucket);
        try {
            while (days.size() < dayCount) {
                days.add(days.isEmpty() ? Incident.BACKUP : year.site.anyOf(weighted));
                year.day(days.size(), days.getLast());
            }
        } catch (IOException | RuntimeException | AssertionError e) {
            List<Incident> last = days.subList(Math.max(0, days.size() - 12), days.size());
            throw new AssertionError(
                    "seed %s, day %s, after %s: %s".formatted(seed, days.size(), last, e), e);
        }
        year.followers.forEach(YearFollower::close);
        year.site.db().close();
        year.site.fs.close();
        return year.site.outcomes;
    }

    private void day(int number, Incident incident) throws IOException {
        for (int shift = 0; shift < 3; shift++) {
            write();
            site.run(random.nextInt(2_000));
            site.clock.advance(4 * HOUR);
            backups.notePoint();
            site.clock.advance(4 * HOUR);
        }
        happen(incident);
        assertSame("production", YearSite.content(site.db()), site.model);
        site.db().sync();
        site.run(2_000);
        if (number % 3 == 0) { // well within the seven days for which the log is retained
            catchUp();
        } else {
            site.anyOf(followers).advance(random.nextInt(6));
        }
    }

    private void happen(Incident incident) throws IOException {
        switch (incident) {
            case BACKUP -> backups.create();
            case FOLLOW ->
                    backups.follow(
                            this::workWhileFollowed, site.clock.millis() > trustedFromMillis);
            case PRUNE -> backups.prune();
            case RESTORE_BY_NUMBER -> backups.restoreByNumber();
            case RESTORE_BY_TIME -> {
                for (int i = 0; i < 3; i++) {
                    backups.restoreByTime();
                }
            }
            case CORRUPT_REPOSITORY -> backups.corrupt();
            case LOAD -> load();
            case COMPACT -> site.db().compact();
            case IDLE_WEEKS -> idleWeeks();
            case WRONG_CLOCK -> wrongClock();
            case KILL -> kill();
            case HARD_LINK_COPY -> restartWithHardLinks();
            case STAGING_COPY -> stagingCopy();
            case ROLL_BACK_TO_COPY -> rollBackToCopy();
            case RESTORE_INTO_PLACE -> {
                site.db().close();
                restore();
            }
            case REPAIR -> {
                site.db().close();
                assertThat(repair().isComplete()).isTrue();
            }
            case CORRUPT_STORE -> corruptStore();
            case RESTART_FOLLOWER -> {
                YearFollower follower = site.anyOf(followers);
                follower.checkNameIsTaken();
                follower.close();
            }
        }
    }

    private void write() {
        String name = site.anyOf(BUCKETS);
        Bucket bucket = site.db().bucket(name);
        switch (random.nextInt(40)) {
            case 0 -> {
                site.db().dropBucket(name);
                YearSite.removeRange(site.model, name, Range.all());
            }
            case 1, 2 -> deleteRange(name, Range.prefix(key(random.nextInt(10))));
            case 3, 4, 5, 6 -> {
                byte[] key = key(random.nextInt(KEYS));
                bucket.delete(key);
                site.model.remove(YearSite.name(name, key));
            }
            default ->
                    site.db()
                            .write(
                                    batch -> fill(name, 4, (k, v) -> batch.put(bucket, k, v)),
                                    site.anyOf(List.of(Durability.values())));
        }
    }

    private void deleteRange(String bucket, Range range) {
        (bucket.isEmpty() ? site.db() : site.db().bucket(bucket)).deleteRange(range);
        YearSite.removeRange(site.model, bucket, range);
    }

    private void load() {
        String name = site.anyOf(BUCKETS);
        site.db().bucket(name).load(load -> fill(name, 30, load::put));
    }

    /**
     * Values have only two lengths, so that files of different timelines often have equal sizes.
     */
    private void fill(String bucket, int count, BiConsumer<byte[], byte[]> put) {
        for (int i = 0; i < count; i++) {
            byte[] key = key(random.nextInt(KEYS));
            String value =
                    ".".repeat(random.nextInt(8) == 0 ? 600 : 40)
                            + random.nextInt(100_000, 1_000_000);
            put.accept(key, TEXT.encode(value));
            site.model.put(YearSite.name(bucket, key), value);
        }
    }

    private static byte[] key(int number) {
        return TEXT.encode("k" + number);
    }

    private void catchUp() {
        followers.forEach(follower -> follower.advance(Integer.MAX_VALUE));
    }

    private void workWhileFollowed() {
        switch (random.nextInt(4)) {
            case 0 -> load();
            case 1 -> {
                try {
                    restartWithHardLinks();
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
            default -> write();
        }
        write();
        site.db().sync();
        site.run(2_000);
    }

    /** Followers that have caught up must survive any idle period. */
    private void idleWeeks() {
        site.db().sync();
        site.run(2_000);
        catchUp();
        site.db().flush();
        site.clock.advance(14 * DAY);
        site.db().close();
        site.start();
        catchUp();
    }

    /** The clock is wrong for a few writes, and is then corrected. */
    private void wrongClock() {
        long error = site.anyOf(List.of(3_000 * DAY, -3_000 * DAY, 10 * HOUR, -10 * HOUR));
        trustedFromMillis = site.clock.millis() + 2 * DAY;
        followers.forEach(YearFollower::allowError);
        write();
        site.clock.set(site.clock.millis() + error);
        for (int i = random.nextInt(8); i >= 0; i--) {
            write();
        }
        site.clock.set(site.clock.millis() - error + 60_000);
        write();
    }

    /** Followers get the last synced batch while the writer stays down. */
    private void kill() throws IOException {
        String name = site.anyOf(BUCKETS);
        fill(name, 1, (key, value) -> site.db().bucket(name).put(key, value, Durability.SYNC));
        site.kill();
        site.clock.advance(10_000);
        catchUp();
        site.start();
    }

    private void restartWithHardLinks() throws IOException {
        site.db().close();
        site.fs.linkAll(STORE, COPY);
        site.start();
        site.delete(COPY);
    }

    /** Simulates a staging copy whose backup job still points to the production repository. */
    private void stagingCopy() throws IOException {
        if (random.nextBoolean()) {
            site.db().checkpoint(COPY);
        } else {
            copyClosedStore();
        }
        try (LogKV staging = site.open(site.fs, COPY).db()) {
            assertSame("a copy", YearSite.content(staging), site.model);
            staging.bucket("staging").put(key(0), key(0));
        }
        backups.checkRefuses(COPY);
        site.delete(COPY);
    }

    /** Simulates a failed job and a rollback to an earlier file copy. Both states are backed up. */
    private void rollBackToCopy() throws IOException {
        copyClosedStore();
        Map<String, String> before = new TreeMap<>(site.model);
        write();
        backups.create();
        site.db().close();
        catchUp();
        site.clock.advance(HOUR);
        site.empty(STORE);
        site.copy(COPY, STORE);
        site.delete(COPY);
        site.resetModel(before);
        site.start();
        write();
        backups.create();
        followers.forEach(YearFollower::allowError);
        site.run(2_000);
        // The copy has its own acknowledgements, so a consumer that restarts needs a position.
        followers.stream()
                .filter(f -> f.kind == YearFollower.Kind.POSITION)
                .forEach(YearFollower::close);
        catchUp();
    }

    private void copyClosedStore() throws IOException {
        site.db().close();
        site.copy(STORE, COPY);
        site.start();
    }

    /** Restarts production from a backup or, if none is intact, from a repair. */
    private void restore() throws IOException {
        site.clock.advance(HOUR);
        if (backups.restoreIntoPlace()) {
            followers.forEach(YearFollower::allowError);
            site.start();
        } else {
            repair();
        }
    }

    private Repair repair() throws IOException {
        site.clock.advance(HOUR);
        Repair repair = site.admin().repairInPlace(STORE, NONE);
        site.delete(repair.original());
        followers.forEach(YearFollower::allowError);
        site.start();
        if (!repair.isComplete()) {
            site.resetModel(YearSite.content(site.db()));
        }
        site.count("production repaired");
        return repair;
    }

    /**
     * Flips a bit while the store is closed. The store must keep working until the operator acts.
     */
    private void corruptStore() throws IOException {
        site.db().close();
        followers.forEach(YearFollower::close);
        followers.forEach(YearFollower::allowError);
        site.flipBit(STORE, ".*\\.(table|values)");
        try {
            site.start();
        } catch (LogKVException.Corruption e) {
            restore();
            return;
        }
        for (int i = 0; i < 10; i++) {
            write();
        }
        site.db().compact();
        readEveryKey();
        try {
            backups.create();
        } catch (LogKVException.Corruption e) {
            site.count("backup of a corrupt store refused");
        }
        if (random.nextBoolean()) {
            deleteCorruptRanges();
        }
        site.db().close();
        if (site.admin().verify(STORE, NONE).isSound()) {
            site.start();
        } else if (random.nextBoolean()) {
            restore();
        } else {
            repair();
        }
    }

    private void readEveryKey() {
        for (String bucket : site.db().bucketNames()) {
            for (int i = 0; i < KEYS; i++) {
                String name = YearSite.name(bucket, key(i));
                try {
                    byte[] value = site.db().bucket(bucket).get(key(i));
                    assertThat(value == null ? null : TEXT.decode(value))
                            .as(name)
                            .isEqualTo(site.model.get(name));
                } catch (LogKVException.Corruption e) {
                    site.count("corrupt read refused");
                }
            }
        }
    }

    private void deleteCorruptRanges() {
        site.run(2_000);
        for (Stats.CorruptFile file : site.db().stats().corruptFiles()) {
            file.ranges().forEach(range -> deleteRange(range.bucket(), range.range()));
            site.count("corrupt range deleted");
        }
        site.db().compact();
        assertThat(site.db().stats().corruptFiles()).isEmpty();
        assertSame(
                "production without its corrupt ranges", YearSite.content(site.db()), site.model);
    }
}
