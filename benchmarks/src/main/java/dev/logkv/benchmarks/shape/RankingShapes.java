package dev.logkv.benchmarks.shape;

import static dev.logkv.benchmarks.shape.Entries.PREFIX;
import static dev.logkv.benchmarks.shape.Entries.expectKey;
import static dev.logkv.benchmarks.shape.Entries.key;
import static dev.logkv.benchmarks.shape.Entries.scatter;

import java.util.Iterator;
import java.util.TreeSet;
import java.util.function.IntConsumer;

/**
 * Sorted sets whose members arrive in random order, so that new keys land between tombstones. The
 * expected answers are computed during the setup, which keeps the model out of the measurement.
 */
final class RankingShapes {

    private static final int TIMERS_PENDING = 1_000;
    private static final int DELAY_MAX = 5_000;

    /** The low bits of a timer's id hold its step, to separate timers with one deadline. */
    private static final int STEP_BITS = 24;

    private static final int PLAYERS = 1_000;
    private static final int TOP = 10;

    private RankingShapes() {}

    /** Schedules a timer with a random delay, and fires the earliest one. */
    static IntConsumer timers(Fixture store) {
        long[] earliest = new long[store.steps()];
        var pending = new TreeSet<Long>();
        for (int step = 0; step < earliest.length; step++) {
            pending.add(timer(step));
            if (step >= TIMERS_PENDING) {
                earliest[step] = pending.removeFirst();
            }
        }
        return step -> {
            store.put(PREFIX, timer(step));
            if (step >= TIMERS_PENDING) {
                QueueShapes.dequeue(store, PREFIX, earliest[step]);
            }
        };
    }

    private static long timer(int step) {
        return ((step + scatter(step) % DELAY_MAX) << STEP_BITS) | step;
    }

    /** Replaces the score of a random player, and reads the top ten. */
    static IntConsumer leaderboard(Fixture store) {
        long[] lowestOfTop = lowestOfTop(store.steps());
        long[] scores = new long[PLAYERS];
        return step -> {
            store.engine().delete(key(PREFIX, replaceScore(scores, step)));
            store.put(PREFIX, score(step));
            expectKey(store.read(PREFIX, true, TOP), PREFIX, lowestOfTop[step]);
        };
    }

    private static long[] lowestOfTop(int steps) {
        long[] lowest = new long[steps];
        long[] scores = new long[PLAYERS];
        var ranking = new TreeSet<Long>();
        for (int step = 0; step < steps; step++) {
            ranking.remove(replaceScore(scores, step));
            ranking.add(score(step));
            Iterator<Long> best = ranking.descendingIterator();
            for (int rank = 0; rank < TOP && best.hasNext(); rank++) {
                lowest[step] = best.next();
            }
        }
        return lowest;
    }

    /** Gives the player of a step its new score, and returns the previous one. */
    private static long replaceScore(long[] scores, int step) {
        int player = (int) (scatter(step) % PLAYERS);
        long previous = scores[player];
        scores[player] = score(step);
        return previous;
    }

    private static long score(int step) {
        return scatter(step + 7L);
    }
}
