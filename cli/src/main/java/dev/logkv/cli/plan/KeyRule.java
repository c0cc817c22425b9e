package dev.logkv.cli.plan;

import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.record.BadRecordException;
import dev.logkv.cli.record.BucketText;
import dev.logkv.cli.record.BucketText.Field;
import dev.logkv.cli.record.BucketText.Source;
import dev.logkv.cli.record.Excerpt;
import dev.logkv.cli.rows.Rows;
import dev.logkv.engine.tool.StoredCodecs;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * How the key of a record is built from its columns or members.
 *
 * @param parts the key columns in order; empty if the rows have their own keys
 * @param separator joins the values. It is not escaped, so only the first value may contain it;
 *     records that differ in these columns then never share a key.
 * @param keys the type of the bucket's keys, or null if it is untyped
 */
record KeyRule(List<Part> parts, String separator, StoredCodecs.@Nullable Type keys) {

    /** The width of a padded number: enough for any 64-bit integer. */
    private static final int DIGITS = 20;

    private static final Pattern UNSIGNED = Pattern.compile("\\d+(\\.\\d+)?");

    /** How a column's value is written in the key. */
    enum Form {
        UNCHANGED,
        /** Padded with zeros, so that it sorts numerically. */
        NUMBER,
        /** In UTC, so that it sorts in time order. */
        TIME
    }

    /**
     * One key column.
     *
     * @param type the type of this part, or null if the columns are not the parts of a typed key
     */
    record Part(String column, Form form, StoredCodecs.@Nullable Type type) {

        boolean isNumber() {
            return form == Form.NUMBER
                    || (form == Form.UNCHANGED && type != null && CellParser.isNumber(type));
        }
    }

    /**
     * Settles the parts of the key.
     *
     * @throws CommandFailure if the names of the columns suggest that they would swap the parts of
     *     a composite key, or a zone is given for a {@code --time-key}
     */
    static KeyRule of(PlanOptions options, @Nullable StoredCodecs codecs) {
        List<String> columns = options.keyColumns();
        StoredCodecs.Type keys = codecs == null || columns.isEmpty() ? null : codecs.keys();
        if (keys != null && columns.size() > 1 && !options.isAsListed) {
            KeyOrder.check(columns, keys);
        }
        if (options.times.hasDefaultZone() && !options.timeKeys.isEmpty()) {
            throw CommandFailure.usage(
                    "--time-key reads UTC; with --zone, name the column in --key instead");
        }
        List<StoredCodecs.Type> types =
                keys == null
                        ? List.of()
                        : keys.isCompositeKey() ? keys.components() : List.of(keys);
        var parts = new ArrayList<Part>();
        for (String column : columns) {
            Form form =
                    options.numberKeys.contains(column)
                            ? Form.NUMBER
                            : options.timeKeys.contains(column) ? Form.TIME : Form.UNCHANGED;
            parts.add(
                    new Part(
                            column,
                            form,
                            types.size() == columns.size() ? types.get(parts.size()) : null));
        }
        return new KeyRule(parts, options.separator, keys);
    }

    boolean hasForms() {
        return parts.stream().anyMatch(part -> part.form != Form.UNCHANGED);
    }

    /** Returns a line that says which column becomes which part of a typed key, or no line. */
    List<String> describe() {
        if (keys == null) {
            return List.of();
        }
        var columns = new ArrayList<String>();
        for (Part part : parts) {
            String name = part.type == null || !keys.isCompositeKey() ? null : part.type.name();
            String role =
                    name == null
                            ? ""
                            : " as " + (name.isEmpty() ? "part " + (columns.size() + 1) : name);
            columns.add("'" + part.column + "'" + role);
        }
        return List.of(
                "the key is the column%s %s"
                        .formatted(columns.size() == 1 ? "" : "s", String.join(", ", columns)));
    }

    /**
     * Returns the stored key of the current row. If the bucket has a composite key codec and there
     * are several key columns, each value becomes one component. Otherwise the joined text is
     * converted as a whole.
     *
     * @param values the row's value for each part
     * @param isLiteral tests whether a column's value is a JSON number
     */
    byte[] encode(
            Rows<?> rows,
            List<String> values,
            Predicate<String> isLiteral,
            BucketText bucket,
            CellParser parser)
            throws BadRecordException {
        boolean isComposite = keys != null && keys.isCompositeKey() && parts.size() > 1;
        var texts = new ArrayList<String>(parts.size());
        for (int i = 0; i < parts.size(); i++) {
            Part part = parts.get(i);
            try {
                texts.add(
                        text(
                                part,
                                values.get(i),
                                isLiteral.test(part.column),
                                isComposite,
                                parser));
            } catch (IllegalArgumentException e) {
                throw BadRecordException.of(at(rows, i), e);
            }
        }
        if (keys != null && isComposite) {
            return keys.encode(texts, true);
        }
        String key = join(rows, texts);
        if (keys != null && parts.getFirst().type == null && !CellParser.holdsText(keys)) {
            key = parser.normalize(parts.getFirst().column, keys, key, true);
        }
        return bucket.key(Field.of(Source.CELL, key), true);
    }

    private static String text(
            Part part, String value, boolean isLiteral, boolean isComposite, CellParser parser) {
        if (value.isBlank()) {
            throw new IllegalArgumentException("a key column must not be empty");
        }
        String text =
                switch (part.form) {
                    case UNCHANGED -> value;
                    case NUMBER ->
                            padded(isLiteral ? value : parser.withPoint(part.type, value.strip()));
                    case TIME -> parser.times().keyColumns().sortable(part.column, value);
                };
        return part.type != null && (isComposite || !CellParser.holdsText(part.type))
                ? parser.normalize(
                        part.column, part.type, text, isLiteral || part.form != Form.UNCHANGED)
                : text;
    }

    /**
     * Returns a number padded with leading zeros.
     *
     * @throws IllegalArgumentException if the text is not a number, is negative, or is too long
     */
    static String padded(String text) {
        String number = text.strip();
        int point = number.indexOf('.');
        int digits = point < 0 ? number.length() : point;
        if (!UNSIGNED.matcher(number).matches() || digits > DIGITS) {
            throw new IllegalArgumentException(
                    "'%s' is not a sortable number; use up to 20 digits and an optional decimal point"
                            .formatted(Excerpt.of(text)));
        }
        return "0".repeat(DIGITS - digits) + number;
    }

    private String join(Rows<?> rows, List<String> texts) throws BadRecordException {
        if (texts.size() == 1) {
            return texts.getFirst();
        }
        var key = new StringBuilder();
        for (int i = 0; i < texts.size(); i++) {
            String part = texts.get(i);
            // The check includes the preceding separator: after "::", ":b" completes a second "::".
            if (i > 0 && (separator + part).lastIndexOf(separator) > 0) {
                throw BadRecordException.finalAt(
                        at(rows, i),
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

    private String at(Rows<?> rows, int index) {
        return rows.place() + ", column '" + parts.get(index).column + "'";
    }
}
