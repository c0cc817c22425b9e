package dev.logkv.cli.rows;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;

import de.siegmar.fastcsv.reader.CsvRecord;
import dev.logkv.cli.record.BadRecordException;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Chooses the separator of a table without a header. The winner is the candidate that splits the
 * most rows into the same number of fields. Producing more fields does not by itself break a tie,
 * because one column may hold a list with more items than the table has columns.
 *
 * @param warnings a warning for each other candidate that also occurs in every row
 */
record SeparatorChoice(char separator, List<String> warnings) {

    private static final Pattern DECIMAL = Pattern.compile("\\s*[-+]?\\d[\\d.]*,\\d+\\s*");

    /**
     * How a separator splits the rows.
     *
     * @param share the fraction of rows with the most common field count, ignoring counts of 1
     * @param splitsAll whether every row has several fields
     * @param cutsQuotes whether some field has an unpaired quote
     * @param hasDecimalCommas whether every comma in a field is the decimal comma of a number
     */
    private record Fit(
            char separator,
            CsvRecord first,
            double share,
            boolean splitsAll,
            boolean cutsQuotes,
            boolean hasDecimalCommas) {

        static Fit of(char separator, List<CsvRecord> rows) {
            Map<Integer, Long> widths =
                    rows.stream().collect(groupingBy(CsvRecord::getFieldCount, counting()));
            long usual =
                    widths.entrySet().stream()
                            .filter(width -> width.getKey() > 1)
                            .mapToLong(Map.Entry::getValue)
                            .max()
                            .orElse(0);
            boolean cutsQuotes =
                    rows.stream()
                            .flatMap(row -> row.getFields().stream())
                            .anyMatch(
                                    field -> field.chars().filter(c -> c == '"').count() % 2 == 1);
            boolean hasDecimalCommas =
                    rows.stream()
                            .flatMap(row -> row.getFields().stream())
                            .filter(field -> field.contains(","))
                            .allMatch(DECIMAL.asMatchPredicate());
            double share = (double) usual / rows.size();
            return new Fit(
                    separator,
                    rows.getFirst(),
                    share,
                    !widths.containsKey(1),
                    cutsQuotes,
                    hasDecimalCommas);
        }

        /**
         * Returns whether this separator wins a tie against the comma: it yields more fields, and
         * all commas are decimal commas, as with the semicolon in {@code 7;x;1,5}.
         */
        boolean explains(Fit other) {
            return other.separator == ','
                    && hasDecimalCommas
                    && first.getFieldCount() > other.first.getFieldCount();
        }
    }

    /**
     * Chooses the best separator among the candidates.
     *
     * @param tables for each candidate, the non-empty list of rows parsed with it; the first
     *     candidate is the default
     * @throws BadRecordException if two candidates fit equally well
     */
    static SeparatorChoice among(Map<Character, List<CsvRecord>> tables) throws BadRecordException {
        List<Fit> all =
                tables.entrySet().stream().map(e -> Fit.of(e.getKey(), e.getValue())).toList();
        List<Fit> fits = all.stream().filter(fit -> fit.share() > 0.5).toList();
        if (fits.isEmpty()) {
            fits = all.stream().filter(fit -> fit.first().getFieldCount() > 1).toList();
        }
        boolean anyKeepsQuotes = fits.stream().anyMatch(fit -> !fit.cutsQuotes());
        fits = fits.stream().filter(fit -> !anyKeepsQuotes || !fit.cutsQuotes()).toList();

        if (fits.isEmpty()) {
            return new SeparatorChoice(all.getFirst().separator(), List.of());
        }
        Fit best = best(fits);
        // The comma may have won only because one row has an unusual field count. If all commas
        // could be decimal commas, make the user choose.
        for (Fit fit : fits) {
            if (best.separator() == ','
                    && fit.separator() != ','
                    && fit.splitsAll()
                    && fit.hasDecimalCommas()) {
                throw ambiguous(best.first(), best.separator(), fit.separator());
            }
        }
        return new SeparatorChoice(
                best.separator(),
                fits.stream()
                        .filter(fit -> fit.separator() != best.separator() && fit.splitsAll())
                        .map(fit -> doubt(best, fit))
                        .toList());
    }

    private static Fit best(List<Fit> fits) throws BadRecordException {
        double share = fits.stream().mapToDouble(Fit::share).max().orElseThrow();
        List<Fit> tied = fits.stream().filter(fit -> fit.share() == share).toList();
        List<Fit> left =
                tied.stream()
                        .filter(fit -> tied.stream().noneMatch(by -> by.explains(fit)))
                        .toList();
        Fit best = left.getFirst();
        if (left.size() > 1) {
            throw ambiguous(best.first(), best.separator(), left.get(1).separator());
        }
        return best;
    }

    private static String doubt(Fit best, Fit other) {
        return "the fields were separated by %s, but every row also has %s; override with --separator"
                .formatted(CsvLayout.name(best.separator()), CsvLayout.name(other.separator()));
    }

    /** Returns the failure that asks the user to choose. */
    static BadRecordException ambiguous(CsvRecord row, char one, char other) {
        return BadRecordException.finalAt(
                "line " + row.getStartingLineNumber(),
                "the fields could be separated by %s or %s; choose with --separator"
                        .formatted(CsvLayout.name(one), CsvLayout.name(other)));
    }
}
