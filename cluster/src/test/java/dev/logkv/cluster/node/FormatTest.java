package dev.logkv.cluster.node;

import static dev.logkv.build.Utf8.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.LogKVException;
import dev.logkv.Range;
import dev.logkv.build.GoldenArchive;
import dev.logkv.cluster.base.Decoder;
import dev.logkv.cluster.base.DurableFiles;
import dev.logkv.cluster.base.Encoder;
import dev.logkv.cluster.base.Identity;
import dev.logkv.cluster.base.ShardId;
import dev.logkv.cluster.placement.Extent;
import dev.logkv.cluster.placement.Placement;
import dev.logkv.cluster.placement.Planner;
import dev.logkv.cluster.placement.Report;
import dev.logkv.cluster.replica.Applied;
import dev.logkv.cluster.replica.Entry;
import dev.logkv.cluster.replica.ReplicaStore;
import dev.logkv.server.spi.BackupState;
import dev.logkv.server.spi.Effects;
import dev.logkv.server.spi.NodeAddress;
import dev.logkv.server.spi.NodeSettings;
import dev.logkv.server.spi.SlotRange;
import dev.logkv.server.spi.Write;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Function;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the bytes of format version 1, as in docs/format/cluster.md, are written and read. */
@Tag("slow")
@Tag("portable")
class FormatTest {
    /** A stopped cluster of one node and two shards. Its last entries are only in its Raft logs. */
    static final String GOLDEN_NODE = "node-1.zip";

    private static final Instant WRITTEN = Instant.parse("2025-01-01T00:00:00Z");
    private static final Instant DEADLINE = Instant.parse("2200-01-01T00:00:00Z");

    private static final UUID CLUSTER = new UUID(0x11, 0x22);
    private static final String CLUSTER_HEX = "0000000000000011 0000000000000022";
    private static final NodeAddress ADDRESS = new NodeAddress("h", 0x100, 0x200);
    private static final String ADDRESS_HEX = "00000001 68 00000100 00000200";
    private static final Placement PLACEMENT =
            new Placement(
                    CLUSTER,
                    7,
                    List.of(new Placement.Member("a", ADDRESS, true)),
                    List.of(List.of("a"), List.of()),
                    Map.of("n", "v"));
    private static final String PLACEMENT_HEX =
            String.join(
                    " ",
                    "01",
                    CLUSTER_HEX,
                    "0000000000000007",
                    "00000001 00000001 61",
                    ADDRESS_HEX,
                    "01",
                    "00000002 00000001 00000001 61 00000000",
                    "00000001 00000001 6e 00000001 76");
    private static final String NESTED_PLACEMENT_HEX = "0000004f" + PLACEMENT_HEX;

    @TempDir Path directory;

    /**
     * Writes a golden node to the archive that the argument names. Never replace a released one.
     */
    public static void main(String[] arguments) throws IOException {
        var node = new TestNode(Files.createTempDirectory("golden"));
        node.clockOffsetMillis.set(WRITTEN.toEpochMilli() - System.currentTimeMillis());
        Placement unconfigured;
        try (node) {
            node.start(new NodeSettings.Found(2));
            for (int shard = 0; shard < 2; shard++) {
                commit(node, shard, "stored", "in the store", DEADLINE.toEpochMilli());
                commit(node, shard, "key", "stale", Write.NO_DEADLINE);
                node.replica(shard).store().checkpoint(node.shardPath(shard, "earlier"));
                commit(node, shard, "key", "of " + shard, Write.NO_DEADLINE);
            }
            unconfigured = node.view().placement();
            node.cluster().configure("notify-keyspace-events", "KEA").join();
        }
        for (int shard = 0; shard < 2; shard++) {
            DurableFiles.deleteTree(node.shardPath(shard, "store"));
            Files.move(node.shardPath(shard, "earlier"), node.shardPath(shard, "store"));
        }
        try (var files = new NodeDirectory(node.directory)) {
            files.save(unconfigured);
        }
        GoldenArchive.pack(node.directory, Path.of(arguments[0]));
        DurableFiles.deleteTree(node.directory);
    }

    @Test
    void goldenNode_ofVersion1_startsWithEveryValue() throws IOException {
        GoldenArchive.unpack(GOLDEN_NODE, directory);
        var node = new TestNode(directory);
        Identity recorded = NodeDirectory.identity(directory);
        try (var files = new NodeDirectory(directory)) { // its port may be in use here
            files.becomeMember(
                    new Identity(recorded.cluster(), recorded.id(), node.address),
                    files.placement());
        }

        try (node) {
            node.restart();
            for (int shard = 0; shard < 2; shard++) {
                commit(node, shard, "new", "v", Write.NO_DEADLINE);
                assertThat(node.get(shard, "key")).isEqualTo(bytes("of " + shard));
                assertThat(
                                node.replica(shard)
                                        .store()
                                        .bucket(TestNode.BUCKET)
                                        .entry(bytes("stored"))
                                        .expiry())
                        .isEqualTo(DEADLINE);
            }
            TestNode.await(() -> node.view().placement().allowsNewTables());
            assertThat(ReplicaStore.placement(node.replica(0).store()).settings())
                    .isEqualTo(
                            Map.of("notify-keyspace-events", "KEA", "format", "2", "tables", "4"));
        }
    }

