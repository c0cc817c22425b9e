package dev.logkv.tests.backup;

import static dev.logkv.ProgressListener.NONE;
import static dev.logkv.tests.backup.BackupSite.COPY;
import static dev.logkv.tests.backup.BackupSite.MINUTE;
import static dev.logkv.tests.backup.BackupSite.STORE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.BackupStorage;
import dev.logkv.ContinuousBackup.Policy;
import dev.logkv.LogKV;
import dev.logkv.Options;
import dev.logkv.encryption.TinkCipher;
import dev.logkv.engine.backup.BackupRepository;
import dev.logkv.engine.backup.continuous.BackgroundBackup;
import dev.logkv.engine.backup.restore.RestorePoint;
import dev.logkv.engine.serving.BackupReplica;
import dev.logkv.engine.serving.Leader;
import dev.logkv.testkit.SimulatedStore;
import dev.logkv.tests.support.Interception;
import dev.logkv.tests.support.QuietLog;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.OptionalInt;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how the replicas of a shard take turns with its backup. */
class ReplicaBackupTest {
    private static final UUID CLUSTER = new UUID(1, 1);

    private final BackupSite site = new BackupSite();
    private final MemoryBucket bucket = new MemoryBucket();
    private final BackupRepository root = site.backups(bucket.client());
    private final QuietLog quiet = new QuietLog();
    private final Node first = new Node(0);
    private final Node second = new Node(0);
    private long entryMillis;

    /** A leader replaces a writer that is unknown or lost. */
    private final class Node implements BackupReplica {
        final UUID id = UUID.randomUUID();
        final int shard;
        long term = 1;

        boolean leads;
        boolean hasLostWriter;
        Duration staleness = Duration.ZERO;

        InstantSource shardClock = site.clock;

        Node(int shard) {
            this.shard = shard;
        }

        @Override
        public Leader identity() {
            return new Leader(CLUSTER, shard, term, 0, 16_383);
        }

        @Override
        public UUID node() {
            return id;
        }

        @Override
        public Duration staleness() {
            return staleness;
        }

        @Override
        public Instant completeUntil() {
            return shardClock.instant().minus(staleness);
        }

        @Override
        public boolean replaces(UUID writer) {
            return leads && (writer == null || hasLostWriter);
        }

        @Override
        public OptionalInt parent() {
            return shard == 0 ? OptionalInt.empty() : OptionalInt.of(0);
        }
    }

    @AfterEach
    void close() {
        quiet.close();
        site.fs.assertNothingLeaked();
    }

    private BackgroundBackup start(BackupRepository to, Node node, Path store) {
        BackgroundBackup backup = to.asReplica(node).unstarted(store, Policy.DEFAULT);
        site.run(backup, 1);
        assertThat(backup.status().problem()).isEmpty();
        return backup;
    }

    /** Starts the first node's backup, and lets the second win the next election. */
    private BackgroundBackup startAndDepose(BackupRepository to) {
        try (LogKV store = site.open(STORE)) {
            site.put(store, "in a table");
            store.compact();
        }
        site.copy(STORE, COPY);
        first.leads = true;
        BackgroundBackup writer = start(to, first, STORE);
        first.leads = false;
        second.leads = true;
        second.term = 2;
        return writer;
    }

    @Test
    void writer_continuesAsAFollowerAndAfterARestart() {
        BackgroundBackup writer = startAndDepose(root);
        BackgroundBackup leader = start(root, second, COPY);
        long before = site.put(STORE, "as a follower");
        site.run(writer, 1);
        writer.finish();

        site.clock.advance(20_000);

        site.run(leader, 1);
        site.put(STORE, "caught up");
        first.term = 2;
        BackgroundBackup restarted = start(root, first, STORE);
        long after = site.put(STORE, "restarted");
        restarted.finish();
        leader.finish();

        assertThat(leader.status().isStandingBy()).isTrue();
        assertThat(leader.status().uploadedBytes()).isZero();
        assertThat(bucket.objects.keySet()).filteredOn(name -> name.endsWith(".table")).hasSize(1);
        assertThat(site.textAt(root.shard(0), before)).isEqualTo("as a follower");
        assertThat(site.textAt(root.shard(0), after)).isEqualTo("restarted");
    }

    @Test
    void successor_coversTheTimeSinceItsPredecessor() {
        BackgroundBackup writer = startAndDepose(root);
        BackgroundBackup leader = start(root, second, COPY);
        long earlier = site.put(STORE, "only the writer has it");
        writer.finish();
        long between = site.put(COPY, "without a writer");
        second.hasLostWriter = true;

        site.run(leader, 1);
        leader.finish();

        assertThat(site.textAt(root.shard(0), earlier)).isEqualTo("only the writer has it");
        assertThatThrownBy(() -> site.text(root.shard(0), new RestorePoint.AtTime(earlier), 2))
                .hasMessageContaining("may have been behind");

        assertThat(site.textAt(root.shard(0), between)).isEqualTo("without a writer");
    }

