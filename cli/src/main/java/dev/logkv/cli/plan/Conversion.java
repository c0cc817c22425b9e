package dev.logkv.cli.plan;

import dev.logkv.Entry;
import dev.logkv.cli.record.BadRecordException;
import dev.logkv.cli.record.BucketText;
import dev.logkv.cli.rows.CsvRows;
import dev.logkv.cli.rows.JsonLines;
import dev.logkv.cli.rows.Rows;
import dev.logkv.cli.time.TimeParser;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Applies a {@link Plan} to the rows of one file, and says what they have become. Not thread-safe.
 */
public final class Conversion {

    private final Plan plan;
    private final Rows<?> rows;
    private final TimeParser times;
    private final MappingNotes notes = new MappingNotes();
    private final Converter converter;

    /**
     * Starts before the first row.
     *
     * @param bucket the bucket for which the plan was made
     */
    public Conversion(Plan plan, Rows<?> rows, BucketText bucket) {
        this.plan = plan;
        this.rows = rows;
        times = new TimeParser(plan.times());
        var numbers =
                new NumberParser(plan.numbers(), rows instanceof CsvRows table ? table : null);
        var cells = new CellParser(numbers, times);
        converter =
                switch (rows) {
                    case CsvRows table -> new TableConverter(plan, table, bucket, cells, notes);
                    case JsonLines objects ->
                            new JsonConverter(plan, objects, bucket, cells, notes);
                    default -> () -> (Entry) rows.next(); // a dump has stored bytes
                };
    }

    /**
     * Converts the next row, or returns null at the end of the file.
     *
     * @throws BadRecordException if the row is malformed or does not fit the plan; unless {@link
     *     BadRecordException#isFinal} is true, the next call continues with the following row
     */
    public @Nullable Entry next() throws IOException, BadRecordException {
        try {
            return converter.next();
        } catch (IllegalArgumentException e) {
            throw BadRecordException.of(rows.place(), e);
        } catch (OutOfMemoryError e) {
            throw BadRecordException.outOfMemory(rows.place());
        }
    }

    /** Refuses the rows so far if their counts since 1970 are probably dates. */
    public void checkTimes() throws BadRecordException {
        times.keyColumns().check();
        times.countColumns().check();
    }

    /** Describes the plan for a typed bucket, with what the rows so far have added to it. */
    public List<String> mapping() {
        var lines = new ArrayList<>(plan.key().describe());
        lines.addAll(times.countColumns().remarks("has"));
        lines.addAll(notes.summary());
        return lines;
    }

    /** Describes the units that were detected in the key's columns. */
    public List<String> keyRemarks() {
        return times.keyColumns().remarks("as");
    }

    /** Returns all warnings about the rows so far, including those of the reader. */
    public List<String> warnings() {
        return Stream.of(times.keyColumns().warnings(), rows.warnings(), converter.warnings())
                .flatMap(List::stream)
                .toList();
    }
}
