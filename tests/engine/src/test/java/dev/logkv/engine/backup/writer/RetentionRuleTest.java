package dev.logkv.engine.backup.writer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.Budget;
import dev.logkv.engine.backup.writer.RetentionRule.ByAge;
import dev.logkv.engine.backup.writer.RetentionRule.Dated;
import dev.logkv.testkit.VirtualClock;
import dev.logkv.tests.support.Seeds;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Tests the rule that prunes by age, on histories of backups without any files. */
class RetentionRuleTest {
    private static final long HOUR = 3_600_000;
    private static final long WEEK = 168 * HOUR;
    private static final long NOW = VirtualClock.START_MILLIS;

    private static Dated ended(long number, long endMillis) {
        return new Dated(number, true, endMillis, Long.MIN_VALUE);
    }

    private static long oldestKept(long nowMillis, Dated... backups) {
        return new ByAge(nowMillis, WEEK).oldestKept(List.of(backups));
    }

    @Test
    void oldestKept_withAClockFarAhead_isTheSecondNewest() {
        assertThat(oldestKept(NOW + 52 * WEEK, ended(1, NOW), ended(2, NOW), ended(3, NOW)))
                .isEqualTo(2);
        assertThat(oldestKept(NOW + 52 * WEEK, ended(7, NOW))).isEqualTo(7);
    }

    @Test
    void oldestKept_afterTwoBootsWithClocksThatAreBehind_isTheFirst() {
        long behind = NOW - 60 * WEEK;
        assertThat(
                        oldestKept(
                                behind,
                                ended(1, NOW),
                                ended(2, 20_000),
                                ended(3, behind),
                                ended(4, behind)))
                .isEqualTo(1);
    }

    @Test
    void oldestKept_withADateInTheFuture_movesOnOnceLaterBackupsSpanThePeriod() {
        Dated future = ended(1, NOW + 500 * WEEK);
        assertThat(
                        oldestKept(
                                NOW,
                                future,
                                ended(2, NOW - 3 * WEEK),
                                ended(3, NOW - 2 * WEEK),
                                ended(4, NOW - WEEK / 2),
                                ended(5, NOW)))
                .isEqualTo(4);
    }

    @Test
    void oldestKept_withABackupThatBeginsWithinThePeriod_includesItsPredecessor() {
        Dated first = ended(1, NOW - 3 * WEEK);
        Dated second = ended(2, NOW - 2 * WEEK);
        Dated last = ended(4, NOW);

        assertThat(oldestKept(NOW, first, second, new Dated(3, false, NOW, NOW - HOUR), last))
                .isEqualTo(2);
        assertThat(oldestKept(NOW, first, second, new Dated(3, false, NOW, NOW - WEEK), last))
                .isEqualTo(3);
    }

    @Test
    void oldestKept_inRandomHistories_keepsThePeriod_andNothingElse() {
        Seeds.run(0, Budget.start(20), seed -> live(new SplittableRandom(seed)));
    }

    /**
     * Prunes after each backup, while the clock is right or behind. Some backups are dated by a
     * clock that is ahead.
     */
    private static void live(SplittableRandom random) {
        List<Dated> kept = new ArrayList<>();
        Map<Long, Long> trueEnds = new HashMap<>();
        long now = NOW;
        long error = 0;
        for (long number = 1; number <= 500; number++) {
            now +=
                    switch (random.nextInt(40)) {
                        case 0 -> random.nextLong(20 * WEEK); // idle months
                        case 1, 2, 3, 4 -> 24 * HOUR; // a nightly load
                        default -> random.nextLong(2 * HOUR);
                    };
            error =
                    error != 0 || random.nextInt(30) > 0
                            ? 0
                            : random.nextBoolean() ? 20_000 - now : 500 * WEEK;
            kept.add(new Dated(number, random.nextBoolean(), now + error, Long.MIN_VALUE));
            trueEnds.put(number, now);
            if (error <= 0) {
                long oldest = new ByAge(now + error, WEEK).oldestKept(kept);
                for (; kept.getFirst().number() < oldest; kept.removeFirst()) {
                    // No time is restorable from a backup that a wrong clock has dated.
                    long end = trueEnds.get(kept.getFirst().number());
                    assertThat(end < now - WEEK || end != kept.getFirst().endMillis())
                            .as("backup %s is not needed", kept.getFirst())
                            .isTrue();
                }
                assertThat(kept).hasSizeGreaterThanOrEqualTo((int) Math.min(2, number));
            }
            if (error == 0 && kept.size() > 2) {
                assertThat(kept.getFirst().endMillis()).isGreaterThanOrEqualTo(now - WEEK);
            }
        }
    }
}
