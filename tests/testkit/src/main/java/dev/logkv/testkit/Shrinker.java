package dev.logkv.testkit;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * Shrinks a failing list by removing chunks, from half the list down to single items, for as long
 * as it still fails. A simplified form of delta debugging (Zeller and Hildebrandt, 2002).
 */
public final class Shrinker {

    private final int attemptsMax;
    private int attempts;

    /**
     * @param attemptsMax the maximum number of test runs, so that a slow failure is still reported
     *     in time
     */
    public Shrinker(int attemptsMax) {
        this.attemptsMax = attemptsMax;
    }

    /** Returns the shortest failing list found. */
    public <T> List<T> shrink(List<T> items, Predicate<List<T>> fails) {
        List<T> shortest = List.copyOf(items);
        int piece = Math.max(1, shortest.size() / 2);
        while (attempts < attemptsMax) {
            List<T> shorter = withoutOnePiece(shortest, piece, fails);
            if (shorter.size() < shortest.size()) {
                shortest = shorter;
                piece = Math.clamp(shortest.size() / 2, 1, piece);
            } else if (piece == 1) {
                break;
            } else {
                piece /= 2;
            }
        }
        return shortest;
    }

    /** Removes every chunk that the failure does not need, from last to first. */
    private <T> List<T> withoutOnePiece(List<T> items, int piece, Predicate<List<T>> fails) {
        List<T> kept = items;
        for (int to = items.size(); to > 0 && attempts < attemptsMax; to -= piece) {
            List<T> fewer = new ArrayList<>(kept);
            fewer.subList(Math.max(0, to - piece), to).clear();
            attempts++;
            if (fails.test(fewer)) {
                kept = List.copyOf(fewer);
            }
        }
        return kept;
    }
}
