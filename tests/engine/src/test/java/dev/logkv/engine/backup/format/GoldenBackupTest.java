package dev.logkv.engine.backup.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.LogKVException;
import dev.logkv.engine.backup.format.Roster.Member;
import dev.logkv.engine.backup.format.Roster.Standing;
import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.SegmentId;
import dev.logkv.engine.base.entry.ValueReference;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.StoreFile;
import dev.logkv.engine.log.LogAnchor;
import dev.logkv.engine.log.retention.LostFeeds;
import dev.logkv.engine.serving.Leader;
import dev.logkv.engine.table.format.TableProperties;
import dev.logkv.engine.tree.version.Run;
import dev.logkv.engine.tree.version.SegmentMeta;
import dev.logkv.engine.tree.version.TableMeta;
import dev.logkv.engine.tree.version.Version;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Compares each format version of the backup metadata file with its golden file. Golden files never
 * change after a release, so a failure here means that the format has changed.
 */
@Tag("text")
class GoldenBackupTest {

    private static final long MILLIS = 1_700_000_000_000L;

    /** Returns a backup that uses every field of the given format version. */
    private static StoredBackup sample(int format) {
        Lineage lineage =
                new Lineage(
                        new Location("db1", "/srv/d\u00e4ta", 4_711),
                        2,
                        true,
                        new Lineage.Fork(4, MILLIS - 1, true),
                        3,
                        true,
                        format > 3);
        LogAnchor second = new LogAnchor(2, 1_001, 65_000, 1, 65_000, 0x12345678);
        LogAnchor third = new LogAnchor(3, 1_501, 95_000, 2, 30_000, 0x9abcdef0);
        TableProperties properties =
                new TableProperties(
                        700,
                        10,
                        1,
                        MILLIS,
                        MILLIS + 1,
                        2,
                        new BucketKey(1, new byte[] {'a'}),
                        new BucketKey(1, new byte[] {'z'}),
                        3,
                        1_500,
                        40_000,
                        39_000,
                        500,
                        List.of(new ValueReference(SegmentId.ofValues(11), 4, 8_000)));
        Version version =
                new Version(
                        third,
                        13,
                        List.of(new Run(10, 7, 0, List.of(TableMeta.whole(12, properties)))),
                        List.of(new SegmentMeta(SegmentId.ofValues(11), 9_000, 4, 8_000)),
                        new UUID(0x1111222233334444L, 0x5555666677778888L));
        return new StoredBackup(
                5,
                new UUID(0x0123456789abcdefL, 0xfedcba9876543210L),
                0x7777777777777777L,
                MILLIS + 60_000,
                1L << 30,
                version,
                List.of(
                        new StoredFile(
                                "000000000012-40000-0a0b0c0d.table",
                                40_000,
                                0x0a0b0c0d,
                                chunks(format, 10_000, false)),
                        new StoredFile("000000000011-9000-f1f2f3f4.values", 9_000, 0xf1f2f3f4)),
                List.of(
                        new StoredPart(
                                new StoredFile("000000000002-1.log", 30_000, 0x22222222),
                                second,
                                MILLIS,
                                0x9abcdef0,
                                1_501,
                                MILLIS + 30_000),
                        new StoredPart(
                                new StoredFile(
                                        "000000000003-2.log",
                                        5_000,
                                        0x33333333,
                                        chunks(format, 96, format > 3)),
                                third,
                                MILLIS + 30_000,
                                0x44444444,
                                1_600,
                                MILLIS + 50_000)),
                format == 1 ? Lineage.UNKNOWN : lineage,
                format > 1,
                format == 1 ? List.of(LostFeeds.ANY) : List.of("audit", "search"));
    }

    private static List<Chunk> chunks(int format, int split, boolean isPacked) {
        return format < 3
                ? List.of()
                : List.of(
                        new Chunk(0, split, new UUID(1, -2), 0),
                        new Chunk(split, 30_000, new UUID(-3, 4), 7, isPacked));
    }