    @Test
    void marker_isAManifestHeaderOfAVersionThatNoReleaseReads() throws IOException {
        DirectoryConversion.forJoining(directory);

        byte[] marker = Files.readAllBytes(directory.resolve("999999999999.manifest"));

        assertThat(marker)
                .startsWith(
                        hex(
                                "4c4f474b560d0a1a 0400 ffff 2c000000"
                                        + "00".repeat(16)
                                        + "ff0fa5d4e8000000"));
        var checksum = new CRC32C();
        checksum.update(marker, 0, 40);
        assertThat(ByteBuffer.wrap(marker).order(ByteOrder.LITTLE_ENDIAN).getInt(40))
                .isEqualTo((int) checksum.getValue());
    }

    @Test
    void records_ofVersion1_haveTheirBytes() {
        assertRecord(
                new Identity(CLUSTER, "a", ADDRESS),
                Identity::encode,
                Identity::decode,
                "01" + CLUSTER_HEX + "00000001 61" + ADDRESS_HEX);
        assertRecord(PLACEMENT, Placement::encode, Placement::decode, PLACEMENT_HEX);
        assertRecord(
                new Recovery.Stage(PLACEMENT, true),
                Recovery.Stage::encode,
                Recovery.Stage::decode,
                "01" + NESTED_PLACEMENT_HEX + "01");
        assertRecord(
                new Applied.Stored(
                        new Applied(new ShardId(CLUSTER, 1, 0), Extent.even(1, 2), 3, 5, 4, 6), 7),
                Applied.Stored::encode,
                Applied.Stored::decode,
                "01"
                        + CLUSTER_HEX
                        + "00000001 00000002 0000000000000003 0000000000000005"
                        + "0000000000000004 0000000000000006 0000000000000007");
    }

    @Test
    void split_ofFormat2_hasItsBytes() {
        var changes = List.of(new Effects.Changes("b", List.of(), List.of()));
        assertThat(
                        new Entry.Split(
                                        new Entry.Round(new Entry.Basis(1, 2), 3, List.of()),
                                        4,
                                        changes)
                                .encode())
                .isEqualTo(
                        hex(
                                "01 06 0000000000000001 0000000000000002 0000000000000003 00000000"
                                        + "00000004 00000001 00000001 62 00000000 00000000"));
        assertRecord(
                new Applied.Stored(
                        new Applied(
                                new ShardId(CLUSTER, 1, 2),
                                new Extent(new SlotRange(8, 9), 0),
                                3,
                                5,
                                4,
                                6),
                        7),
                Applied.Stored::encode,
                Applied.Stored::decode,
                "01"
                        + CLUSTER_HEX
                        + "00000001 00000000 0000000000000003 0000000000000005"
                        + "0000000000000004 0000000000000006 0000000000000007 00000002 00000008 00000009");
    }

    @Test
    void fragment_ofFormat2_hasItsBytes() {
        assertThat(new Entry.Fragment(new Entry.Basis(1, 2), 3, true, bytes("a")).encode())
                .isEqualTo(hex("01 05 0000000000000001 0000000000000002 00000003 01 00000001 61"));
    }

    @Test
    void report_ofVersion1_hasItsBytes() {
        var copy =
                new Report.Copy(
                        1,
                        true,
                        false,
                        2,
                        3,
                        new Report.Configuration(4, true, List.of("a")),
                        Map.of("b", 5L),
                        6,
                        7);

        assertRecord(
                new Report("a", 8, 9, 1, 10, 11, 12, true, List.of(copy), Report.Details.NONE),
                report -> report.writeTo(new Encoder()).toBytes(),
                bytes -> Report.readFrom(new Decoder(bytes, "a report")),
                """
                01 00000001 61 0000000000000008 0000000000000009 01 000000000000000a
                000000000000000b 000000000000000c 01 00000001
                00000001 01 00 0000000000000002 0000000000000003
                0000000000000004 01 00000001 00000001 61 00000001 00000001 62 0000000000000005
                0000000000000006 0000000000000007
                """);
    }

