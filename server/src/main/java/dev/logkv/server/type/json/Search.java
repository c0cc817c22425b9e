package dev.logkv.server.type.json;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * One evaluation of a {@link Path} on a text. Each step descends at least one level, so the depth
 * of the document bounds the recursion.
 */
final class Search {
    private final JsonText text;

    /** The matches of the filters' paths from {@code $}, which are the same for every child. */
    private final List<List<Place>> rootMatches = new ArrayList<>();

    Search(JsonText text, List<List<Selector>> rootOperands) {
        this.text = text;
        for (List<Selector> steps : rootOperands) {
            rootMatches.add(collect(steps));
        }
    }

    JsonText text() {
        return text;
    }

    List<Place> matchesOf(int rootOperand) {
        return rootMatches.get(rootOperand);
    }

    /** Like {@link Selector#anyMatch}, for a sequence of steps. */
    boolean anyMatch(List<Selector> steps, Place start, Predicate<Place> visitor) {
        text.work().visit(0);
        return anyMatch(steps, 0, start, visitor);
    }

    /** Returns all matches of some steps from the root. */
    List<Place> collect(List<Selector> steps) {
        var matches = new ArrayList<Place>();
        anyMatch(
                steps,
                Place.ROOT,
                match -> {
                    text.work().reserve(Place.BYTES);
                    matches.add(match);
                    return false;
                });
        return matches;
    }

    private boolean anyMatch(
            List<Selector> steps, int step, Place place, Predicate<Place> visitor) {
        return step == steps.size()
                ? visitor.test(place)
                : steps.get(step)
                        .anyMatch(this, place, next -> anyMatch(steps, step + 1, next, visitor));
    }
}
