package dev.logkv.tests.backup.uplink;

import static dev.logkv.ProgressListener.NONE;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Backup;
import dev.logkv.build.Budget;
import dev.logkv.build.Effort;
import dev.logkv.engine.backup.restore.RestorePoint;
import dev.logkv.tests.backup.uplink.Application.State;
import dev.logkv.tests.support.QuietLog;
import dev.logkv.tests.support.Seeds;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests a continuous backup over links from 1 Mbit/s to 1 Gbit/s, with request times from 10 ms to
 * 5 s. Each seed runs all episodes in a random order. An episode begins and ends with a running
 * backup that has all writes, and checks what a user was promised. {@code -Dlogkv.only} selects
 * episodes by name.
 */
@Tag("slow")
class UplinkSimulationTest {
    /** One Mbit/s in bytes per second. */
    private static final long MEGABIT = 125_000;

    private static final List<Integer> MEGABITS = List.of(1, 1_000, 10, 2, 100, 4);
    private static final List<Integer> LATENCIES = List.of(5_000, 2_200, 10, 1_200, 3_500, 400, 80);
    private static final long RETENTION = Application.POLICY.retention().toMillis();
    private static final long EVERY = Application.POLICY.every().toMillis();

    /** The most that a new write may lag while the link is much faster than the writer. */
    private static final long LAG_MILLIS_MAX = 15_000;

    /** What an upload may lose to the pause after an outage, and to its last, unfinished commit. */
    private static final long SLACK_MILLIS = 25_000;

    /** Limits the work on a link of over 1 Mbit/s. */
    private static final long BULK_BYTES_MAX = Effort.of(2 << 20, 50 << 20);

    private enum Episode {
        OUTAGE(Life::outage),
        STEADY_WRITER(Life::steadyWriter),
        FAST_WRITER(Life::fastWriter),
        DISTANT_WRITER(Life::distantWriter),
        DISTANT_BASE(Life::distantBase),
        FULL_REPOSITORY(Life::fullRepository),
        LATE_QUOTA(Life::lateQuota),
        DRILL(Life::drill),
        SHORT_RUNS_AFTER_WRITES(
                life -> life.shortRuns(() -> life.app.fill(life.bulkBytes, 100_000))),
        SHORT_RUNS_AFTER_A_HUGE_VALUE(
                life -> life.shortRuns(() -> life.app.write((int) life.bulkBytes))),
        SHORT_RUNS_AFTER_A_LOAD(life -> life.shortRuns(() -> life.app.load(life.bulkBytes))),
        WRITES_DURING_A_BASE(Life::writesDuringABase),
        STOP_DURING_A_BASE(Life::stopDuringABase),
        STOP_AFTER_A_LOAD(Life::stopAfterALoad),
        BAD_LOADS_AFTER_A_PAUSE(Life::badLoads),
        ROLLBACK_AFTER_A_PAUSE(Life::rollback),
        LOST_MACHINE(Life::lostMachine),
        ERASURE(Life::erasure);

        private final Consumer<Life> steps;

        Episode(Consumer<Life> steps) {
            this.steps = steps;
        }
    }

    @Test
    void backup_onAnyLink_makesProgress_andKeepsTheStatesOfThePeriod() {
        try (var ignored = new QuietLog()) {
            Seeds.run(0, Budget.start(2), UplinkSimulationTest::simulate);
        }
    }