    private static byte[] sampleHead() {
        var cluster = new Head.Owner(new UUID(5, 6), new UUID(10, 11));
        var store = new Head.Owner(new UUID(12, 13), new UUID(14, 15));
        return new Head(
                        Head.Use.BRIEF,
                        7,
                        new Roster(
                                List.of(
                                        new Member(
                                                1,
                                                store,
                                                -16,
                                                Standing.BEHIND,
                                                -1,
                                                Roster.NO_PERIOD),
                                        new Member(
                                                2,
                                                cluster,
                                                0,
                                                Standing.CURRENT,
                                                1_599,
                                                86_400_000)),
                                List.of(new Head.Owner(new UUID(18, 19), new UUID(20, 21))),
                                -17),
                        List.of(new Leader(new UUID(5, 6), 2, 9, 100, 200)),
                        new TreeMap<>(Map.of(5L, new Chunk(0, 900, new UUID(7, 8), 6))),
                        5,
                        BackupFormat.growthBytes(sample(4)))
                .toBytes(12, new UUID(1, 2));
    }

    static byte[] golden(int format) {
        return golden("backup-v" + format + ".backup");
    }

    private static byte[] golden(String name) {
        try (InputStream in =
                Objects.requireNonNull(
                        GoldenBackupTest.class.getResourceAsStream("/golden/" + name))) {
            return in.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4})
    void write_theSameBackup_givesTheSameBytes(int format) {
        assertThat(BackupFormat.toBytes(sample(format))).isEqualTo(golden(format));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4})
    void read_goldenFile_isTheBackup(int format) {
        assertThat(BackupFormat.read(golden(format), 5)).isEqualTo(sample(format));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4})
    void read_anyBitFlipped_isRefused(int format) {
        byte[] bytes = golden(format);
        for (int at = 0; at < bytes.length; at++) {
            bytes[at] ^= 1;
            assertThatThrownBy(() -> BackupFormat.read(bytes, 5))
                    .isInstanceOf(LogKVException.Corruption.class);
            bytes[at] ^= 1;
        }
    }

    @Test
    void dump_goldenFile_saysItInWords() throws IOException {
        StringBuilder out = new StringBuilder();
        try (SimulatedFileSystem fs = SimulatedFileSystem.inMemory();
                Directory directory = fs.openDirectory(Path.of("/backups"));
                StoreFile file = directory.create("000000000005.backup")) {
            file.write(0, MemorySegment.ofArray(golden(1)));
            BackupDump.dump(file, out);
        }
        assertThat(out)
                .startsWith("000000000005.backup: backup 5, format version 1\n")
                .contains("  store           01234567-89ab-cdef-fedc-ba9876543210\n")
                .contains("  made            2023-11-14T22:14:20Z\n")
                .contains("  log kept        1,073,741,824 bytes\n")
                .contains("  000000000012-40000-0a0b0c0d.table, 40,000 bytes, checksum 0a0b0c0d\n")
                .contains("unflushed from segment 3\n")
                .contains("    operations 1,501 to 1,599, from 2023-11-14T22:13:50Z to 2023-11-14");
    }

    @Test
    void head_hasTheGoldenBytes() {

        byte[] bytes = golden("backup-head-v2.bin");

        assertThat(sampleHead())
                .isEqualTo(bytes)
                .isEqualTo(Head.read(bytes, 12).toBytes(12, new UUID(1, 2)));
        assertThat(sample(4).parts().getLast().file().objects())
                .contains("000000000003-96-fffffffffffffffd0000000000000004-7-30000.log");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void head_ofEachVersion_isRead_andNoticesEveryFlippedBit(int version) {
        byte[] bytes = golden("backup-head-v" + version + ".bin");
        Head head = Head.read(bytes, 12);

        assertThat(head.node(new UUID(5, 6))).isEqualTo(new UUID(10, 11));
        assertThat(head.growing()).isEqualTo(5);
        assertThat(
                        BackupFormat.withGrowth(
                                sample(2 + version).with(List.of(), 0, List.of()), head.growth()))
                .isEqualTo(sample(2 + version));
        assertThat(head.backups().get(5L).name(sample(3).name()))
                .isEqualTo("000000000005-0-00000000000000070000000000000008-6.backup");
        for (int at = 0; at < bytes.length; at++) {
            byte[] flipped = bytes.clone();
            flipped[at] ^= 1;
            assertThatThrownBy(() -> Head.read(flipped, 12))
                    .isInstanceOf(LogKVException.Corruption.class);
        }
    }
}
