package dev.logkv.cluster.replica;

import static dev.logkv.cluster.node.TestNode.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.ChangeBatch;
import dev.logkv.ChangeFeed;
import dev.logkv.Cursor;
import dev.logkv.FeedStart;
import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.Options;
import dev.logkv.Range;
import dev.logkv.cluster.base.Encoder;
import dev.logkv.cluster.base.Identity;
import dev.logkv.cluster.base.ShardId;
import dev.logkv.cluster.base.UnusableException;
import dev.logkv.cluster.node.TestNode;
import dev.logkv.cluster.placement.Placement;
import dev.logkv.cluster.raft.RaftLogs;
import dev.logkv.server.spi.Effects;
import dev.logkv.server.spi.NodeAddress;
import dev.logkv.server.spi.Replica;
import dev.logkv.server.spi.Write;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how entries are applied to a store, without Raft. */
@Tag("slow")
@Tag("portable")
class ReplicaStoreTest {
    private static final Placement PLACEMENT =
            Placement.ofFounder(
                    new Identity(new UUID(1, 2), "a", new NodeAddress("h", 1, 2)), 1, Map.of());

    private static final ShardId SHARD = PLACEMENT.shard(0);

    @TempDir Path root;
    private ReplicaStore store;
    private Clones clones;

    @BeforeEach
    void found() throws UnusableException, IOException {
        clones = new Clones(root);
        store = found("store");
    }

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void apply_roundFromAnotherTermOrPredecessor_isSkipped() {
        assertThat(apply(store, 1, round(1, -1, 10, "a", Write.NO_DEADLINE))).isTrue();

        assertThat(apply(store, 2, round(1, 0, 20, "term", Write.NO_DEADLINE))).isFalse();
        assertThat(apply(store, 2, round(2, -1, 30, "predecessor", Write.NO_DEADLINE))).isFalse();

        assertThat(store.applied()).isEqualTo(new Applied(SHARD, PLACEMENT.extent(0), 2, 2, 0, 10));
        assertThat(keys(store)).containsExactly("a");
    }

    @Test
    void apply_placementThatSkipsOrRepeatsAVersion_isSkipped() {
        assertThat(apply(store, 1, place(2, "first"))).isTrue();
        assertThat(apply(store, 1, place(2, "second"))).isFalse();
        assertThat(apply(store, 1, place(4, "third"))).isFalse();

        assertThat(ReplicaStore.placement(store.store()).settings()).containsOnlyKeys("first");
    }

    @Test
    void apply_writeThatTheStoreRefuses_isSkipped() {
        assertThat(apply(store, 1, round(1, -1, 10, "k".repeat(LogKV.KEY_BYTES_MAX + 1), 20)))
                .isFalse();

        assertThat(apply(store, 1, round(1, -1, 10, "latest", Long.MAX_VALUE))).isTrue();
        assertThat(keys(store)).containsExactly("latest");
    }

    @Test
    void apply_entryOfANewerRelease_failsInsteadOfSkipping() {
        byte[] entry = round(1, -1, 10, "a", Write.NO_DEADLINE).encode();
        entry[0] = Encoder.VERSION + 1;

        assertThatThrownBy(() -> store.apply(RaftLogs.entry(1, 0, entry), clones))
                .isInstanceOf(LogKVException.UnsupportedFormat.class);
        assertThat(store.applied().index()).isEqualTo(-1);
    }

    @Test
    void compact_deadlineBeforeTheSystemClock_keepsTheEntryUntilThatTimeIsSynced() {
        apply(store, 1, round(1, -1, 10, "a", 100));
        store.sync();
        apply(store, 1, new Entry.Round(new Entry.Basis(1, 0), 200, List.of()));

        store.store().compact();
        assertThat(keys(store)).containsExactly("a");

        store.sync();
        assertThat(keys(store)).isEmpty();
    }

    @Test
    void apply_rewind_revivesNothingWhetherOrNotAReplicaHasCompacted() throws UnusableException {
        try (ReplicaStore compacted = found("other")) {
            for (ReplicaStore each : List.of(store, compacted)) {
                apply(each, 1, round(1, -1, 10, "expired", 100));
                apply(each, 1, round(1, 0, 5_000, "live", 9_000));
                each.sync();
            }
            compacted.store().compact();

            for (ReplicaStore each : List.of(store, compacted)) {
                apply(each, 1, new Entry.Rewind(new Entry.Basis(1, 1), 20));
                apply(each, 1, round(1, 2, 30, "new", 200));
                each.store().compact();
                assertThat(keys(each)).containsExactly("live", "new");
            }
            assertThat(store.digest()).isEqualTo(compacted.digest());
        }
    }

    @Test
    void apply_datesTheLogByTheEntries_andItsOwnRecordsByTheLastOfThem()
            throws InterruptedException {
        try (ChangeFeed feed = store.store().changes("times", FeedStart.now())) {
            apply(store, 1, round(1, -1, 10_000, "a", Write.NO_DEADLINE));
            apply(store, 1, new Entry.Round(new Entry.Basis(1, 0), 20_000, List.of()));
            apply(store, 1, place(2, "own record"));
            apply(store, 1, round(1, 1, 30_000, "b", 40_000));
            apply(store, 1, new Entry.Round(new Entry.Basis(1, 3), 900_000, List.of()));
            apply(store, 1, new Entry.Rewind(new Entry.Basis(1, 4), 50_000));
            store.sync();

            List<Long> times = new ArrayList<>();
            for (ChangeBatch batch; (batch = feed.next(Duration.ZERO)) != null; ) {
                times.add(batch.time().toEpochMilli());
            }
            assertThat(times)
                    .startsWith(10_000L)
                    .endsWith(10_000L, 10_000L, 30_000L, 50_000L, 50_000L);
        }
    }