    private static void simulate(long seed) {
        var random = new SplittableRandom(seed);
        int megabits = MEGABITS.get(Math.floorMod(seed, MEGABITS.size()));
        var episodes = new ArrayList<>(List.of(Episode.values()));
        Collections.shuffle(episodes, random);
        episodes.removeIf(episode -> !Effort.selects(episode.name()));
        boolean isEncrypted = seed % 5 == 1;
        try (var app = new Application(random, megabits * MEGABIT, isEncrypted)) {
            var life = new Life(app, random, LATENCIES.get(Math.floorMod(seed, LATENCIES.size())));
            app.start();
            life.catchUp();
            for (Episode episode : episodes) {
                try {
                    episode.steps.accept(life);
                    life.catchUp();
                    app.setLatency(app.usualLatencyMillis);
                    life.checkPeriod();
                    app.clear();
                    life.catchUp();
                } catch (AssertionError e) {
                    throw new AssertionError(
                            episode + " at " + megabits + " Mbit/s: " + e.getMessage(), e);
                }
            }
            life.checkNoGarbage();
        }
    }

    /** The episodes of one application. */
    private static final class Life {
        final Application app;
        final SplittableRandom random;

        /** A size that takes 30 seconds of a slow link. */
        final long bulkBytes;

        /** The time of an empty request in the episodes with a distant object store. */
        final long latencyMillis;

        Life(Application app, SplittableRandom random, long latencyMillis) {
            this.latencyMillis = latencyMillis;
            this.app = app;
            this.random = random;
            bulkBytes =
                    app.bytesPerSecond == MEGABIT
                            ? 30 * MEGABIT
                            : Math.min(30 * app.bytesPerSecond, BULK_BYTES_MAX);
        }

        void outage() {
            State before = app.current();
            app.link().setDown(true);
            app.run(random.nextInt(3_000, 30_000), 100);
            app.fill(3 * bulkBytes / 2, 100_000);
            app.link().setDown(false);
            long millis = random.nextInt(35_000, 50_000);
            app.run(millis, 0);
            checkProgress(before, millis);
        }

        void steadyWriter() {
            for (int second = 0; second < Effort.of(100, 400); second++) {
                writeForASecond(12_000);
            }
            catchUp();
            checkTime(app.clock.millis() - random.nextInt(20_000, 100_000));
        }

        private void writeForASecond(long bytes) {
            app.run(1_000, bytes);
            assertThat(app.reported().untilMillis)
                    .as("the time of the oldest write that is not backed up")
                    .isGreaterThan(app.clock.millis() - LAG_MILLIS_MAX);
        }

        void fastWriter() {
            State before = app.current();
            app.run(40_000, bulkBytes / 20);
            app.run(3_000, 0);
            checkProgress(before, 43_000);
        }

        /** A new process writes at half of what the link carries, or at 100 KB/s. */
        void distantWriter() {
            assertThat(app.stop()).isTrue();
            app.setLatency(latencyMillis);
            app.start();
            catchUp();
            long rate = Math.min(app.bytesPerSecond / 2, 100_000);
            for (long left = 30_000 + Effort.of(30, 150) * latencyMillis; left > 0; left -= 1_000) {
                app.run(1_000, rate);
                assertThat(app.clock.millis() - app.reported().untilMillis)
                        .as("the lag at a latency of %,d ms", latencyMillis)
                        .isLessThan(LAG_MILLIS_MAX + 18 * latencyMillis);
            }
        }

        /** A new process uploads a load, and the latency rises before or during that. */
        void distantBase() {
            assertThat(app.stop()).isTrue();
            app.load(4 * bulkBytes);
            app.start();
            boolean isDistantFromTheStart = random.nextBoolean();
            if (!isDistantFromTheStart) {
                assertThat(app.run(EVERY, 0, () -> app.uploadedBytes() > 100_000)).isTrue();
            }
            app.setLatency(latencyMillis);
            long millis = 2_000 * storeBytes() / app.bytesPerSecond + 40_000 + 24 * latencyMillis;

            assertThat(app.run(millis, 0, () -> app.reported() == app.current()))
                    .as("the base finishes at a latency of %,d ms", latencyMillis)
                    .isTrue();
            if (isDistantFromTheStart && app.bytesPerSecond >= 10 * MEGABIT) {
                assertThat(tables())
                        .as("the chunks of the load")
                        .anyMatch(name -> app.bucket.objects.get(name).length >= 1 << 20);
            }
        }

