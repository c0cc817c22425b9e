package dev.logkv.build;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * A table of counted work, which is compared with its section of {@code tests/costs.txt}. A test
 * class that uses it is named {@code *CostTest}, so that one command rewrites the whole file.
 *
 * <p>Not thread-safe, but several threads and processes may each rewrite a section at once.
 */
public final class Costs {

    private static final String UPDATE = "logkv.costs.update";
    private static final String COMMAND = "./dev test '*CostTest' -D" + UPDATE + "=true";
    private static final String HEADER =
            """
            # The work that LogKV does, as the tests named *CostTest count it. A test fails if a count
            # differs from this file by more than a tenth, up or down, so counts below ten are exact.
            # This command rewrites the file; delete a section that no test uses any more by hand:
            #     %s
            """
                    .replace("%s", COMMAND);

    /** Separates the cells of a line, so no name may contain it. */
    private static final String GAP = "  ";

    /** In characters. It does not depend on the counts, so a new count changes only its line. */
    private static final int COLUMN_WIDTH_MIN = 11;

    private final String title;
    private final List<String> columns;
    private final Map<String, long[]> rows = new LinkedHashMap<>();

    /** Starts an empty table. The section's name is unique among all modules. */
    public Costs(String section, String... columns) {
        this.title = "[" + checkName(section) + "]";
        this.columns = Arrays.stream(columns).map(Costs::checkName).toList();
    }

    /** Adds a row with one count for each column. The file lists the rows in this order. */
    public void add(String name, long... counts) {
        if (counts.length != columns.size()) {
            throw new IllegalArgumentException(
                    "'" + name + "' has " + counts.length + " counts for the columns " + columns);
        }
        if (rows.putIfAbsent(checkName(name), counts.clone()) != null) {
            throw new IllegalArgumentException(title + " already has the row '" + name + "'");
        }
    }

    /**
     * Compares the table with its section, or rewrites that with {@code -Dlogkv.costs.update=true}.
     *
     * @throws AssertionError if a count is outside its tolerance, or a row is missing or extra
     */
    public void check() {
        Path file = Path.of(System.getProperty("logkv.root"), "tests", "costs.txt");
        try {
            if (Boolean.getBoolean(UPDATE)) {
                rewrite(file);
            } else {
                compare(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void compare(Path file) throws IOException {
        String section = sections(Files.readString(file)).getOrDefault(title, "");
        List<String> differences = differences(section.lines().map(Costs::cells).toList());
        if (!differences.isEmpty()) {
            throw new AssertionError(
                    String.format(
                            Locale.ROOT,
                            "%s differs from tests/costs.txt:\n  %s\nIf that is intended, run: %s",
                            title,
                            String.join("\n  ", differences),
                            COMMAND));
        }
    }

    void rewrite(Path file) throws IOException {
        synchronized (Costs.class) { // a file lock excludes only other processes
            try (FileChannel channel = FileChannel.open(file, READ, WRITE)) {
                var unused = channel.lock(); // released with the channel
                String old = new String(Channels.newInputStream(channel).readAllBytes(), UTF_8);
                Map<String, String> sections = sections(old);
                sections.put(title, format());
                String text = HEADER + "\n" + String.join("\n", sections.values());
                byte[] bytes =
                        text.replace("\n", old.contains("\r") ? "\r\n" : "\n").getBytes(UTF_8);
                Channels.newOutputStream(channel.position(0)).write(bytes);
                channel.truncate(bytes.length);
            }
        }
    }

    private List<String> differences(List<List<String>> lines) {
        if (lines.isEmpty() || !afterName(lines.getFirst()).equals(columns)) {
            return List.of("the file has no such section with the columns " + columns);
        }
        List<String> differences = new ArrayList<>();
        Map<String, long[]> unmatched = new LinkedHashMap<>(rows);
        for (List<String> line : lines.subList(1, lines.size())) {
            String name = line.getFirst();
            List<String> expected = afterName(line);
            long[] actual = unmatched.remove(name);
            if (actual == null || actual.length != expected.size()) {
                differences.add(name + ": expected " + expected + ", but no such row was counted");
                continue;
            }
            for (int i = 0; i < actual.length; i++) {
                long count = Long.parseLong(expected.get(i).replace(",", ""));
                if (Math.abs(actual[i] - count) > Math.abs(count) / 10) {
                    String change = "expected " + number(count) + ", actual " + number(actual[i]);
                    differences.add(name + ": " + columns.get(i) + ": " + change);
                }
            }
        }
        unmatched.forEach((name, actual) ->
                differences.add(name + ": not in the file, actual " + numbers(actual)));
        return differences;
    }

    private String format() {
        int nameWidth =
                rows.keySet().stream().mapToInt(String::length).reduce(title.length(), Math::max);
        StringBuilder text = new StringBuilder(line(title, nameWidth, columns));
        rows.forEach((name, counts) -> text.append(line(name, nameWidth, numbers(counts))));
        return text.toString();
    }

    private String line(String name, int nameWidth, List<String> cells) {
        StringBuilder line = new StringBuilder(name).repeat(' ', nameWidth - name.length());
        for (int i = 0; i < cells.size(); i++) {
            int width = Math.max(COLUMN_WIDTH_MIN, columns.get(i).length());
            line.append(GAP).repeat(' ', Math.max(0, width - cells.get(i).length()));
            line.append(cells.get(i));
        }
        return line.append('\n').toString();
    }

    /** Returns the text of each section by its title, sorted. */
    private static Map<String, String> sections(String text) {
        Map<String, String> sections = new TreeMap<>();
        String title = "";
        for (String line : text.lines().toList()) {
            if (line.startsWith("[")) {
                title = cells(line).getFirst();
            }
            if (!title.isEmpty() && !line.isBlank()) {
                sections.merge(title, line + "\n", String::concat);
            }
        }
        return sections;
    }

    private static List<String> cells(String line) {
        return List.of(line.split(GAP + " *"));
    }

    private static List<String> afterName(List<String> cells) {
        return cells.subList(1, cells.size());
    }

    private static List<String> numbers(long[] counts) {
        return Arrays.stream(counts).mapToObj(Costs::number).toList();
    }

    private static String number(long count) {
        return String.format(Locale.ROOT, "%,d", count);
    }

    private static String checkName(String name) {
        if (!name.matches("[^\\[\\s]([^\\r\\n]*\\S)?") || name.contains(GAP)) {
            throw new IllegalArgumentException(
                    "'" + name + "' must be words with single spaces, and not start with '['");
        }
        return name;
    }
}
