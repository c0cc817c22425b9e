package dev.logkv.cli.plan;

import dev.logkv.Entry;
import dev.logkv.cli.record.BadRecordException;
import dev.logkv.cli.record.BucketText;
import dev.logkv.cli.record.BucketText.Field;
import dev.logkv.cli.record.BucketText.Source;
import dev.logkv.cli.record.Columns;
import dev.logkv.cli.rows.CsvRow;
import dev.logkv.cli.rows.CsvRows;
import dev.logkv.cli.rows.Table;
import dev.logkv.engine.tool.StoredCodecs;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Converts the rows of a CSV file, in each {@link Plan.Shape}. Blank rows are skipped. */
final class TableConverter implements Converter {

    private final Plan plan;
    private final CsvRows rows;
    private final Table table;
    private final BucketText bucket;
    private final CellParser parser;
    private final MappingNotes notes;
    private final boolean isExport;

    /** The encoder of typed values, or null if the rows are not split. */
    private final @Nullable TypedRows typed;

    TableConverter(
            Plan plan, CsvRows rows, BucketText bucket, CellParser parser, MappingNotes notes) {
        this.plan = plan;
        this.rows = rows;
        this.bucket = bucket;
        this.parser = parser;
        this.notes = notes;
        table = rows.table();

        isExport = plan.shape() == Plan.Shape.EXPORT;
        typed = plan.shape().splitsRows() ? new TypedRows(plan, bucket, parser, notes) : null;
    }

    @Override
    public @Nullable Entry next() throws IOException, BadRecordException {
        CsvRow row;
        do {
            row = rows.next();
        } while (row != null && isNothing(row));
        if (row == null) {
            return null;
        }
        int width = row.size();
        List<String> cells = rows.cells(row, plan.shape() == Plan.Shape.WHOLE_ROW, !isExport);
        if (typed == null) {
            // An export has commas, or a quoted header.
            if (plan.shape() == Plan.Shape.PAIR
                    && table.separator() != ','
                    && !table.hasQuotedHeader()) {
                rows.checkBackslashes();
            }
            return plan.shape() == Plan.Shape.PAIR ? pair(cells) : wholeRow(cells);
        }
        // Copy the quoting first, because a conversion may read ahead, which reuses the row. The
        // cells from the row's own width on only pad a short row.
        var byName = new HashMap<String, @Nullable Object>();
        for (int i = 0; i < Math.min(width, cells.size()); i++) {
            byName.put(table.columns().get(i), new TypedRows.Cell(cells.get(i), row.isQuoted(i)));
        }
        byte[] key = isExport ? typed.key(byName) : key(cells);
        Instant expiry = typed.expiry(byName);
        return new Entry(key, typed.value(key, byName), expiry);
    }

    /**
     * Returns whether to skip a row as blank. A row of only separators is skipped if there are key
     * columns; in a {@code key,value} file it counts as an entry.
     */
    private boolean isNothing(CsvRow row) {
        boolean hasKeyColumns = isExport ? !row.isQuoted(0) : plan.shape() != Plan.Shape.PAIR;
        return (hasKeyColumns || (row.size() == 1 && table.columns().size() > 1)) && row.isBlank();
    }

    private byte[] key(List<String> cells) throws BadRecordException {
        rows.checkBackslashes();
        var parts = new ArrayList<String>(table.keyColumns().size());
        for (int column : table.keyColumns()) {
            String part = cells.get(column);
            parts.add(part.equals(Columns.ABSENT) ? "" : part.strip());
        }
        return plan.key().encode(rows, parts, _ -> false, bucket, parser);
    }

    private Entry wholeRow(List<String> cells) throws BadRecordException {
        byte[] key = key(cells);
        boolean isPlain = plan.codecs() == null && cells.size() == table.columns().size();
        List<String> values = isPlain ? cells : rewritten(cells);
        var json = new Field(Source.CELL, Columns.encode(rows.names(), values));
        return new Entry(key, bucket.merged(key, json), null);
    }

    /** Returns the cells with their numbers rewritten, and the empty unnamed ones absent. */
    private List<String> rewritten(List<String> cells) {
        var values = new ArrayList<String>(cells.size());
        for (int i = 0; i < cells.size(); i++) {
            boolean isUnused = i >= table.columns().size() && cells.get(i).isEmpty();
            values.add(isUnused ? Columns.ABSENT : text(cells, i));
        }
        return values;
    }

    private Entry pair(List<String> cells) {
        byte[] key = bucket.key(field(cells, 0), true);
        return new Entry(key, bucket.merged(key, field(cells, 1)), null);
    }

    private Field field(List<String> cells, int column) {
        if (table.hasText(column)) {
            return Field.of(Source.CELL, text(cells, column));
        }
        try {
            return new Field(Source.BYTES, HexFormat.of().parseHex(cells.get(column)));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("not hexadecimal: " + e.getMessage(), e);
        }
    }

    /** Returns a cell, with a decimal point if the bucket stores it as a number. */
    private String text(List<String> cells, int column) {
        StoredCodecs.Type type = Plan.cellType(table, plan.codecs(), plan.key(), column);
        return type == null ? cells.get(column) : parser.number(type, cells.get(column));
    }

    @Override
    public List<String> warnings() {
        return Stream.of(parser.times().countColumns().warnings(), notes.warnings())
                .flatMap(List::stream)
                .toList();
    }
}