        /** The repository fills, and later its backups of replaced tables expire. */
        void fullRepository() {
            app.load(bulkBytes);
            awaitBase();
            app.clear();
            awaitBase();
            long rate = random.nextBoolean() ? 100 : 20_000;
            int freeBytes = random.nextInt(3_000);
            for (long left = EVERY; !app.isFailing(); left -= 1_000) {
                assertThat(left).as("the time left for the backup to fail").isPositive();
                // Take away the room that a prune makes, until the retention keeps all the rest.
                app.bucket.bytesMax = Math.min(app.bucket.bytesMax, app.bucket.bytes() + freeBytes);
                app.run(1_000, rate);
            }
            checkPeriod();

            assertThat(app.run(RETENTION, 0, () -> app.reported() == app.current()))
                    .as("the backup continues")
                    .isTrue();
            checkPeriod();
            app.bucket.bytesMax = Long.MAX_VALUE;
        }

        /**
         * The bucket's size is counted only now and then, so the backup overshoots its quota, and
         * has no room for any write until the count after a prune. The program may restart.
         */
        void lateQuota() {
            app.load(bulkBytes);
            awaitBase();
            app.clear();
            awaitBase();
            app.bucket.bytesMax = app.bucket.bytes() - random.nextLong(bulkBytes / 4);
            int countMillis = random.nextInt(10_000, 40_000);
            for (long left = 2 * RETENTION;
                    left == 2 * RETENTION || app.isFailing() || app.reported() != app.current();
                    left -= countMillis) {
                assertThat(left).as("the time left for the backup to continue").isPositive();
                app.bucket.recount();
                if (random.nextInt(4) == 0) {
                    app.kill();
                    app.start();
                }
                app.write(100);
                app.run(countMillis, 0);
                assertThat(app.reader().verify(NONE).problems()).as("corrupt backups").isEmpty();
            }
            checkPeriod();
            app.bucket.bytesMax = Long.MAX_VALUE;
            app.bucket.countedBytes = -1;
        }

        /** A restored copy backs up with the program's options, whatever the program is doing. */
        void drill() {
            long rate = random.nextBoolean() ? 0 : 1_000;
            if (random.nextBoolean()) {
                app.load(bulkBytes);
            }
            app.run(random.nextInt(70_000), rate);
            try (Application.Drill drill = app.restoreForDrill()) {
                app.run(random.nextInt(3) * random.nextInt(40_000), rate);
                drill.start();
                for (int i = 0; i < 3; i++) {
                    app.run(random.nextInt(2_000, 90_000), rate);
                    switch (random.nextInt(3)) {
                        case 0 -> app.stop();
                        case 1 -> app.kill();
                        default -> {
                            continue;
                        }
                    }
                    app.run(random.nextInt(10_000), 0);
                    app.start();
                }
                assertThat(drill.status().hasBackup()).as("the copy has taken over").isFalse();
                assertThat(drill.status().problem()).isPresent();
            }
            catchUp();
            assertThat(app.restoreNewest().id).isEqualTo(app.current().id);
        }

        /** Checks that a lost machine would have lost only what the link could not carry. */
        private void checkProgress(State before, long millis) {
            long carried = app.bytesPerSecond * (millis - SLACK_MILLIS) / 1_000 * 4 / 5;
            State newest = app.restoreNewest();
            checkTime(app.reader().list().spans().getFirst().last().toEpochMilli() - 1);
            assertThat(newest.writtenBytes)
                    .as("the bytes that a restore yields after %,d ms", millis)
                    .isGreaterThanOrEqualTo(
                            Math.min(app.current().writtenBytes, before.writtenBytes + carried));
        }

        /** Checks that a restore to a time yields a state that was current then. */
        private void checkTime(long millis) {
            int id = app.restore(new RestorePoint.AtTime(millis), RestorePoint.ANY_LINE);
            assertThat(app.states)
                    .as("the states at %,d ms ago", app.clock.millis() - millis)
                    .anyMatch(state ->
                            state.id == id
                                    && state.fromMillis <= millis
                                    && millis < state.untilMillis);
        }

