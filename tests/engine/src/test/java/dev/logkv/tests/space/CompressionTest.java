package dev.logkv.tests.space;

import static dev.logkv.build.Utf8.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.Compression;
import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.Options;
import dev.logkv.Stats;
import dev.logkv.testkit.Compressed;
import dev.logkv.testkit.SimulatedAdmin;
import dev.logkv.testkit.SimulatedStore;
import dev.logkv.testkit.VirtualClock;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import dev.logkv.tests.corruption.DamagedStore;
import dev.logkv.tests.support.QuietLog;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.IntFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the space that compression saves, where values go, and conversion by {@code compact}. */
@Tag("slow")
@Tag("portable")
class CompressionTest {
    private static final Options OPTIONS =
            Options.builder()
                    .segmentBytes(256 << 10)
                    .tableBytes(256 << 10)
                    .freeSpaceFloor(0)
                    .build();

    private static final List<String> SYMBOLS = List.of("btc-usd", "eth-usd", "xrp-eth", "ltc-btc");

    private final SimulatedFileSystem fs = SimulatedFileSystem.inMemory();
    private final SplittableRandom random = new SplittableRandom(1);
    private final List<byte[]> values = new ArrayList<>();
    private String keyPrefix = "trade/";
    private LogKV db = open(Compression.NONE);

    @AfterEach
    void close() throws IOException {
        checkValues();
        db.close();
        SimulatedAdmin.assertSound(fs);
        fs.assertNothingLeaked();
        fs.close();
    }

    /** A record has about 125 bytes, so 32 make a document of 4 KB. */
    @ParameterizedTest
    @CsvSource({"4000, 1", "120, 32"})
    void compact_json_shrinksItToAQuarterAndRestoresIt(int count, int records) {
        putAll(count, ignored -> json(records));
        Stats.TreeStats plain = convert(Compression.NONE);
        assertThat(plain.valueBytes() > 0).isEqualTo(records > 1);

        Stats.TreeStats compressed = convert(Compression.LZ4);
        assertThat(compressed.valueBytes()).isZero();
        assertThat((double) total(plain) / total(compressed)).isBetween(3.3, 6.5);

        Stats.TreeStats again = convert(Compression.NONE);
        assertThat(again.valueBytes() > 0).isEqualTo(records > 1);
        assertThat(total(again)).isBetween(total(plain) * 9 / 10, total(plain) * 11 / 10);
    }

    @Test
    void compact_toZstandardAndBack_givesSmallerAndThenTheSameTables() {
        putAll(6_000, ignored -> json(1));
        long lz4 = total(convert(Compression.LZ4));

        assertThat(total(convert(Compression.ZSTD))).isLessThan(lz4 * 7 / 10);
        assertThat(total(convert(Compression.LZ4))).isBetween(lz4 * 9 / 10, lz4 * 11 / 10);
    }

    @ParameterizedTest
    @CsvSource({"LZ4", "ZSTD"})
    void flush_onlyIncompressibleLargeValues_leavesThemInTheLog(Compression compression) {
        reopen(compression);
        putAll(400, ignored -> noise(4_000));
        db.flush();

        Stats.TreeStats tree = db.stats().tree();
        assertThat(tree.flushedBytes()).isLessThan(tree.appendedBytes() / 4);
        assertThat(tree.compressionRatio()).as("of the pointers").isLessThan(1);
    }

    @Test
    void flush_documentsAfterIncompressibleValues_separatesFewOfThem() {
        reopen(Compression.ZSTD);
        putAll(120, i -> i < 40 ? noise(4_000) : json(32));
        db.flush();

        assertThat(db.stats().tree().valueBytes()).isBetween(160_000L, 190_000L);
        assertThat(convert(Compression.ZSTD).valueBytes()).isLessThan(165_000);
    }

    @Test
    void flush_mixedLargeValues_separatesOnlyTheIncompressible() {
        reopen(Compression.LZ4);
        putAll(100, i -> i % 2 == 0 ? noise(4_000) : Compressed.repeating(noise(4_000)));
        db.flush();

        assertThat(db.stats().tree().valueBytes()).isBetween(200_000L, 210_000L);
        assertThat(db.stats().tree().bytes()).isLessThan(20_000);
        assertThat(convert(Compression.LZ4).valueBytes()).isBetween(200_000L, 210_000L);
    }

    @ParameterizedTest
    @CsvSource({
        "LZ4, 160, 1500",
        "ZSTD, 160, 1500",
        "LZ4, 32, 1500",
        "LZ4, 160, 11000",
        "ZSTD, 160, 11000"
    })
    void flush_documentsWithABinaryStretchAnywhere_compressesThem(
            Compression compression, int records, int binaryBytes) {
        reopen(compression);
        putAll(
                21,
                i -> {
                    byte[] document = json(records);
                    int at = (document.length - binaryBytes) * i / 20;
                    System.arraycopy(noise(binaryBytes), 0, document, at, binaryBytes);
                    return document;
                });
        db.flush();

        assertThat(db.stats().tree().valueBytes()).isZero();
    }