    @Test
    void digest_otherDeadline_differs() throws UnusableException {
        try (ReplicaStore other = found("other")) {
            apply(store, 1, round(1, -1, 10, "a", 100));
            apply(other, 1, round(1, -1, 10, "a", 101));

            assertThat(store.digest().hash()).isNotEqualTo(other.digest().hash());
        }
    }

    @Test
    void open_afterNewBucketsLargeValuesAndCompaction_isNotTakenForAForeignWrite()
            throws UnusableException {
        for (int i = 0; i < 3; i++) {
            var changes =
                    new Effects.Changes(
                            "b" + i,
                            List.of(Range.all()),
                            List.of(
                                    new Write(
                                            bytes("k"), new byte[100_000], Write.NO_DEADLINE, 0)));
            apply(store, 1, new Entry.Round(new Entry.Basis(1, i - 1), 10, List.of(changes)));
        }
        store.store().compact();
        store.close();

        store = open("store", SHARD);

        assertThat(store.applied().index()).isEqualTo(2);
    }

    @Test
    void open_oneForeignWriteOrAnotherCluster_isUnusable() {
        store.close();
        assertThatThrownBy(() -> open("store", new ShardId(new UUID(3, 4), 0, 1)))
                .hasMessageContaining("does not belong");

        try (LogKV foreign = LogKV.open(root.resolve("store"))) {
            foreign.delete(bytes("k"));
        }

        assertThatThrownBy(() -> open("store", SHARD)).hasMessageContaining("another program");
    }

    @Test
    void found_formerReplica_appliesTheNewLogFromItsStart() throws UnusableException {
        apply(store, 7, round(7, -1, 10, "old", Write.NO_DEADLINE));
        store.close();

        store = found("store");

        assertThat(store.applied().index()).isEqualTo(-1);
        assertThat(apply(store, 1, round(1, -1, 20, "new", Write.NO_DEADLINE))).isTrue();
        assertThat(keys(store)).containsExactly("new", "old");
    }

    @Test
    void fragments_acrossARestart_applyTheirRoundOnlyIfTheChainIsUnbroken()
            throws UnusableException {
        assertThat(apply(store, 1, fragment(-1, 0, "broken"))).isTrue();
        assertThat(apply(store, 1, round(1, 0, 0, "between", Write.NO_DEADLINE))).isTrue();
        assertThat(apply(store, 1, fragment(0, 1, "broken"))).isFalse();
        assertThat(apply(store, 1, fragment(1, 0, "whole"))).isTrue();
        store.close();
        store = open("store", SHARD);
        assertThat(keys(store)).containsExactly("between");

        assertThat(apply(store, 1, fragment(3, 1, "whole"))).isTrue();
        assertThat(keys(store)).containsExactly("between", "whole");
        assertThat(store.store().bucket(Replica.STATE_BUCKET).get(bytes("fragment\0\0\0\0")))
                .isNull();
    }

    /** Returns one of the two fragments of a round. */
    private static Entry fragment(long predecessor, int number, String key) {
        byte[] round = round(1, -1, 0, key, Write.NO_DEADLINE).encode();
        return new Entry.Fragment(
                new Entry.Basis(1, predecessor),
                number,
                number == 1,
                Arrays.copyOfRange(round, 30 * number, number == 0 ? 30 : round.length));
    }

    private ReplicaStore found(String name) throws UnusableException {
        ReplicaStore.found(root.resolve(name), SHARD, options(), _ -> {}, PLACEMENT);
        return open(name, SHARD);
    }

    private ReplicaStore open(String name, ShardId shard) throws UnusableException {
        return ReplicaStore.open(root.resolve(name), shard, options());
    }

    private static Options.Builder options() {
        return Options.builder().segmentBytes(256 << 10);
    }

    private static Entry round(
            long term, long predecessor, long millis, String key, long deadline) {
        return new Entry.Round(
                new Entry.Basis(term, predecessor),
                millis,
                TestNode.put(key, bytes("v"), deadline).buckets());
    }

    private static Entry place(long version, String setting) {
        return new Entry.Place(
                new Placement(
                        SHARD.cluster(),
                        version,
                        PLACEMENT.members(),
                        PLACEMENT.replicas(),
                        Map.of(setting, "")));
    }

    private boolean apply(ReplicaStore store, long term, Entry entry) {
        return store.apply(
                RaftLogs.entry(term, store.applied().index() + 1, entry.encode()), clones);
    }

    private static List<String> keys(ReplicaStore store) {
        var keys = new ArrayList<String>();
        try (Cursor cursor = store.store().bucket(TestNode.BUCKET).scan(Range.all())) {
            while (cursor.next()) {
                keys.add(new String(cursor.key(), StandardCharsets.UTF_8));
            }
        }
        return keys;
    }
}
