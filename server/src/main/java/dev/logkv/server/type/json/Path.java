package dev.logkv.server.type.json;

import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.Text;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A parsed path. A <i>modern</i> path begins with {@code $}, and its command replies for each
 * match. A <i>legacy</i> path selects in the same way, but its command has a single result.
 *
 * @param source the path as the client has sent it
 * @param rootOperands the paths from {@code $} in its filters; each uses only earlier ones
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record Path(
        byte[] source, boolean isLegacy, List<Selector> steps, List<List<Selector>> rootOperands) {

    /** The path of a command that has none. */
    static final Path OMITTED = new Path(Text.bytes("."), true, List.of(), List.of());

    boolean isRoot() {
        return steps.isEmpty();
    }

    /**
     * Returns whether the path has at most one match in any document, because each of its steps
     * selects one member name or one array index, as in {@code $.a[0]}.
     */
    boolean isDefinite() {
        return steps.stream()
                .allMatch(step ->
                        (step instanceof Selector.Names(var names) && names.size() == 1)
                                || (step instanceof Selector.Indexes(var indexes)
                                        && indexes.size() == 1));
    }

    /** Returns this path without its last step. */
    Path parent() {
        return new Path(source, isLegacy, steps.subList(0, steps.size() - 1), rootOperands);
    }

    void forEach(JsonText text, Consumer<Place> visitor) {
        new Search(text, rootOperands)
                .anyMatch(
                        steps,
                        Place.ROOT,
                        match -> {
                            visitor.accept(match);
                            return false;
                        });
    }

    /** Returns the first match, or null. It scans no further. */
    @Nullable Place first(JsonText text) {
        var matches = new ArrayList<Place>(1);
        return new Search(text, rootOperands).anyMatch(steps, Place.ROOT, matches::add)
                ? matches.getFirst()
                : null;
    }

    /** Returns the distinct matches, in the order of the text. */
    List<Place> distinct(JsonText text) {
        List<Place> matches = new Search(text, rootOperands).collect(steps);
        return matches.size() < 2
                ? matches
                : matches.stream()
                        .sorted(Comparator.comparingInt(Place::value))
                        .distinct()
                        .toList();
    }

    /** Like {@link #distinct}, without the matches that are inside another one. */
    List<Place> outermost(JsonText text) {
        var outermost = new ArrayList<Place>();
        for (Place match : distinct(text)) {
            if (outermost.isEmpty() || match.value() >= text.end(outermost.getLast())) {
                outermost.add(match);
            }
        }
        return outermost;
    }

    /** Returns the error for a legacy path without a match. */
    CommandException absent() {
        return new CommandException("ERR Path '" + Text.excerpt(source) + "' does not exist");
    }
}