    @Test
    void additions_ofFormat2_haveTheirBytes() {
        var details =
                new Report.Details(
                        "z",
                        true,
                        3,
                        List.of("b"),
                        List.of(4),
                        Map.of(5, 6L),
                        List.of(new Report.Split(7, 8, 9, 10)),
                        Map.of(11, BackupState.OFF));
        var plain = new Report("a", 8, 9, 2, 10, 11, 12, true, List.of(), Report.Details.NONE);
        String released =
                """
                01 00000001 7a 01 0000000000000003 00000001 00000001 62 00000001 00000004
                00000001 00000005 0000000000000006 00000001 00000007 00000008 00000009 000000000000000a
                """;
        Function<byte[], Report.Details> decoder =
                bytes -> plain.withDetailsFrom(new Decoder(bytes, "a report")).details();
        assertRecord(
                details,
                each -> each.writeTo(new Encoder()).toBytes(),
                decoder,
                released + "00000001 0000000b 00000003 4f4646");
        assertThat(decoder.apply(hex(released + "00000001 0000000b 00000001 58")).backups())
                .isEqualTo(Map.of(11, BackupState.UNKNOWN));
        assertThat(BackupState.values())
                .extracting(BackupState::name)
                .containsExactly(
                        "UNKNOWN", "OFF", "UNABLE", "WAITING", "STANDBY", "BEHIND", "ACTIVE");
        assertRecord(
                new Hello(
                        "a",
                        Hello.State.MEMBER,
                        "c",
                        "z",
                        "i",
                        new Charter(PLACEMENT, List.of()),
                        true),
                hello -> hello.writeTo(new Encoder()).toBytes(),
                bytes -> Hello.readFrom(new Decoder(bytes, "a reply")),
                "01 00000001 61 02 00000001 63 00000001 7a 00000001 69 00000076 01"
                        + NESTED_PLACEMENT_HEX
                        + "0000001e 01 01 0000000000000000 ffffffffffffffff 0000000000000000 00000000 01");

        var planner =
                new Planner(
                        Placement.ofFounder(new Identity(CLUSTER, "a", ADDRESS), 1, Map.of()),
                        _ -> true);
        planner.setZone("a", "z");
        planner.preferLeader(0, "a");
        assertThat(planner.result().settings())
                .isEqualTo(
                        Map.of(
                                "format",
                                "2",
                                "tables",
                                "4",
                                "zone of a",
                                "z",
                                "prefers leader",
                                "yes"));
    }

    @Test
    void candidate_ofFormat2_hasItsBytes() throws IOException {
        try (var files = new NodeDirectory(directory)) {
            files.becomeCandidate("a");
        }

        assertThat(DurableFiles.read(directory.resolve("node", "candidate")))
                .isEqualTo(hex("01 00000001 61"));
    }

    @Test
    void entries_ofVersion1_haveTheirBytes() {
        var basis = new Entry.Basis(2, -1);
        var changes =
                new Effects.Changes(
                        "b",
                        List.of(Range.from(bytes("a"))),
                        List.of(
                                new Write(bytes("k"), bytes("v"), 4, 0),
                                new Write(bytes("l"), null, Write.NO_DEADLINE, 0)));

        assertEntry(
                new Entry.Round(basis, 3, List.of(changes)),
                """
                01 01 0000000000000002 ffffffffffffffff 0000000000000003 00000001
                00000001 62 00000001 00000001 61 ffffffff 00000002
                00000001 6b 00000001 76 01 0000000000000004
                00000001 6c ffffffff 00
                """);
        assertEntry(
                new Entry.Rewind(basis, 3),
                "01 02 0000000000000002 ffffffffffffffff 0000000000000003");
        assertEntry(new Entry.Place(PLACEMENT), "01 03" + NESTED_PLACEMENT_HEX);
        assertEntry(new Entry.Barrier(), "01 04");
    }

    @Test
    void entry_ofALaterVersionOrKind_isRefused() {
        assertThatThrownBy(() -> Entry.decode(ByteBuffer.wrap(hex("02 04"))))
                .isInstanceOf(LogKVException.UnsupportedFormat.class);
        assertThatThrownBy(() -> Entry.decode(ByteBuffer.wrap(hex("01 07"))))
                .hasMessageContaining("unknown kind 7");
    }

    private static <T> void assertRecord(
            T value, Function<T, byte[]> encoder, Function<byte[], T> decoder, String digits) {
        assertThat(encoder.apply(value)).inHexadecimal().isEqualTo(hex(digits));
        assertThat(decoder.apply(hex(digits))).isEqualTo(value);
    }

    /** Entries contain arrays, so a decoded one is compared by its encoding. */
    private static void assertEntry(Entry entry, String digits) {
        assertThat(entry.encode()).inHexadecimal().isEqualTo(hex(digits));
        assertThat(Entry.decode(ByteBuffer.wrap(hex(digits))).encode()).isEqualTo(hex(digits));
    }

    private static void commit(TestNode node, int shard, String key, String value, long deadline) {
        TestNode.await(() -> node.tryCommit(shard, TestNode.put(key, bytes(value), deadline)));
    }

    private static byte[] hex(String digits) {
        return HexFormat.of().parseHex(digits.replaceAll("\\s", ""));
    }
}
