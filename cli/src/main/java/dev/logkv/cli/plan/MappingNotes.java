package dev.logkv.cli.plan;

import dev.logkv.cli.record.Excerpt;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Collects what the rows of one file have done to a typed bucket's records that the user may not
 * expect. Not thread-safe.
 */
final class MappingNotes {

    /** The components that no column has filled so far, or null before the first columns. */
    private @Nullable Set<String> unfilled;

    private final Set<String> fromKey = new LinkedHashSet<>();
    private final Set<String> nullForEmpty = new LinkedHashSet<>();
    private final Set<String> nullAsMeant = new LinkedHashSet<>();
    private final Set<String> quotedMarkers = new LinkedHashSet<>();

    private boolean hasNullAsText;

    /** Notes the components that a row has columns for. */
    void filled(List<String> all, Components components) {
        Set<String> left = unfilled == null ? new LinkedHashSet<>(all) : unfilled;
        components.columns().forEach(column -> left.remove(column.component()));
        if (components.fillsKey()) {
            left.remove(Components.KEY);
            fromKey.add(Components.KEY);
        }
        unfilled = left;
    }

    /** Notes a text column that has set a component to null. */
    void gotNull(String column, boolean mayBeEmptyText) {
        (mayBeEmptyText ? nullForEmpty : nullAsMeant).add(column);
    }

    /** Notes that an unquoted cell NULL was stored as text. MySQL writes null that way. */
    void nullAsText() {
        hasNullAsText = true;
    }

    /**
     * Notes that a marker of a missing value, such as NA, was stored as text because it had quotes.
     */
    void quotedMarker(String marker) {
        quotedMarkers.add(marker);
    }

    /** Returns the lines of the summary. */
    List<String> summary() {
        var lines = new ArrayList<String>();
        add(lines, "these components get the record's key: %s", fromKey);
        add(lines, "no column fills these components: %s", unfilled == null ? Set.of() : unfilled);
        add(lines, "these text columns got nulls: %s", nullAsMeant);
        return lines;
    }

    List<String> warnings() {
        var lines = new ArrayList<String>();
        add(
                lines,
                "empty cells became null in these text columns: %s; --empty-text stores empty text instead",
                nullForEmpty);
        add(
                lines,
                "quoted cells were stored as text: %s; a missing value must have no quotes",
                quotedMarkers);
        if (hasNullAsText) {
            lines.add("the word NULL was stored as text; --null NULL stores null instead");
        }
        return lines;
    }

    private static void add(List<String> lines, String line, Set<String> names) {
        if (!names.isEmpty()) {
            lines.add(line.replace("%s", Excerpt.quoted(names)));
        }
    }
}
