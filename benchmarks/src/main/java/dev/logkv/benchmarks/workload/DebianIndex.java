package dev.logkv.benchmarks.workload;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;

/** Real data in random order: the indexes of Debian's archive, which {@code ./dev install} gets. */
enum DebianIndex implements DataSet {
    /** A file's path, and the packages that have it. */
    FILES("Contents.gz", "(?md)^(?<key>.*[^ \\t\\n])[ \\t]+(?<value>\\S+)$"),

    /** A package's name, and its paragraph of fields. */
    PACKAGES("Packages.gz", "(?md)^(?<value>Package: (?<key>.+)\\n(?:.+\\n)*+)");

    private final String file;
    private final Pattern entry;

    DebianIndex(String file, String entry) {
        this.file = file;
        this.entry = Pattern.compile(entry);
    }

    @Override
    public List<Row> rows(Plan plan) throws IOException {
        Path path = Path.of(System.getenv().getOrDefault("TEST_TOOLS", ""), "data", file);
        if (!Files.exists(path)) {
            throw new FileNotFoundException(path + " is missing; run ./dev install");
        }
        try (InputStream in = new GZIPInputStream(Files.newInputStream(path))) {
            var text = new String(in.readAllBytes(), StandardCharsets.UTF_8);
            List<Row> rows = parse(text, plan.entries());
            Collections.shuffle(rows, new Random(plan.seed()));
            return rows;
        }
    }

    /** Returns the first entries of an index. Of several with one key, the last counts. */
    List<Row> parse(String text, int limit) {
        var rows = new LinkedHashMap<String, Row>();
        for (Matcher found = entry.matcher(text); rows.size() < limit && found.find(); ) {
            rows.put(found.group("key"), new Row(found.group("key"), found.group("value")));
        }
        return new ArrayList<>(rows.values());
    }
}