        /** Each run stops at once, so that it has only the ten seconds of its close. */
        void shortRuns(Runnable work) {
            awaitBase();
            work.run();
            // A base may have to upload the whole store. Half of each close must count.
            long runsMax = 2 + (storeBytes() + bulkBytes) / (5 * app.bytesPerSecond);
            for (int runs = 1; !app.stop(); runs++) {
                assertThat((long) runs).as("the runs that have not finished").isLessThan(runsMax);
                app.start();
                app.write(100);
            }
            assertThat(app.restoreNewest()).isSameAs(app.current());
            app.start();
        }

        void writesDuringABase() {
            long bases = rewriteTables();
            long rate = bulkBytes / 30 * random.nextInt(1, 8) / 10;
            long millisMax = 2 * EVERY + 3_000 * storeBytes() / (app.bytesPerSecond - rate);
            app.run(EVERY - 10_000, 0);
            for (long left = millisMax; newestBase() == bases; left -= 1_000) {
                assertThat(left).as("the time left for the base").isPositive();
                writeForASecond(rate);
            }
            checkTime(app.reader().list().spans().getFirst().last().toEpochMilli() - 1);
        }

        void stopDuringABase() {
            rewriteTables();
            long before = app.uploadedBytes();
            assertThat(app.run(2 * EVERY, 0, () -> app.uploadedBytes() > before + 200_000))
                    .isTrue();
            app.run(random.nextInt(10_000), 1_000);
            app.write(100);

            assertThat(app.stop()).as("the close has copied all writes").isTrue();

            assertThat(app.restoreNewest()).isSameAs(app.current());
            Set<String> uploaded = tables();
            app.start();
            app.run(20_000, 0);
            assertThat(tables()).as("the chunks of the interrupted base").containsAll(uploaded);
        }

        /** Returns the chunks of the newest table in the repository. */
        private Set<String> tables() {
            List<String> all =
                    app.bucket.objects.keySet().stream()
                            .filter(name -> name.endsWith(".table"))
                            .toList();
            return all.stream()
                    .filter(name -> name.regionMatches(0, all.getLast(), 0, 12))
                    .collect(Collectors.toSet());
        }

        /** Makes new tables for the next scheduled base, and returns the number of the last one. */
        private long rewriteTables() {
            app.load(bulkBytes);
            awaitBase();
            app.write(0);
            app.db().compact();
            return newestBase();
        }

        void stopAfterALoad() {
            awaitBase();
            app.write(100);
            State before = app.current();
            app.load(1_000);

            assertThat(app.stop()).as("the close has copied the load").isTrue();

            assertThat(app.restoreNewest()).isSameAs(app.current());
            assertThat(app.isRestorable(before)).as("the state before the load").isTrue();
            app.start();
        }

        /** A job that runs rarely replaces its data twice, which makes two new backups. */
        void badLoads() {
            pause();
            if (random.nextBoolean()) {
                app.moveTo(new RestorePoint.Newest());
            }
            app.load(1_000);
            app.start();
            catchUp();
            app.load(1_000);
            catchUp();
            waitMostOfThePeriod();
        }

        void rollback() {
            State earlier = app.current();
            app.run(5_000, 1_000);
            catchUp();
            pause();
            app.moveTo(new RestorePoint.AtSequence(earlier.sequence));
            app.start();
            waitMostOfThePeriod();
        }

        void lostMachine() {
            app.run(random.nextInt(1_000, 10_000), bulkBytes / 20);
            State reported = app.reported();
            app.kill();
            app.moveTo(new RestorePoint.Newest());
            assertThat(app.current().sequence).isGreaterThanOrEqualTo(reported.sequence);
            app.start();
            assertThat(app.run(120_000, 100, () -> app.uploadedBytes() > 0))
                    .as("the replacement's backup begins")
                    .isTrue();
        }