    @ParameterizedTest
    @CsvSource({"LZ4, 2000", "ZSTD, 2000", "LZ4, 4000", "ZSTD, 4000"})
    void flush_blobsAfterAShortHeader_separatesThem(Compression compression, int bytes) {
        reopen(compression);
        putAll(
                50,
                ignored -> {
                    byte[] blob = noise(bytes);
                    System.arraycopy(json(3), 0, blob, 0, 250);
                    return blob;
                });

        assertThat(convert(compression).valueBytes()).isGreaterThan(50L * bytes);
    }

    @Test
    void load_documents_compressesThem() {
        reopen(Compression.LZ4);
        db.load(load -> {
            for (int i = 0; i < 50; i++) {
                values.add(json(32));
                load.put(key(i), values.get(i));
            }
        });

        assertThat(db.stats().tree().valueBytes()).isZero();
        assertThat(db.stats().tree().compressionRatio()).isGreaterThan(2.5);
    }

    @Test
    void compact_valuesAroundTheBlockLimit_separatesTheLarger() {
        putAll(2, i -> Compressed.repeating(noise((1 << 20) - 100 + 100 * i)));

        assertThat(convert(Compression.LZ4).valueBytes()).isBetween(1L << 20, (1L << 20) + 1_000);
    }

    @Test
    void compact_valuesThatWereRelocatedWithoutCompression_movesThemToTables() {
        putAll(50, ignored -> json(32));
        convert(Compression.LZ4);
        assertThat(convert(Compression.NONE).valueSegments())
                .isNotEmpty()
                .allMatch(segment -> segment.file().endsWith(".values"));

        assertThat(convert(Compression.LZ4).valueBytes()).isZero();
    }

    /** The keys make the value segments look compressible. */
    @Test
    void compact_incompressibleValuesWithLongKeys_leavesThemSeparated() {
        keyPrefix = "a/long/path/".repeat(20);
        putAll(100, ignored -> noise(1_100));

        assertThat(convert(Compression.LZ4).valueBytes()).isGreaterThan(110_000);
    }

    @Test
    void compact_noSpaceToDecompress_failsAndSucceedsWithMore() throws IOException {
        reopen(Compression.LZ4);
        putAll(400, ignored -> Compressed.repeating(noise(4_000)));
        convert(Compression.LZ4);
        reopen(Compression.NONE);
        long used =
                DamagedStore.filesOf(fs, SimulatedStore.PATH).values().stream()
                        .mapToLong(file -> file.length)
                        .sum();

        try (QuietLog ignored = new QuietLog()) {
            fs.limit(used + (1 << 20));
            assertThatThrownBy(db::compact).isInstanceOf(LogKVException.OutOfSpace.class);
        }
        checkValues();
        assertThat(db.stats().readOnlyReason()).isEmpty();

        fs.limit(Long.MAX_VALUE);
        assertThat(convert(Compression.NONE).valueBytes()).isGreaterThan(1_600_000);
    }

    /** Compacts with a compression, and checks that doing so again rewrites nothing. */
    private Stats.TreeStats convert(Compression compression) {
        reopen(compression);
        db.compact();
        Stats.TreeStats converted = db.stats().tree();
        db.compact();
        assertThat(db.stats().tree().mergeWrittenBytes()).isEqualTo(converted.mergeWrittenBytes());
        checkValues();
        return converted;
    }

    private static long total(Stats.TreeStats tree) {
        return tree.bytes() + tree.valueBytes();
    }

    private LogKV open(Compression compression) {
        return SimulatedStore.open(fs, Compressed.with(OPTIONS, compression), 1, new VirtualClock())
                .db();
    }

    private void reopen(Compression compression) {
        db.close();
        db = open(compression);
    }

    private void putAll(int count, IntFunction<byte[]> value) {
        for (int i = 0; i < count; i++) {
            values.add(value.apply(i));
            db.put(key(i), values.get(i));
        }
    }

    private void checkValues() {
        for (int i = 0; i < values.size(); i++) {
            assertThat(db.get(key(i))).isEqualTo(values.get(i));
        }
    }

    private byte[] key(int number) {
        return bytes(keyPrefix + (1_000_000 + number));
    }

    private byte[] noise(int length) {
        byte[] value = new byte[length];
        random.nextBytes(value);
        return value;
    }

    private byte[] json(int records) {
        StringBuilder json = new StringBuilder();
        for (int i = 0; i < records; i++) {
            json.append(
                    """
                    {"exchange":"example","symbol":"%s","side":"%s","price":%s,"amount":%s,\
                    "status":"filled","timestamp":%s}
                    """
                            .formatted(
                                    SYMBOLS.get(random.nextInt(SYMBOLS.size())),
                                    random.nextBoolean() ? "buy" : "sell",
                                    random.nextInt(4_400, 4_500),
                                    random.nextInt(1_000),
                                    1_700_000_000_000L + random.nextInt(100_000)));
        }
        return bytes(json.toString());
    }
}
