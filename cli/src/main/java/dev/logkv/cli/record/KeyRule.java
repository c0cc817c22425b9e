package dev.logkv.cli.record;

import dev.logkv.cli.record.BucketText.Field;
import dev.logkv.cli.record.BucketText.Source;
import dev.logkv.engine.tool.StoredCodecs;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * How an import builds the key of a record from its columns or members.
 *
 * @param columns the key columns in order; empty if the records have their own keys
 * @param separator joins the values. It is not escaped, so only the first value may contain it;
 *     records that differ in these columns then never share a key.
 * @param forms transformations of the values, by column name
 */
public record KeyRule(List<String> columns, String separator, Map<String, Form> forms) {

    /** Rewrites the values of one column of one file. */
    @FunctionalInterface
    public interface Form {

        /**
         * Converts a column value to the text that represents it in the key.
         *
         * @throws IllegalArgumentException if the value is not understood
         */
        String apply(String value);

        /** Describes the format that was assumed for the values so far, or returns null. */
        default @Nullable String remark() {
            return null;
        }

        /** Returns a warning if the values so far may have been misinterpreted, or null. */
        default @Nullable String warning() {
            return null;
        }
    }

    /** The default separator. */
    public static final String SEPARATOR = KeyColumns.SEPARATOR;

    /** Makes a rule that takes the values as they are. */
    public static KeyRule of(List<String> columns) {
        return new KeyRule(columns, SEPARATOR, Map.of());
    }

    /**
     * Returns the key columns in the order of a composite key's parts, if they have their names.
     */
    public List<String> inOrderOf(StoredCodecs.Type keys) {
        for (String prefix : List.of("", "_key_")) {
            List<String> named =
                    keys.components().stream()
                            .map(part -> TypedRows.find(prefix + part.name(), columns))
                            .filter(Objects::nonNull)
                            .toList();
            if (named.size() == columns.size() && named.containsAll(columns)) {
                return named;
            }
        }
        return columns;
    }

    /** Returns the key of a record with these values, one for each column. */
    String key(Supplier<String> place, List<String> values) throws BadRecordException {
        if (values.size() == 1) {
            return part(place, 0, values.getFirst());
        }
        var key = new StringBuilder();
        for (int i = 0; i < values.size(); i++) {
            String part = part(place, i, values.get(i));
            // The check includes the preceding separator: after "::", ":b" completes a second "::".
            if (i > 0 && (separator + part).lastIndexOf(separator) > 0) {
                throw BadRecordException.finalAt(
                        at(place, i),
                        "'%s' %s '%s', which separates the columns of a key; choose another"
                                        .formatted(
                                                Excerpt.of(part),
                                                part.contains(separator) ? "contains" : "overlaps",
                                                separator)
                                + " separator with --key-separator");
            }
            key.append(i == 0 ? "" : separator).append(part);
        }
        return key.toString();
    }

    /**
     * Returns the stored key of a record with these values. If the bucket has a composite key codec
     * and there are several key columns, each value becomes one component. Otherwise the joined
     * text is converted as a whole.
     */
    byte[] convert(Supplier<String> place, List<String> values, BucketText text, CellParser cells)
            throws BadRecordException {
        StoredCodecs codecs = text.codecs();
        if (codecs == null || !codecs.keys().isCompositeKey() || columns.size() == 1) {
            String key = key(place, values);

            return text.key(
                    Field.of(
                            Source.CELL,
                            codecs == null || TypedRows.holdsText(codecs.keys())
                                    ? key
                                    : cells.normalize(codecs.keys(), key)),
                    true);
        }
        List<StoredCodecs.Type> types = codecs.keys().components();
        var parts = new ArrayList<String>();
        for (int i = 0; i < values.size(); i++) {
            String part = part(place, i, values.get(i));
            parts.add(values.size() == types.size() ? cells.normalize(types.get(i), part) : part);
        }
        return codecs.keys().encode(parts, true);
    }

    private String part(Supplier<String> place, int index, String value) throws BadRecordException {
        if (value.isBlank()) {
            throw BadRecordException.at(at(place, index), "a key column must not be empty");
        }
        Form form = forms.isEmpty() ? null : forms.get(columns.get(index));
        if (form == null) {
            return value;
        }
        try {
            return form.apply(value);
        } catch (IllegalArgumentException e) {
            throw BadRecordException.of(at(place, index), e);
        }
    }

    /** Returns each column's {@link Form#remark}, prefixed with the column name. */
    public List<String> remarks() {
        return notes(Form::remark, "' as ");
    }

    /** Returns each column's {@link Form#warning}, prefixed with the column name. */
    public List<String> warnings() {
        return notes(Form::warning, "' ");
    }

    private List<String> notes(Function<Form, @Nullable String> noteOf, String afterName) {
        var notes = new ArrayList<String>();
        for (String column : columns) {
            Form form = forms.get(column);
            String note = form == null ? null : noteOf.apply(form);
            if (note != null) {
                notes.add("column '" + column + afterName + note);
            }
        }
        return notes;
    }

    private String at(Supplier<String> place, int index) {
        return place.get() + ", column '" + columns.get(index) + "'";
    }
}