        void erasure() {
            byte[] secret = ("secret " + random.nextLong()).getBytes(ISO_8859_1);
            app.db().put(new byte[] {1}, secret);
            app.write(0);
            awaitBase();
            assertThat(isStored(secret)).isNotEqualTo(app.isEncrypted);
            app.db().delete(new byte[] {1});
            app.write(0);
            State erased = app.current();
            app.db().compact();

            // The bound excludes the time in which a base uploads the rewritten tables.
            app.run(
                    RETENTION + 2 * EVERY + 2_000 * storeBytes() / app.bytesPerSecond + 5_000,
                    random.nextBoolean() ? 0 : 100);

            assertThat(isStored(secret)).isFalse();
            checkTime(app.clock.millis() - RETENTION + 1_000);
            assertThat(app.reader().list().spans())
                    .singleElement()
                    .matches(span -> span.firstSequence() >= erased.sequence);
        }

        private boolean isStored(byte[] value) {
            String text = new String(value, ISO_8859_1);
            return app.bucket.objects.values().stream()
                    .anyMatch(object -> new String(object, ISO_8859_1).contains(text));
        }

        /**
         * Checks that a prune leaves only what the backups need, besides the head, its hint and the
         * seal.
         */
        void checkNoGarbage() {
            awaitBase();
            app.run(5_000, 0);
            Backup.Verified verified = app.reader().verify(NONE);
            assertThat(verified.problems()).isEmpty();
            assertThat(app.bucket.objects.keySet())
                    .filteredOn(name -> !name.matches("(?i)head.*|SEAL"))
                    .hasSize((int) verified.files());
        }

        /** Stops the program for less than the retention period, or for longer. */
        private void pause() {
            assertThat(app.stop()).isTrue();
            app.clock.advance(RETENTION * (random.nextInt(4) == 0 ? 6 : 21) / 7);
        }

        private void waitMostOfThePeriod() {
            State replaced = app.states.get(app.states.size() - 2);
            app.run(replaced.untilMillis + RETENTION - app.clock.millis() - 10_000, 100);
            checkPeriod();
        }

        /** Waits for two scheduled bases, because the first may have captured older tables. */
        private void awaitBase() {
            catchUp();
            for (int i = 0; i < 2; i++) {
                long bases = newestBase();
                app.write(0);
                for (long left = allowedMillis(); newestBase() == bases; left -= 1_000) {
                    assertThat(left).as("the time left for a scheduled backup").isPositive();
                    app.run(1_000, 0);
                }
            }
        }

        void catchUp() {
            assertThat(
                            app.run(
                                    allowedMillis(),
                                    0,
                                    () ->
                                            app.reported() == app.current()
                                                    && app.current().isPromised))
                    .as("the backup catches up")
                    .isTrue();
        }

        private long allowedMillis() {
            return 3 * EVERY + 3_000 * (storeBytes() + 2 * bulkBytes) / app.bytesPerSecond;
        }

        private long storeBytes() {
            return app.db().stats().diskBytes();
        }

        private long newestBase() {
            return app.reader().list().backups().stream()
                    .filter(entry -> !entry.isExtra())
                    .mapToLong(Backup.Entry::number)
                    .max()
                    .orElse(0);
        }

        /** Checks the oldest state that was current within the period, and a random one. */
        void checkPeriod() {
            List<State> promised =
                    app.states.stream()
                            .filter(state -> state.isPromised)
                            .filter(state -> state.untilMillis > app.clock.millis() - RETENTION)
                            .toList();
            for (State state :
                    List.of(promised.getFirst(), promised.get(random.nextInt(promised.size())))) {
                assertThat(app.isRestorable(state))
                        .as(
                                "the state that was current until %,d ms ago",
                                app.clock.millis() - state.untilMillis)
                        .isTrue();
            }
        }
    }
}
