package dev.logkv.testkit.golden;

import dev.logkv.LogKV;
import dev.logkv.Stats;
import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * Creates the golden stores of a release. Uses only the public API, so that it runs against any
 * release. See docs/internals/testing.md.
 */
final class GoldenStoreMaker {

    /** The number of steps between one flush, compaction or reopen and the next. */
    private static final int STEPS_OF_A_ROUND = 100;

    private GoldenStoreMaker() {}

    /**
     * Creates a store of each kind in a child process and archives it.
     *
     * @param args the release's version and the output directory
     */
    public static void main(String[] args) throws IOException, InterruptedException {
        if (args[0].equals("make")) {
            make(GoldenKind.valueOf(args[1]), Path.of(args[2]));
            return;
        }
        Path target = Path.of(args[1]);
        for (GoldenKind kind : GoldenKind.values()) {
            Path directory = Files.createTempDirectory("golden");
            String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
            String classes = System.getProperty("java.class.path");
            String self = GoldenStoreMaker.class.getName();
            List<String> command =
                    List.of(java, "-cp", classes, self, "make", kind.name(), directory.toString());
            int exitCode = new ProcessBuilder(command).inheritIO().start().waitFor();
            if (exitCode != 0) {
                throw new IllegalStateException(kind + " was not made: exit code " + exitCode);
            }
            String name =
                    "store-%s-%s.zip".formatted(args[0], kind.name().toLowerCase(Locale.ROOT));
            pack(directory, target.resolve(name));
        }
    }

    private static void make(GoldenKind kind, Path directory) throws IOException {
        GoldenHistory history = new GoldenHistory(kind.seed);
        LogKV store = LogKV.open(directory, kind.options());
        history.putRecords(kind.records(), store);
        for (int left = kind.steps; left > 0; left -= STEPS_OF_A_ROUND) {
            history.run(Math.min(left, STEPS_OF_A_ROUND), store);
            if (kind == GoldenKind.DEFAULTS || left <= STEPS_OF_A_ROUND) {
                continue; // stays in the log
            }
            switch (left / STEPS_OF_A_ROUND % 5) {
                case 0 -> store.compact();
                case 1 -> {
                    store.close();
                    store = LogKV.open(directory, kind.options());
                }
                default -> store.flush();
            }
        }
        Stats stats = store.stats();
        print(kind, stats);
        if (kind == GoldenKind.KILLED) {
            tearLastRecord(directory, stats.segments().getLast());
            Runtime.getRuntime().halt(0);
        }
        store.close();
    }

    /** Appends a partial record to the log, as an interrupted write would. */
    private static void tearLastRecord(Path directory, Stats.SegmentStats active)
            throws IOException {
        Path file = directory.resolve(active.file());
        try (RandomAccessFile log = new RandomAccessFile(file.toFile(), "rw")) {
            log.seek(active.usedBytes());
            log.write("torn".getBytes(StandardCharsets.US_ASCII));
        }
    }

    /**
     * Prints the store's segments and levels, so that the maintainer can check that none are
     * missing.
     */
    private static void print(GoldenKind kind, Stats stats) {
        System.out.println(kind + ": sequence " + stats.sequence());
        stats.segments().forEach(segment -> System.out.println("  " + segment));
        stats.tree().levels().forEach(level -> System.out.println("  " + level));
        stats.tree().valueSegments().forEach(values -> System.out.println("  " + values));
    }

    /** Records the time in the ZIP comment. All short-lived entries have expired by then. */
    private static void pack(Path directory, Path archive) throws IOException {
        try (OutputStream out = Files.newOutputStream(archive);
                ZipOutputStream zip = new ZipOutputStream(out);
                Stream<Path> files = Files.list(directory)) {
            zip.setComment(Instant.now().toString());
            for (Path file : files.sorted().toList()) {
                zip.putNextEntry(new ZipEntry(String.valueOf(file.getFileName())));
                Files.copy(file, zip);
                Files.delete(file);
            }
        }
        Files.delete(directory);
    }
}
