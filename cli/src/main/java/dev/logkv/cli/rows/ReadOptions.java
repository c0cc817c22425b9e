package dev.logkv.cli.rows;

import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.option.DurationConverter;
import dev.logkv.cli.option.FormatConverter;
import dev.logkv.cli.record.RecordFormat;
import java.nio.charset.Charset;
import java.time.Duration;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The options that override the format detection of an import. */
public final class ReadOptions {

    @Option(
            names = "--format",
            paramLabel = "FORMAT",
            converter = FormatConverter.ToImport.class,
            completionCandidates = FormatConverter.ToImport.class,
            description = "${COMPLETION-CANDIDATES}. Default: detected, except for elixir-log.")
    @Nullable RecordFormat format;

    @Option(
            names = "--separator",
            paramLabel = "CHAR",
            converter = SeparatorConverter.class,
            description =
                    "Field separator of a table: one character, or 'tab'. Default: the comma,"
                            + " semicolon, tab or bar that the header uses.")
    private @Nullable Character separator;

    @Option(
            names = "--encoding",
            paramLabel = "NAME",
            converter = EncodingConverter.class,
            description =
                    "Encoding of the text, such as windows-1252. Default: UTF-8. A byte order mark takes precedence.")
    @Nullable Charset encoding;

    @Option(
            names = "--no-header",
            description =
                    "The first line of a table is data. The columns are named 1, 2, 3 and so"
                            + " on.")
    boolean hasNoHeader;

    @Option(
            names = "--skip-lines",
            paramLabel = "N",
            description =
                    "Number of lines to skip before the table. Default: skip title lines"
                            + " above the header.")
    int linesToSkip;

    @Option(
            names = "--quotes",
            description =
                    "Quotes enclose fields, as in CSV. Default: the same, but a table with tabs or"
                            + " bars is refused where a quote could be text.")
    boolean hasQuotes;

    @Option(
            names = "--no-quotes",
            description = "Quotes are ordinary characters, as in many files with tabs.")
    boolean hasNoQuotes;

    @Option(
            names = "--escapes",
            description =
                    "Decode escapes such as \\\\ and \\n, as PostgreSQL's COPY and MySQL's INTO OUTFILE write them. Default: a table that may have them is refused.")
    boolean hasEscapes;

    @Option(names = "--no-escapes", description = "Backslashes are ordinary characters.")
    boolean hasNoEscapes;

    @Option(
            names = "--short-rows",
            description =
                    "Rows may omit their last fields, which are then empty. Default: such a row is refused.")
    boolean hasShortRows;

    @Option(
            names = "--ldb-ttl",
            paramLabel = "TIME",
            converter = TtlConverter.class,
            description =
                    "The dump is of a RocksDB TtlDB, made without ldb's --ttl. Removes the write"
                            + " time from each value. The entry expires this long after it, such as"
                            + " 7d, or never with 'none'.")
    @Nullable Duration ldbTtl;

    /** Parses the TTL of a RocksDB database. Its seconds must fit an int; zero means no expiry. */
    static final class TtlConverter implements ITypeConverter<Duration> {

        @Override
        public Duration convert(String text) {
            if (text.equalsIgnoreCase("none") || text.equals("0")) {
                return Duration.ZERO;
            }
            Duration ttl = new DurationConverter().convert(text);
            if (ttl.toSeconds() > Integer.MAX_VALUE) {
                throw new TypeConversionException(
                        "'" + text + "' is longer than any TTL of RocksDB; use 'none'");
            }
            return ttl;
        }
    }

    /** Parses the name of a character encoding. */
    static final class EncodingConverter implements ITypeConverter<Charset> {

        @Override
        public Charset convert(String text) {
            try {
                return Charset.forName(text);
            } catch (IllegalArgumentException e) {
                throw new TypeConversionException(
                        "'"
                                + text
                                + "' is not a known encoding; use a name like UTF-8 or windows-1252");
            }
        }
    }

    /** Parses a separator: one character, or {@code tab}, which is awkward to type in a shell. */
    static final class SeparatorConverter implements ITypeConverter<Character> {

        @Override
        public Character convert(String text) {
            if (text.toLowerCase(Locale.ROOT).equals("tab") || text.equals("\\t")) {
                return '\t';
            }
            if (text.length() != 1 || "\"\r\n".contains(text) || text.charAt(0) >= 0x80) {
                throw new TypeConversionException(
                        "'"
                                + text
                                + "' is not a valid separator; use one ASCII character other than a quote"
                                + " or line break");
            }
            return text.charAt(0);
        }
    }

    /** Refuses invalid options. */
    public void check() {
        if (linesToSkip < 0) {
            throw CommandFailure.usage("--skip-lines must not be negative");
        }
        if (hasQuotes && hasNoQuotes) {
            throw CommandFailure.usage("use either --quotes or --no-quotes");
        }
        if (hasEscapes && hasNoEscapes) {
            throw CommandFailure.usage("use either --escapes or --no-escapes");
        }
    }

    /** Returns the field separator, or null if it must be detected. */
    @Nullable Character separator() {
        return separator == null && format == RecordFormat.TSV
                ? Character.valueOf('\t')
                : separator;
    }

    /** Returns whether any option is set that applies only to tables. */
    boolean isOfTable() {
        return separator != null
                || hasNoHeader
                || linesToSkip > 0
                || hasQuotes
                || hasNoQuotes
                || hasEscapes
                || hasNoEscapes
                || hasShortRows;
    }
}
