package dev.logkv.cli.time;

import dev.logkv.cli.record.BadRecordException;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The time columns of one file. Each has its own {@link TimeKey}. Not thread-safe. */
public final class TimeColumns {

    private final @Nullable TimeFormat format;
    private final Map<String, TimeKey> columns = new LinkedHashMap<>();

    TimeColumns(@Nullable TimeFormat format) {
        this.format = format;
    }

    /** Returns a time of a column in UTC, with nine decimals. */
    public String sortable(String column, String text) {
        return columns.computeIfAbsent(column, _ -> new TimeKey(format, Instant.now())).apply(text);
    }

    /**
     * Describes the detected unit of each column that has had counts since 1970.
     *
     * @param link the word between a column's name and its unit
     */
    public List<String> remarks(String link) {
        return lines(link + " ", TimeKey::remark).toList();
    }

    /** Refuses a column whose counts so far are probably dates. */
    public void check() throws BadRecordException {
        for (var column : columns.entrySet()) {
            if (column.getValue().areProbablyDates()) {
                throw BadRecordException.finalAt(
                        "column '" + column.getKey() + "'", column.getValue().doubt());
            }
        }
    }

    /** Returns a warning for each column whose counts may have been misread. */
    public List<String> warnings() {
        return lines("", TimeKey::warning).sorted().toList();
    }

    private Stream<String> lines(String link, Function<TimeKey, @Nullable String> note) {
        return columns.entrySet().stream()
                .filter(column -> note.apply(column.getValue()) != null)
                .map(column ->
                        "column '" + column.getKey() + "' " + link + note.apply(column.getValue()));
    }
}
