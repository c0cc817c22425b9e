package dev.logkv.cli.transcript;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.LogKV;
import dev.logkv.Options;
import dev.logkv.Range;
import dev.logkv.build.Budget;
import dev.logkv.build.Effort;
import dev.logkv.build.InSuite;
import dev.logkv.build.Releases;
import dev.logkv.cli.command.Directories;
import dev.logkv.cli.command.DiskStores;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the same imports and exports with this build and with the last release. The exit codes, the
 * messages and the stored bytes must be equal, apart from the changes in {@link #comparable}.
 *
 * <p>{@code -Dlogkv.import.from} names another commit, or the absolute path of a checkout. {@code
 * -Dlogkv.import.data} names a directory of further CSV files and transcripts.
 */
@InSuite("import")
class ReleasedImportTest {

    private static final int RANDOM_CASES = 5_000;
    private static final int VARIANTS_OF_A_FILE = 40;

    private static ReleasedCommand release;

    @TempDir Path temp;

    private int cases;
    private int casesWithEntries;
    private int omitted;

    @BeforeAll
    static void build() throws Exception {
        release = new ReleasedCommand(System.getProperty("logkv.import.from", Releases.last()));
    }

    @AfterAll
    static void close() throws IOException {
        release.close();
    }

    @Test
    void transcripts_haveTheSameOutcome() throws IOException {
        for (Path directory : withData(TranscriptFile.IMPORT)) {
            for (TranscriptFile file : TranscriptFile.allIn(directory)) {
                for (String text : file.cases()) {
                    compare(Transcript.parse(text));
                }
            }
        }
        checkCoverage("transcripts");
    }

    @Test
    void randomImports_haveTheSameOutcome() throws IOException {
        long seed = Effort.seed(1);
        Budget budget = Budget.start(RANDOM_CASES);
        for (long round = 0; budget.allows(round); round++) {
            compare(RandomImport.of(seed + round));
        }
        checkCoverage("random imports");
    }

    @Test
    void csvFiles_savedInOtherWays_haveTheSameOutcome() throws IOException {
        var random = new Random(Effort.seed(1));
        for (Path directory : withData(Path.of("src/test/resources/dev/logkv/cli"))) {
            try (Stream<Path> files = Files.list(directory)) {
                for (Path file : files.filter(f -> f.toString().endsWith(".csv")).toList()) {
                    for (int i = 0; i < VARIANTS_OF_A_FILE; i++) {
                        compare(RandomImport.ofTrades(file, random));
                    }
                }
            }
        }
        checkCoverage("variants of CSV files");
    }

    private static List<Path> withData(Path own) {
        String data = System.getProperty("logkv.import.data");
        return data == null ? List.of(own) : List.of(own, Path.of(data));
    }

    private void compare(Transcript transcript) throws IOException {
        String released = outcome(release, transcript);
        String current = outcome(Replay.CURRENT, transcript);
        cases++;
        casesWithEntries += current.contains("\nstored ") ? 1 : 0;
        // 0.7.0 refused Unix times that also read as dates, so the rest of its run differs.
        if (released.contains("could be a date, or") && !released.equals(current)) {
            omitted++;
            return;
        }
        assertThat(comparable(current)).isEqualTo(comparable(released));
    }

    /** Removes the intended changes of messages since 0.7.0. */
    private static String comparable(String outcome) {
        return outcome.replaceAll("(?m)^! .*but every value could also be a date.*\n", "")
                .replace("begins at line", "starting at line")
                .replaceAll(
                        "several zones are called (CES?T|MST);[^;]*|at that time, zones that change[^;]*;[^;]*",
                        "a zone name out of season");
    }

    /** Returns the transcript with its output, and then the stored entries in hexadecimal. */
    private String outcome(Replay.Program program, Transcript transcript) throws IOException {
        Path directory = temp.resolve("case");
        var text = new StringBuilder(new Replay(program, directory).run(transcript));
        Path store = directory.resolve(Replay.STORE);
        text.append(Files.exists(store) ? "" : "no store\n");
        if (DiskStores.holdsStore(store)) {
            try (LogKV db = LogKV.openReadOnly(store, Options.builder().build())) {
                var names = new ArrayList<>(db.bucketNames());
                names.addFirst("");
                names.forEach(name -> appendEntries(db, name, text));
            }
        }
        Directories.deleteTree(directory);
        return text.toString();
    }

    private static void appendEntries(LogKV db, String bucket, StringBuilder text) {
        text.append("bucket '").append(bucket).append("'\n");
        try (var cursor = db.bucket(bucket).scan(Range.all())) {
            while (cursor.next()) {
                String key = HexFormat.of().formatHex(cursor.key());
                String value = HexFormat.of().formatHex(cursor.value());
                text.append("stored %s %s %s\n".formatted(key, value, cursor.expiry()));
            }
        }
    }

    /** Checks that the cases are not mostly refusals, or omitted. */
    private void checkCoverage(String kind) {
        System.out.println(
                "%s: %s compared, %s of them with stored entries, %s omitted"
                        .formatted(kind, cases - omitted, casesWithEntries, omitted));
        assertThat(casesWithEntries).isGreaterThan(cases / 4);
        assertThat(omitted).isLessThanOrEqualTo(cases / 20);
    }
}
