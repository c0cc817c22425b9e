package dev.logkv.cli.export;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Bucket;
import dev.logkv.Cursor;
import dev.logkv.LogKV;
import dev.logkv.Range;
import dev.logkv.build.Effort;
import dev.logkv.cli.Cli;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that {@code export --all} and {@code apply} reproduce a store and detect incomplete input.
 */
@Tag("slow")
@Tag("portable")
class ExportAllTest {

    /** Users keep such files, so every later release must read this one. */
    private static final String STORED = golden("export-1.jsonl");

    private static final List<String> STORED_CONTENT =
            List.of(
                    "",
                    "[k, a\u00ffz, 2999-01-01T00:00:00Z]",
                    "empty",
                    "users",
                    "[\0\u00ff, \u00fe, null]");

    private static final List<String> BUCKETS = List.of("", "a", "ü \"\n😀", "x".repeat(255));
    private static final long FUTURE_MILLIS = Instant.parse("2999-01-01T00:00:00Z").toEpochMilli();

    @TempDir Path temp;

    /** Seed 0 stands for an empty store. */
    static LongStream seeds() {
        return LongStream.rangeClosed(0, Effort.of(1, 2));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void randomStore_comesBackExactly(long seed) {
        Path store = temp.resolve("store");
        Path again = temp.resolve("again");
        Path file = temp.resolve("all.jsonl");
        try (LogKV db = LogKV.open(store)) {
            if (seed > 0) {
                fill(db, new Random(Effort.seed(0) + seed));
            }
            Cli.Result exported = Cli.run("export", store, "--all", "-o", file);
            assertThat(exported.exitCode()).as(exported.err()).isZero();
        }

        assertThat(Cli.run("apply", again, file, "-q")).isEqualTo(new Cli.Result(0, "", ""));
        assertThat(content(again).equals(content(store))).as("seed %s", seed).isTrue();
    }

    @Test
    void largeValues_makeShortLinesAndBatches() {
        Path store = temp.resolve("store");
        try (LogKV db = LogKV.open(store)) {
            db.put(new byte[] {1}, new byte[(2 << 20) + 1]); // six characters for each byte
            db.put(new byte[] {2}, new byte[1 << 20]);
        }

        Cli.Result result = Cli.run("export", store, "--all");

        assertThat(result.out().lines().map(line -> line.substring(2, 10)))
                .containsSequence(
                        "op\":\"par", "op\":\"par", "op\":\"put", "commit\":", "op\":\"put");
        Cli.runWithInput(result.outBytes(), "apply", temp.resolve("again"));
        assertThat(content(temp.resolve("again")).equals(content(store))).isTrue();
    }

    @Test
    void truncatedFile_isReported_andTheCompleteOneAppliesAfterIt() {
        Path store = temp.resolve("store");
        byte[] file = STORED.getBytes(UTF_8);
        assertThat(Cli.run("apply", store).err()).contains("is empty, so nothing was copied");
        for (int end = 1; end < file.length; end++) {
            if (file[end] == '\n') {
                // Between lines into a new store, inside a line into the incomplete one.
                int between = end == file.length - 1 ? 1 : end + 1;
                assertRefused(Arrays.copyOf(file, between), temp.resolve("cut" + end));
                assertRefused(Arrays.copyOf(file, end - 1), store);
            }
        }

        assertThat(Cli.runWithInput(file, "apply", store).exitCode()).isZero();
        assertThat(content(store)).isEqualTo(STORED_CONTENT);
    }

    @Test
    void goldenFile_isRead_andWrittenAgain() {
        Path store = temp.resolve("store");

        assertThat(Cli.runWithInput(STORED.getBytes(UTF_8), "apply", store).exitCode()).isZero();

        assertThat(content(store)).isEqualTo(STORED_CONTENT);
        String unsplit =
                STORED.replaceAll(".*\"part\".*\n", "")
                        .replace("\"value\":\"z\"", "\"valueHex\":\"61ff7a\"");
        String end = "\\{\"commit\":(\\d+),\"after\":\\1,\"store\":\"[-0-9a-f]{36}\"}";
        assertThat(Cli.run("export", store, "--all").out().replaceAll(end, "END"))
                .isEqualTo(unsplit.replaceAll(end, "END"));
    }

    @Test
    void incompleteCopy_isNotPassedOnAsComplete() {
        Path store = temp.resolve("store");
        Path file = temp.resolve("all.jsonl");
        String part = STORED.substring(0, STORED.indexOf("{\"op\":\"deleteRange\""));
        Cli.runWithInput(part.getBytes(UTF_8), "apply", store);

        for (Cli.Result refused :
                List.of(
                        Cli.run("export", store, "--all", "-o", file),
                        Cli.run("changes", store, "--from", "all"),
                        Cli.run("changes", store, "--name", "n"),
                        Cli.run("changes", store, "--name", "n"))) {
            assertThat(refused.exitCode()).isEqualTo(4);
            assertThat(refused.err()).contains("incomplete copy");
            assertThat(refused.out()).isEmpty();
        }
        assertThat(file).doesNotExist();
        for (Cli.Result warned :
                List.of(
                        Cli.run("export", store, "--no-expiry"),
                        Cli.run("changes", store, "--from", "now"))) {
            assertThat(warned.exitCode()).isZero();
            assertThat(warned.err()).contains("incomplete copy");
        }

        Cli.runWithInput(STORED.getBytes(UTF_8), "apply", store);
        assertThat(Cli.run("export", store, "--all").err()).isEmpty();
    }

    @Test
    void restoredStore_isNotReplacedByAnotherApply() {
        Path store = temp.resolve("store");
        Cli.runWithInput(STORED.getBytes(UTF_8), "apply", store);
        Cli.run("put", store, "later", "v");

        assertThat(Cli.runWithInput(STORED.getBytes(UTF_8), "apply", store).err())
                .contains("use a new directory");
        assertThat(Cli.run("get", store, "later").out()).isEqualTo("v\n");
    }

    @Test
    void write_refusesAnExportAndKeepsTheStore() {
        Path store = temp.resolve("store");
        Cli.run("put", store, "k", "v");
        byte[] export = Cli.run("export", store, "--all").out().getBytes(UTF_8);
        Cli.run("put", store, "later", "v");

        assertThat(Cli.runWithInput(export, "write", store, "-").err())
                .contains("use 'logkv apply'");
        assertThat(Cli.run("get", store, "later").out()).isEqualTo("v\n");
    }

    @Test
    void partWithoutItsPut_isMalformed() {
        byte[] lines = "{\"op\":\"part\",\"value\":\"a\"}\n{\"commit\":1}\n".getBytes(UTF_8);

        assertThat(Cli.runWithInput(lines, "write", temp.resolve("store"), "-").err())
                .contains("line 2: a put must follow");
    }

    @ParameterizedTest
    @ValueSource(strings = {"--bucket=a", "--prefix=a", "--limit=1", "--values", "--format=csv"})
    void optionThatWouldLeaveSomethingOut_isRefused(String option) {
        Cli.Result result = Cli.run("export", temp, "--all", option);

        assertThat(result.exitCode()).isEqualTo(2);
        assertThat(result.err()).contains("cannot be used with " + option.split("=", -1)[0]);
    }

    private static void assertRefused(byte[] truncated, Path store) {
        assertThat(Cli.runWithInput(truncated, "apply", store).exitCode())
                .as("%s bytes", truncated.length)
                .isEqualTo(5);
    }

    private static String golden(String name) {
        try (InputStream in = ExportAllTest.class.getResourceAsStream("/golden/" + name)) {
            return new String(Objects.requireNonNull(in).readAllBytes(), UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void fill(LogKV db, Random random) {
        db.bucket("empty");
        db.bucket("dropped").put(new byte[1], new byte[1]);
        db.dropBucket("dropped");
        db.put(bytes(random, LogKV.KEY_BYTES_MAX), bytes(random, random.nextInt(3 << 20)));
        for (int i = 2_500 + random.nextInt(500); i > 0; i--) {
            Bucket bucket =
                    db.bucket(
                            BUCKETS.get(random.nextInt(random.nextBoolean() ? 1 : BUCKETS.size())));
            byte[] key = bytes(random, random.nextInt(6));
            byte[] value = bytes(random, random.nextInt(random.nextInt(20) == 0 ? 3_000 : 20));
            long expiry = FUTURE_MILLIS + (random.nextLong() >>> random.nextInt(2, 64));
            switch (random.nextInt(8)) {
                case 0 -> bucket.delete(key);
                case 1 -> db.write(b -> b.put(bucket, key, value, Instant.ofEpochMilli(expiry)));
                default -> bucket.put(key, value);
            }
            if (i == 1_000) {
                db.flush();
            }
        }
    }

    /** Returns binary data, ASCII with control characters, or other UTF-8 text. */
    private static byte[] bytes(Random random, int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        int kind = random.nextInt(3);
        for (int i = 0; kind == 0 && i < length; i++) {
            bytes[i] &= 0x7f;
        }
        return kind == 1 ? "\ufeff😀\u2028".repeat(length / 10).getBytes(UTF_8) : bytes;
    }

    private static List<String> content(Path store) {
        List<String> content = new ArrayList<>();
        try (LogKV db = LogKV.openReadOnly(store)) {
            List<String> names = new ArrayList<>(db.bucketNames());
            names.addFirst("");
            for (String name : names) {
                content.add(name);
                try (Cursor cursor = db.bucket(name).scan(Range.all())) {
                    while (cursor.next()) {
                        String key = new String(cursor.key(), ISO_8859_1);
                        String value = new String(cursor.value(), ISO_8859_1);
                        content.add(Arrays.asList(key, value, cursor.expiry()).toString());
                    }
                }
            }
        }
        return content;
    }
}