    @Test
    void writerThatRestartsDuringEachFirstUpload_protectsNothing_andIsReplaced() {
        site.put(STORE, "text");
        site.copy(STORE, COPY);
        BackupRepository interrupted =
                site.backups(
                        Interception.of(
                                BackupStorage.class,
                                (ignored, method, arguments) -> {
                                    if (method.getName().equals("put")) {
                                        throw new IOException("interrupted");
                                    }
                                    return Interception.call(bucket.client(), method, arguments);
                                }));
        BackgroundBackup leader = root.asReplica(second).unstarted(COPY, Policy.DEFAULT);
        first.leads = true;
        for (int restarts = 0; restarts <= 2; restarts++) {
            assertThat(leader.status().isStandingBy()).isTrue();
            assertThat(leader.status().hasBackup()).isFalse();
            BackgroundBackup writer = interrupted.asReplica(first).unstarted(STORE, Policy.DEFAULT);
            site.run(writer, 1);
            writer.finish();
            first.leads = false;
            second.leads = true;
            site.run(leader, 10);
        }

        assertThat(leader.status().isStandingBy()).isFalse();
        assertThat(leader.status().hasBackup()).isTrue();
        leader.finish();
        assertThat(site.newestText(root.shard(0))).isEqualTo("text");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 6})
    void standby_showsWhetherTheWriterStillCopies(int stalenessSeconds) {
        BackgroundBackup writer = startAndDepose(root);
        second.staleness = Duration.ofSeconds(stalenessSeconds);
        BackgroundBackup standby = start(root, second, COPY);
        for (int i = 0; i < 200; i++) {
            site.run(writer, 1);
            var ignored = standby.cycle();
            assertThat(standby.status().hasBackup()).isTrue();
            assertThat(standby.status().lag()).isZero();
        }

        site.run(standby, 95);
        assertThat(standby.status().hasBackup()).isFalse();
        assertThat(standby.status().lag()).isGreaterThan(Duration.ofSeconds(90));

        site.run(writer, 1);
        site.run(standby, 6);
        assertThat(standby.status().hasBackup()).isTrue();
        assertThat(standby.status().isStandingBy()).isTrue();
        standby.finish();
        writer.finish();
    }

    /** Opens a replica's store, whose log has the timestamps of {@link #entryMillis}. */
    private LogKV openReplica(Path path) {
        entryMillis = 0;
        Options options =
                Options.builder().logClock(() -> Instant.ofEpochMilli(entryMillis)).build();
        return SimulatedStore.open(
                        site.fs, path, options, BackupFixture.SHAPE, 1, site.clock, Arena::allocate)
                .db();
    }

    private void apply(LogKV store, long millis, String text) {
        entryMillis = millis;
        store.put(BackupSite.KEY, text.getBytes(StandardCharsets.UTF_8));
        store.sync();
    }

    /**
     * Each write is made a minute after the one before, while the node is paused, down, or not the
     * writer.
     */
    @ParameterizedTest
    @ValueSource(ints = {0, 5_000, 7_200_000})
    void leaderTimes_areRestoredExactly_whicheverReplicaAppliesThemWhenever(int clockLagMillis) {
        InstantSource shardClock = () -> site.clock.instant().plusMillis(clockLagMillis);
        first.shardClock = shardClock;
        second.shardClock = shardClock;
        first.leads = true;
        long[] times = new long[4];
        BackgroundBackup standby;
        try (LogKV other = openReplica(COPY)) {
            try (LogKV store = openReplica(STORE)) {
                BackgroundBackup writer = start(root, first, STORE);
                standby = start(root, second, COPY);
                times[0] = shardClock.millis();
                apply(store, times[0], "0");
                site.run(writer, 1);

                first.staleness = Duration.ofMinutes(2);
                site.run(writer, 60);
                times[1] = shardClock.millis();
                site.run(writer, 60);
                assertThatThrownBy(() -> site.textAt(root.shard(0), times[1]))
                        .hasMessageContaining("do not cover");
                apply(store, times[1], "1");
                first.staleness = Duration.ZERO;
                site.run(writer, 1);
                assertThat(writer.status().lag()).isLessThan(Duration.ofSeconds(2));
                writer.finish();
            }
            times[2] = shardClock.millis() + MINUTE;
            site.clock.advance(2 * MINUTE);
            try (LogKV store = openReplica(STORE)) {
                store.put(new byte[] {2}, new byte[0]); // the replica's own record of an election
                apply(store, times[2], "2");
                start(root, first, STORE).finish();
            }
            times[3] = shardClock.millis() + MINUTE;
            second.staleness = Duration.ofMinutes(2);
            site.run(standby, 120);
            for (int i = 0; i < times.length; i++) {
                apply(other, times[i], Integer.toString(i));
            }
            second.staleness = Duration.ZERO;
            second.leads = true;
            second.hasLostWriter = true;
            site.run(standby, 1);
            standby.finish();
        }

        site.clock.advance(clockLagMillis); // a restore distrusts timestamps in its future
        for (int i = 1; i < times.length; i++) {
            assertThat(site.textAt(root.shard(0), times[i] - 1)).isEqualTo(Integer.toString(i - 1));
            assertThat(site.textAt(root.shard(0), times[i])).isEqualTo(Integer.toString(i));
        }
    }

    @Test
    void idleReplica_keepsItsReachAtARecordOfItsOwn_andCopiesItWhenItStopsWithoutALeader() {

        first.leads = true;
        try (LogKV store = openReplica(STORE)) {
            apply(store, site.clock.millis(), "idle");
            BackgroundBackup writer = start(root, first, STORE);
            site.run(writer, 200);
            store.put(new byte[] {2}, new byte[0]);
            site.run(writer, 1);
            assertThat(site.textAt(root.shard(0), site.clock.millis() - 2 * MINUTE))
                    .isEqualTo("idle");
            assertThat(writer.status().lag()).isLessThan(Duration.ofSeconds(5));

            first.staleness = Duration.ofSeconds(6);
            writer.finish();
            assertThat(writer.status().sequence()).isEqualTo(store.stats().sequence());
        }
    }

    @Test
    void scheduledBackups_ofAnIdleReplica_coverTheTimeAroundItsOwnRecords() {
        try (LogKV store = openReplica(STORE)) {
            apply(store, site.clock.millis(), "idle");
            site.clock.advance(MINUTE);
            site.create(STORE);
            store.put(new byte[] {2}, new byte[0]);
            site.clock.advance(MINUTE);
            site.create(STORE);
        }

        assertThat(site.textAt(site.clock.millis() - 2 * MINUTE)).isEqualTo("idle");
    }

    @Test
    void writersOutdatedCopy_isRefusedByItsTerm() {
        first.term = 5;
        startAndDepose(root).finish();
        first.term = 4;

        BackgroundBackup outdated = root.asReplica(first).unstarted(COPY, Policy.DEFAULT);
        site.run(outdated, 1);

        assertThat(outdated.status().problem().orElseThrow()).contains("fenced off");
        outdated.finish();
    }

    @Test
    void writer_thatIsBehind_pausesUntilItHasCaughtUp() {
        BackgroundBackup writer = startAndDepose(root);
        first.staleness = Duration.ofSeconds(6);

        site.run(writer, 70);
        site.put(STORE, "caught up");
        assertThat(writer.status().lag()).isGreaterThan(Duration.ofSeconds(70));

        first.staleness = Duration.ZERO;
        site.run(writer, 2);

        assertThat(writer.status().lag()).isLessThan(Duration.ofSeconds(2));
        assertThat(site.textAt(root.shard(0), site.clock.millis() - 2_000)).isEqualTo("caught up");

        writer.finish();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void leader_replacesAWriterThatIsLostOrSilent_whichThenStandsBy(boolean isKnownAsLost) {
        BackgroundBackup writer = startAndDepose(root);
        BackgroundBackup leader = start(root, second, COPY);
        site.put(COPY, "new");

        second.hasLostWriter = isKnownAsLost;
        site.run(leader, isKnownAsLost ? 1 : 370);
        site.put(STORE, "stale");
        site.run(writer, 3);

        assertThat(leader.status().hasBackup()).isTrue();
        assertThat(writer.status().isStandingBy()).isTrue();
        assertThat(writer.status().problem()).isEmpty();
        writer.finish();
        leader.finish();
        assertThat(site.newestText(root.shard(0))).isEqualTo("new");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void childOfASplit_copiesItsParentsChunks_andThenNeedsThemNoMore(boolean isEncrypted) {
        BackupRepository to =
                isEncrypted ? root.encrypted(new TinkCipher(List.of(new byte[32]))) : root;
        startAndDepose(to).finish();
        var child = new Node(1);
        child.leads = true;

        start(to, child, COPY).finish();
        bucket.objects.keySet().removeIf(name -> name.startsWith("shards/0/"));

        assertThat(bucket.requests).containsEntry("COPY", 1);
        assertThat(to.shard(1).verify(NONE).problems()).isEmpty();
        assertThat(site.newestText(to.shard(1))).isEqualTo("in a table");
    }
}
