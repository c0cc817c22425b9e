package dev.logkv.benchmarks.server;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;

/** A package of Debian's archive, with one character for each byte of its texts. */
record DebianPackage(String name, String section, long size, String description, String details) {

    /**
     * Reads at most {@code count} packages. Their details are their dependencies, tags and
     * maintainer.
     */
    static List<DebianPackage> read(int count) throws IOException {
        Path path = Path.of(System.getenv().getOrDefault("TEST_TOOLS", ""), "data", "Packages.gz");
        if (!Files.exists(path)) {
            throw new FileNotFoundException(path + " is missing; run ./dev install");
        }
        try (InputStream in = new GZIPInputStream(Files.newInputStream(path))) {
            return Stream.of(
                            new String(in.readAllBytes(), StandardCharsets.ISO_8859_1)
                                    .split("\n\n"))
                    .limit(count)
                    .map(DebianPackage::parse)
                    .toList();
        }
    }

    private static DebianPackage parse(String paragraph) {
        Map<String, String> fields =
                paragraph
                        .replace("\n ", " ")
                        .lines()
                        .map(line -> line.split(":", 2))
                        .collect(Collectors.toMap(parts -> parts[0], parts -> parts[1].strip()));
        UnaryOperator<String> field = name -> fields.getOrDefault(name, "");
        return new DebianPackage(
                field.apply("Package"),
                field.apply("Section"),
                Long.parseLong(field.apply("Size")),
                field.apply("Description"),
                Stream.of("Depends", "Recommends", "Suggests", "Tag", "Maintainer")
                        .map(field)
                        .collect(Collectors.joining(" ")));
    }
}
