package dev.logkv.cli.plan;

import dev.logkv.cli.record.Excerpt;
import dev.logkv.cli.record.TypedColumns;
import dev.logkv.cli.rows.ColumnNames;
import dev.logkv.engine.tool.StoredCodecs;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Which column sets which component of a typed bucket's value.
 *
 * @param header the names of all columns
 * @param columns the columns that set a component
 * @param fillsKey whether the records repeat their key, in a component that has no column
 */
record Components(List<String> header, List<Column> columns, boolean fillsKey) {

    /** A column, and the component that it sets. */
    record Column(String name, String component, StoredCodecs.Type type) {}

    /** The name of a component that repeats the record's composite key. */
    static final String KEY = "key";

    /** The kinds of values that hold a whole row, as its JSON or as a map. */
    private static final Pattern HOLDS_ROW = Pattern.compile("string|bytes|map|custom.*");

    /** What a quoted list of columns on the command line cannot contain, and therefore omits. */
    private static final Pattern UNTYPABLE = Pattern.compile("[,'\"\\p{Cntrl}]");

    private static final Pattern WORD_BREAKS = Pattern.compile("[-_ ]");

    /**
     * Returns whether a row's columns are parts of the value, which otherwise holds the whole row.
     */
    static boolean splits(StoredCodecs codecs, List<String> header) {
        return header.contains("_value")
                || !codecs.values().constants().isEmpty()
                || !HOLDS_ROW.matcher(codecs.values().kind()).matches();
    }

    /**
     * Matches columns with components by name. Letter case, spaces and underscores count only where
     * they decide.
     *
     * @param others the columns that need not be components, such as those of the key
     * @param ignored the columns that are not imported
     * @throws IllegalArgumentException if any other column has no component
     */
    static Components bind(
            TypedColumns own, List<String> header, List<String> others, List<String> ignored) {
        StoredCodecs.Type values = own.codecs().values();
        var left = new ArrayList<>(header);
        ignored.forEach(name -> left.remove(find(name, header)));
        var found = new LinkedHashMap<String, String>();
        List<String> known = own.valueNames();
        left.stream().filter(known::contains).forEach(name -> found.put(name, name));
        for (String name : left) {
            String component = find(values.currentName(name), known);
            if (component != null
                    && !found.containsValue(component)
                    && !(name.startsWith("_") && others.contains(name))) {
                found.put(name, component);
            }
        }
        left.removeIf(name -> found.containsKey(name) || others.contains(name));
        if (found.isEmpty() && left.size() == 1 && !values.isRecord()) {
            found.put(left.removeFirst(), known.getFirst());
        }
        if (!left.isEmpty()) {
            left.replaceAll(name -> name.isEmpty() ? "" + (header.indexOf(name) + 1) : name);
            throw unknown(left, known, !found.isEmpty());
        }
        List<StoredCodecs.Type> types = values.isRecord() ? values.components() : List.of(values);
        var columns = new ArrayList<Column>();
        found.forEach((name, component) ->
                columns.add(new Column(name, component, types.get(known.indexOf(component)))));
        boolean fillsKey =
                known.contains(KEY)
                        && !found.containsValue(KEY)
                        && isKeyRecord(own.codecs(), types.get(known.indexOf(KEY)));
        return new Components(header, columns, fillsKey);
    }

    private static IllegalArgumentException unknown(
            List<String> columns, List<String> known, boolean hasMatches) {
        List<String> typable =
                columns.stream().map(name -> UNTYPABLE.matcher(name).replaceAll("")).toList();
        String advice =
                hasMatches
                        ? "Rename the columns, or omit them with --ignore-columns '%s'"
                                .formatted(String.join(",", typable))
                        : "Give the columns these names in a header line";
        return new IllegalArgumentException(
                "the bucket has no component for these columns: %s. Its components are: %s. %s"
                        .formatted(Excerpt.list(columns), Excerpt.list(known), advice));
    }

    /** Returns whether a type is a record with the same components as the bucket's key. */
    private static boolean isKeyRecord(StoredCodecs codecs, StoredCodecs.Type type) {
        return type.isRecord()
                && codecs.keys().isCompositeKey()
                && shape(type).equals(shape(codecs.keys()));
    }

    private static Set<String> shape(StoredCodecs.Type record) {
        return record.components().stream()
                .map(part -> part.name() + " " + part.scalarKind().replace("decimalKey", "decimal"))
                .collect(Collectors.toSet());
    }

    /** Returns the name in a list that matches a name, or null if none or several do. */
    static @Nullable String find(String name, List<String> names) {
        int index = names.indexOf(name);
        for (Pattern ignored : List.of(UNTYPABLE, WORD_BREAKS)) {
            UnaryOperator<String> plain = each -> ignored.matcher(each).replaceAll("");
            if (index < 0) {
                index = ColumnNames.indexOf(plain.apply(name), names.stream().map(plain).toList());
            }
        }
        return index < 0 ? null : names.get(index);
    }

    /** Returns the columns that set numeric components. */
    List<String> numberColumns() {
        return columns.stream()
                .filter(column -> CellParser.isNumber(column.type))
                .map(Column::name)
                .toList();
    }
}
