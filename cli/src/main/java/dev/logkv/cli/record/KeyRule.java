package dev.logkv.cli.record;

import dev.logkv.cli.record.BucketText.Field;
import dev.logkv.cli.record.BucketText.Source;
import dev.logkv.engine.tool.StoredCodecs;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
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
public record KeyRule(List<String> columns, String separator, Map<String, ColumnForm> forms) {

    /** The default separator. */
    public static final String SEPARATOR = KeyColumns.SEPARATOR;

    /** Makes a rule that takes the values as they are. */
    public static KeyRule of(List<String> columns) {
        return new KeyRule(columns, SEPARATOR, Map.of());
    }

    /** Returns the key columns that hold numbers. */
    List<String> numberColumns(@Nullable StoredCodecs codecs) {
        List<StoredCodecs.Type> types = codecs == null ? List.of() : partTypes(codecs.keys());
        var numbers = new ArrayList<String>();
        for (int i = 0; i < columns.size(); i++) {
            ColumnForm form = forms.get(columns.get(i));
            if (form == null
                    ? !types.isEmpty() && CellParser.isNumber(types.get(i))
                    : form.isNumber()) {
                numbers.add(columns.get(i));
            }
        }
        return numbers;
    }

    /** Returns the type of each column, or an empty list if the columns are not the key's parts. */
    List<StoredCodecs.Type> partTypes(StoredCodecs.Type keys) {
        List<StoredCodecs.Type> types = keys.isCompositeKey() ? keys.components() : List.of(keys);
        return types.size() == columns.size() ? types : List.of();
    }

    /**
     * Returns the stored key of a record with these values. If the bucket has a composite key codec
     * and there are several key columns, each value becomes one component. Otherwise the joined
     * text is converted as a whole.
     *
     * @param isLiteral tests whether a column's value is a JSON number
     */
    byte[] convert(
            Supplier<String> place,
            List<String> values,
            Predicate<String> isLiteral,
            BucketText text,
            CellParser cells)
            throws BadRecordException {
        StoredCodecs codecs = text.codecs();
        List<StoredCodecs.Type> types = codecs == null ? List.of() : partTypes(codecs.keys());
        boolean isComposite = codecs != null && codecs.keys().isCompositeKey() && values.size() > 1;
        var parts = new ArrayList<String>(values.size());
        for (int i = 0; i < values.size(); i++) {
            String column = columns.get(i);
            String part = values.get(i);
            if (part.isBlank()) {
                throw BadRecordException.at(at(place, i), "a key column must not be empty");
            }
            ColumnForm form = forms.isEmpty() ? null : forms.get(column);
            try {
                if (form != null) {
                    StoredCodecs.Type type = types.isEmpty() ? null : types.get(i);
                    part = cells.apply(form, type, part, isLiteral.test(column));
                }
                if (!types.isEmpty() && (isComposite || !TypedRows.holdsText(types.get(i)))) {
                    boolean isPlain = form != null || isLiteral.test(column);
                    part = cells.normalize(column, types.get(i), part, isPlain);
                }
            } catch (IllegalArgumentException e) {
                throw BadRecordException.of(at(place, i), e);
            }
            parts.add(part);
        }
        if (codecs != null && isComposite) {
            return codecs.keys().encode(parts, true);
        }
        String key = join(place, parts);
        if (codecs != null && types.isEmpty() && !TypedRows.holdsText(codecs.keys())) {
            key = cells.normalize(columns.getFirst(), codecs.keys(), key, true);
        }
        return text.key(Field.of(Source.CELL, key), true);
    }

    private String join(Supplier<String> place, List<String> parts) throws BadRecordException {
        if (parts.size() == 1) {
            return parts.getFirst();
        }
        var key = new StringBuilder();
        for (int i = 0; i < parts.size(); i++) {
            String part = parts.get(i);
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

    /** Returns each column's {@link ColumnForm#remark}, prefixed with the column name. */
    public List<String> remarks() {
        var notes = new ArrayList<String>();
        for (String column : columns) {
            ColumnForm form = forms.get(column);
            String note = form == null ? null : form.remark();
            if (note != null) {
                notes.add("column '" + column + "' as " + note);
            }
        }
        return notes;
    }

    /** Returns each column's {@link ColumnForm#warning}, prefixed with the column name. */
    public List<String> warnings() {
        return ColumnForm.warnings(forms);
    }

    private String at(Supplier<String> place, int index) {
        return place.get() + ", column '" + columns.get(index) + "'";
    }
}
