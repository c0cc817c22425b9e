package dev.logkv.cli.rows;

import dev.logkv.Entry;
import dev.logkv.cli.console.Humanize;
import dev.logkv.cli.record.BadRecordException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The output of RocksDB's {@code ldb dump --hex} or {@code ldb scan --hex}.
 *
 * <pre>
 * 0x6B ==&gt; 0x76
 * Keys in range: 1
 * </pre>
 *
 * The output of {@code scan} lacks the final count line. Older ldb versions separate its keys and
 * values with {@code " : "}. Newer versions use the arrow, so their scans look like truncated dumps
 * and need {@link RecordFormat#LDB_SCAN}.
 */
final class LdbRows implements Rows<Entry> {

    /**
     * Matches a hexadecimal key or value. Only upper case is accepted, as ldb prints it, so that
     * text such as 0xab in a dump made without {@code --hex} is not decoded by mistake.
     */
    private static final String HEX = "0x([0-9A-F]*+)";

    /** Matches the timestamp that ldb's {@code --ttl --timestamp} prints before each key. */
    private static final String TIME = "(\\w{3} \\w{3} [ \\d]\\d [\\d:]{8} \\d{4} )?";

    private static final String TITLE = "(?:Dumping|Scanning) key-values from ";
    private static final String ARROW = " ==> ";
    private static final String END = "Keys in range";

    private static final Pattern RECORD = Pattern.compile(TIME + HEX + "( ==> | : )" + HEX);
    private static final Pattern TITLE_LINE = Pattern.compile(TITLE + ".*");
    private static final Pattern COUNT = Pattern.compile(END + ": (\\d{1,18})");
    private static final Pattern START =
            Pattern.compile("\\s*+(?:" + TITLE + "|" + END + ": |" + HEX + "(?: ==> | : )0x)");

    private final LineInput lines;
    private final WriteTimes writeTimes;
    private boolean needsEnd;
    private final boolean isScan;
    private boolean hasEnded;
    private boolean hasTimes;
    private long records;

    /**
     * Creates a reader positioned before the first line.
     *
     * @param isScan whether the user chose ldb-scan, which has no final count line
     * @param ttl see {@link WriteTimes}
     */
    LdbRows(InputStream in, boolean isScan, @Nullable Duration ttl) {
        writeTimes = new WriteTimes(ttl);
        lines = new LineInput(in);
        this.isScan = isScan;
        needsEnd = !isScan;
    }

    /** Whether a file begins like this format. */
    static boolean isStart(String start) {
        return START.matcher(start).lookingAt();
    }

    /** Whether a file that could not be read looks like the output of ldb without --hex. */
    static boolean isStartWithoutHex(String start) {
        List<String> lines = start.lines().limit(3).toList();
        return !lines.isEmpty()
                && (start.contains("\n" + END + ": ")
                        || lines.stream().allMatch(line -> line.contains(ARROW))
                        || (start.indexOf('\0') >= 0 && start.split(ARROW, 4).length > 3)
                        || (lines.size() > 1
                                && lines.stream()
                                        .allMatch(line -> line.matches("[^,;|\t\"]* : .*"))));
    }

    /**
     * Returns the failure for a dump without --hex, whose keys and values cannot be split reliably.
     */
    static BadRecordException notHex(String place) {
        return BadRecordException.finalAt(
                place,
                "not a key and a value in hexadecimal; if this is the output of RocksDB's"
                        + " ldb, create it with 'ldb --db=DIR dump --hex' and no other output"
                        + " options");
    }

    @Override
    public @Nullable Entry next() throws IOException, BadRecordException {
        for (byte[] bytes = lines.next(); bytes != null; bytes = lines.next()) {
            String line = new String(bytes, StandardCharsets.ISO_8859_1);
            if (line.startsWith(END)) {
                end(line);
            } else if (!line.isBlank() && !(records == 0 && TITLE_LINE.matcher(line).matches())) {
                return take(line);
            }
        }
        if (needsEnd && !hasEnded) {
            throw BadRecordException.finalAt(
                    place(),
                    records == 0
                            ? "the dump has no entries and no count; has ldb failed?"
                            : "the dump is truncated: its last line, 'Keys in range: N', is missing (the"
                                    + " output of 'ldb scan' has none and needs --format ldb-scan)");
        }
        return null;
    }

    /**
     * Handles a "Keys in range" line, and verifies the total if the line has one. With ldb's {@code
     * --ttl --bucket}, there are several such lines, and none has the total.
     */
    private void end(String line) throws BadRecordException {
        Matcher count = COUNT.matcher(line);
        hasEnded = count.matches() || lines.isTerminated();
        if (count.matches() && Long.parseLong(count.group(1)) != records) {
            throw BadRecordException.finalAt(
                    place(),
                    "the dump counts %s keys, but has %s"
                            .formatted(
                                    Humanize.count(Long.parseLong(count.group(1))),
                                    Humanize.count(records)));
        }
    }

    private Entry take(String line) throws BadRecordException {
        if (hasEnded) {
            throw BadRecordException.finalAt(
                    place(),
                    "data follows the end of the dump; import each dump from its own file,"
                            + " with its own --bucket");
        }
        if (!lines.isTerminated()) {
            throw BadRecordException.finalAt(place(), "the dump is truncated inside this line");
        }
        records++;
        Matcher record = RECORD.matcher(line);
        if (!record.matches()) {
            throw notHex(place());
        }
        if (record.group(2).length() % 2 != 0 || record.group(4).length() % 2 != 0) {
            throw BadRecordException.at(place(), "an odd number of hexadecimal digits");
        }
        needsEnd = !isScan && record.group(3).equals(ARROW);
        hasTimes |= record.group(1) != null;
        byte[] key = HexFormat.of().parseHex(line, record.start(2), record.end(2));
        byte[] value = HexFormat.of().parseHex(line, record.start(4), record.end(4));
        return writeTimes.take(key, value, lines);
    }

    @Override
    public List<String> warnings() {
        var warnings = new ArrayList<>(writeTimes.warnings());
        if (hasTimes) {
            warnings.add(
                    "the write times were not imported, so the entries do not expire; dump without"
                            + " --ttl and use --ldb-ttl");
        }
        return warnings;
    }

    @Override
    public List<String> remarks() {
        return hasEnded
                ? List.of()
                : List.of(
                        "output of 'ldb scan', which has no key count to verify that it is complete");
    }

    @Override
    public String place() {
        return lines.place();
    }
}
