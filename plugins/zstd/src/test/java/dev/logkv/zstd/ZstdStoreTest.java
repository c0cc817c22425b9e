package dev.logkv.zstd;

import static dev.logkv.build.Utf8.bytes;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Compression;
import dev.logkv.LogKV;
import dev.logkv.Options;
import dev.logkv.Range;
import dev.logkv.Stats;
import dev.logkv.build.ChildJvm;
import dev.logkv.testkit.Compressed;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests stores with Zstandard on the real file system. */
final class ZstdStoreTest {

    private static final Options OPTIONS = Options.builder().compression(Compression.ZSTD).build();
    private static final int RECORDS = 8_000;

    // See docs/format/table.md.
    private static final int DICTIONARY_OFFSET = 64;
    private static final int COPY_HEADER_BYTES = 8;

    @TempDir Path root;
    @TempDir Path repairs;

    @Test
    void compact_afterAFrequentValueIsErased_leavesItInNoDictionary() throws IOException {
        String secret = "the secret of customer 4711, which must be erased";
        try (LogKV db = LogKV.open(root, OPTIONS)) {
            fill(db, secret);
            assertThat(dictionary()).contains(secret);

            for (int i = 0; i < RECORDS; i += 2) {
                db.delete(key(i));
            }
            db.compact();

            assertThat(dictionary()).contains("customer").doesNotContain(secret);
        }
    }

    @Test
    void close_freesTheNativeMemoryThatTheStatsCount() {
        try (LogKV db = LogKV.open(root, OPTIONS)) {
            fill(db, "");
            assertThat(db.get(key(1))).isEqualTo(bytes(Compressed.record(1)));
            assertThat(db.stats().cache().compressorBytes()).isPositive();
        }
        assertThat(LogKV.verify(root).problems()).isEmpty();

        try (LogKV other = LogKV.open(root.resolve("other"))) {
            assertThat(other.stats().cache().compressorBytes()).isZero();
        }
    }

    @Test
    void compact_tableWithAFlippedBitInItsDictionary_rewritesItWithoutLoss() throws IOException {
        try (LogKV db = LogKV.open(root, OPTIONS)) {
            fill(db, "");
        }
        byte[] table = Files.readAllBytes(table());
        table[DICTIONARY_OFFSET + 100] ^= 4;
        Files.write(table(), table);
        assertThat(LogKV.verify(root).problems()).hasSize(1);

        try (LogKV db = LogKV.open(root, OPTIONS)) {
            db.compact();

            assertThat(db.stats().corruptFiles()).flatMap(Stats.CorruptFile::ranges).isEmpty();
            for (int i = 1; i < RECORDS; i += 2) {
                assertThat(db.get(key(i))).isEqualTo(bytes(Compressed.record(i)));
            }
        }
        assertThat(LogKV.verify(root).problems()).isEmpty();
    }

    @Test
    void repair_anyPageOfADictionaryLost_losesOnlyTheBlocksInThatPage() throws IOException {
        try (LogKV db = LogKV.open(root, OPTIONS)) {
            fill(db, "");
        }
        Path file = table();
        byte[] intact = Files.readAllBytes(file);
        int length =
                ByteBuffer.wrap(intact).order(ByteOrder.LITTLE_ENDIAN).getInt(DICTIONARY_OFFSET);

        for (int at = 0; at < DICTIONARY_OFFSET + 2 * (COPY_HEADER_BYTES + length); at += 4_096) {
            byte[] zeroed = intact.clone();
            Arrays.fill(zeroed, at, at + 4_096, (byte) 0);
            Files.write(file, zeroed);
            Path repaired = repairs.resolve("page at " + at);
            LogKV.repair(root, repaired);
            try (LogKV db = LogKV.open(repaired)) {
                assertThat(db.stream(Range.all()).count()).isGreaterThan(RECORDS * 9 / 10);
            }
        }
    }

    @Test
    @Tag("slow")
    void open_withoutAPartOfTheLibrary_namesItAndReportsNoCorruption() throws IOException {
        Path store = root.resolve("store");
        try (LogKV db = LogKV.open(store, OPTIONS)) {
            db.put(key(1), key(1));
            db.flush();
        }
        String all = System.getProperty("java.class.path");
        String withoutJar =
                Arrays.stream(all.split(File.pathSeparator))
                        .filter(entry -> !entry.contains("zstd-jni"))
                        .collect(Collectors.joining(File.pathSeparator));

        assertThat(openInChild(store, withoutJar, "-Dunused"))
                .hasSize(3)
                .allMatch(line -> line.contains("add com.github.luben:zstd-jni"));
        assertThat(openInChild(store, all, "-DZstdTempFolder=" + root.resolve("absent")))
                .hasSize(3)
                .allMatch(line -> line.contains("read-only or mounted noexec"));
        assertThat(LogKV.verify(store).problems()).isEmpty();
    }

    private static List<String> openInChild(Path store, String classPath, String option)
            throws IOException {
        try (ChildJvm child =
                ChildJvm.start(
                        List.of(), classPath, Opener.class, List.of(option), store.toString())) {
            return child.lines();
        }
    }

    /** Prints why a store cannot be opened, verified or repaired. */
    static final class Opener {
        private Opener() {}

        public static void main(String[] args) {
            Path store = Path.of(args[0]);
            List<Runnable> uses =
                    List.of(
                            () -> LogKV.open(store).close(),
                            () -> LogKV.verify(store),
                            () -> LogKV.repair(store, store.resolveSibling("repaired")));
            for (Runnable use : uses) {
                try {
                    use.run();
                } catch (IllegalStateException e) {
                    System.out.println(e.getMessage());
                }
            }
        }
    }

    /** Writes one table, in which every other value is the same. */
    private static void fill(LogKV db, String even) {
        for (int i = 0; i < RECORDS; i++) {
            db.put(key(i), bytes(i % 2 == 0 ? even : Compressed.record(i)));
        }
        db.compact();
    }

    private static byte[] key(int number) {
        return bytes("order/" + (100_000 + number));
    }

    private Path table() throws IOException {
        try (Stream<Path> files = Files.list(root)) {
            List<Path> tables = files.filter(file -> file.toString().endsWith(".table")).toList();
            assertThat(tables).hasSize(1);
            return tables.getFirst();
        }
    }

    /** Returns the decompressed first dictionary of the store's only table. */
    private String dictionary() throws IOException {
        ByteBuffer file =
                ByteBuffer.wrap(Files.readAllBytes(table())).order(ByteOrder.LITTLE_ENDIAN);
        int length = file.getInt(DICTIONARY_OFFSET);
        assertThat(length).as("the length of a dictionary").isBetween(5, 64 << 10);
        byte[] frame = new byte[length - Integer.BYTES];
        byte[] content = new byte[file.position(DICTIONARY_OFFSET + COPY_HEADER_BYTES).getInt()];
        file.get(frame);
        ZstdBlockCompressor compressor = new ZstdBlockCompressor();
        compressor.decompress(frame, frame.length, content, content.length);
        compressor.trim();
        return new String(content, ISO_8859_1);
    }
}
