package dev.logkv.cli.plan;

import static java.util.Objects.requireNonNull;

import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.record.BadRecordException;
import dev.logkv.cli.record.BucketText;
import dev.logkv.cli.record.Excerpt;
import dev.logkv.cli.record.TypedColumns;
import dev.logkv.cli.rows.Table;
import dev.logkv.cli.time.TimeRule;
import dev.logkv.engine.tool.StoredCodecs;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the rows of one file become. {@link #of} settles that from the options, the bucket's codecs
 * and the file's header, before the file's first record is stored. Immutable.
 *
 * <p>For numbers and times, a plan has the rule and not always the result. A pipe is read no
 * further than needed, so only the first number with two readings looks ahead for the decimal mark,
 * and the first count since 1970 gives its column's unit. A later row that contradicts them stops
 * the import.
 *
 * @param options the user's choices for single cells, such as the text for null
 * @param codecs those of the bucket, or null if it is untyped or they are not needed in advance
 * @param components where the columns of a table go if its rows are split, or else null. Each JSON
 *     object has its own
 * @param numbers how the decimal mark is settled
 * @param quotesAll whether the file's writer quotes all text or every cell
 */
public record Plan(
        PlanOptions options,
        @Nullable StoredCodecs codecs,
        Shape shape,
        KeyRule key,
        @Nullable Components components,
        NumberParser.Rule numbers,
        TimeRule times,
        boolean quotesAll) {

    /** How a row becomes an entry. */
    enum Shape {
        /** The row has a key and a value: {@code key,value}, or an entry of a dump. */
        PAIR,
        /** Key columns make up the key, and the value is the whole row as a JSON object. */
        WHOLE_ROW,
        /** Key columns make up the key, and each other column is a part of a typed value. */
        COMPONENTS,
        /** The row has the {@link TypedColumns} of the bucket, as its export does. */
        EXPORT;

        boolean splitsRows() {
            return this == COMPONENTS || this == EXPORT;
        }
    }

    /**
     * Settles the plan of a file. Reads no row, and writes nothing.
     *
     * @param table what the header says, or null if the file is not a table
     * @throws CommandFailure if the options do not fit the bucket or the file
     * @throws BadRecordException if the columns do not fit the bucket
     */
    public static Plan of(PlanOptions options, BucketText bucket, @Nullable Table table)
            throws BadRecordException {
        checkNumbering(options.duplicateRule(), bucket);
        StoredCodecs codecs = needsCodecs(options, table) ? bucket.codecs() : null;
        KeyRule key = KeyRule.of(options, codecs);
        Plan plan =
                table == null
                        ? ofObjects(options, codecs, key)
                        : ofTable(options, codecs, key, table);
        options.checkEffect(bucket.isTyped(), plan.shape.splitsRows());
        return plan;
    }

    /** Refuses a rule that appends a number to keys, unless the bucket's keys are text or bytes. */
    private static void checkNumbering(OnDuplicate rule, BucketText bucket) {
        boolean appends = rule == OnDuplicate.NUMBER || rule == OnDuplicate.ORDERED;
        StoredCodecs codecs = appends ? bucket.codecs() : null;
        if (codecs != null && !List.of("string", "bytes").contains(codecs.keys().toString())) {
            throw CommandFailure.usage(
                    "--on-duplicate cannot append a number to keys of the type %s"
                            .formatted(codecs.keys()));
        }
    }

    /**
     * Returns whether the key columns or the header show that the file has text. Raw bytes can be
     * imported even if the codecs are unreadable.
     */
    private static boolean needsCodecs(PlanOptions options, @Nullable Table table) {
        if (table == null || !options.keyColumns().isEmpty()) {
            return !options.keyColumns().isEmpty();
        }
        return TypedColumns.hasKey(table.columns()) || table.hasText(0) || table.hasText(1);
    }

    /** Settles the plan of JSON objects or of a dump, which have no header. */
    private static Plan ofObjects(PlanOptions options, @Nullable StoredCodecs codecs, KeyRule key) {
        var numbers = new NumberParser.Rule(options.decimalMark, true, false, List.of());
        Shape shape = shapeOf(key, codecs, List.of());
        return new Plan(options, codecs, shape, key, null, numbers, options.times.rule(), false);
    }

    private static Plan ofTable(
            PlanOptions options, @Nullable StoredCodecs codecs, KeyRule key, Table table)
            throws BadRecordException {
        List<String> columns = table.columns();
        Shape shape = shapeOf(key, codecs, columns);
        Components components = null;
        if (shape.splitsRows()) {
            check(
                    table,
                    codecs != null,
                    "this is the table of a typed bucket; --bucket must name one that a program has opened with its codecs. Any other table needs --key");
            TypedColumns own = TypedColumns.of(requireNonNull(codecs));
            List<String> keyNames =
                    shape == Shape.EXPORT
                            ? own.keyNames()
                            : table.keyColumns().stream().map(columns::get).toList();
            shape = keyNames.equals(own.keyNames()) && !key.hasForms() ? Shape.EXPORT : shape;
            components = bind(table, own, keyNames, options.ignored);
        }
        boolean isExport = shape == Shape.EXPORT;
        boolean isExportWithTabs = isExport && table.separator() == '\t';
        var numbers =
                new NumberParser.Rule(
                        options.decimalMark,
                        table.separator() == ',' || isExportWithTabs,
                        isExport,
                        numberColumns(table, codecs, key, components));
        // A file whose header is quoted probably quotes all its text cells, unless it is a
        // tab-separated file from 'logkv export'.
        boolean quotesAll = table.hasQuotedHeader() && !isExportWithTabs;
        return new Plan(
                options, codecs, shape, key, components, numbers, options.times.rule(), quotesAll);
    }

    private static Shape shapeOf(KeyRule key, @Nullable StoredCodecs codecs, List<String> header) {
        if (key.parts().isEmpty()) {
            return TypedColumns.hasKey(header) ? Shape.EXPORT : Shape.PAIR;
        }
        return codecs != null && Components.splits(codecs, header)
                ? Shape.COMPONENTS
                : Shape.WHOLE_ROW;
    }

    private static Components bind(
            Table table, TypedColumns own, List<String> keyNames, List<String> ignored)
            throws BadRecordException {
        List<String> columns = table.columns();
        check(
                table,
                columns.containsAll(keyNames),
                "the key of this bucket needs the columns " + Excerpt.list(keyNames));
        for (String name : ignored) {
            check(
                    table,
                    Components.find(name, columns) != null,
                    "there is no column '%s' to ignore; the columns are: %s"
                            .formatted(name, Excerpt.list(columns)));
        }
        var others = new ArrayList<>(keyNames);
        others.add(own.expiryName());
        try {
            return Components.bind(own, columns, others, ignored);
        } catch (IllegalArgumentException e) {
            throw BadRecordException.finalAt(table.headerPlace(), String.valueOf(e.getMessage()));
        }
    }

    private static void check(Table table, boolean headerFits, String problem)
            throws BadRecordException {
        if (!headerFits) {
            throw BadRecordException.finalAt(table.headerPlace(), problem);
        }
    }

    /** Returns the indexes of the columns whose cells are read as numbers. */
    private static List<Integer> numberColumns(
            Table table,
            @Nullable StoredCodecs codecs,
            KeyRule key,
            @Nullable Components components) {
        var numbers = new ArrayList<Integer>();
        for (int i = 0; i < key.parts().size(); i++) {
            if (key.parts().get(i).isNumber()) {
                numbers.add(table.keyColumns().get(i));
            }
        }
        if (components != null) {
            components.numberColumns().forEach(name -> numbers.add(table.columns().indexOf(name)));
            return numbers;
        }
        for (int i = 0; i < table.columns().size(); i++) {
            StoredCodecs.Type type = cellType(table, codecs, key, i);
            if (type != null && CellParser.isNumber(type)) {
                numbers.add(i);
            }
        }
        return numbers;
    }

    /**
     * Returns the type of a column's cells in a table whose rows are not split, or null for text.
     */
    static StoredCodecs.@Nullable Type cellType(
            Table table, @Nullable StoredCodecs codecs, KeyRule key, int column) {
        if (codecs == null) {
            return null;
        }
        if (key.parts().isEmpty()) {
            return !table.hasText(column) ? null : column == 0 ? codecs.keys() : codecs.values();
        }
        return codecs.values().kind().equals("map") ? codecs.values().components().getLast() : null;
    }
}
