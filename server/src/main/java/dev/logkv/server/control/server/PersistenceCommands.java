package dev.logkv.server.control.server;

import dev.logkv.Durability;
import dev.logkv.LogKV;
import dev.logkv.server.command.Call;
import dev.logkv.server.command.Category;
import dev.logkv.server.command.CommandTable;
import dev.logkv.server.command.Flag;
import dev.logkv.server.command.Group;
import dev.logkv.server.command.Receiver;
import dev.logkv.server.command.Rows;
import dev.logkv.server.control.Deployment;
import dev.logkv.server.control.Report;
import dev.logkv.server.control.client.ClientCommands;
import dev.logkv.server.lane.Execution;
import dev.logkv.server.load.SnapshotFile;
import dev.logkv.server.measure.Statistics;
import dev.logkv.server.measure.WallClock;
import dev.logkv.server.node.Failures;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.ReplyBuffer;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Implements Redis's commands for RDB snapshots and the append-only file (AOF). The store replaces
 * both files. A save therefore fsyncs the store's log, and an AOF rewrite flushes the memtables,
 * after which a restart has no log to replay. A server with a {@link SnapshotFile} also writes
 * that, at a save and at its {@link SavePoints}.
 */
public final class PersistenceCommands {
    private final Deployment deployment;
    private final WallClock clock;
    private final Statistics statistics;
    private final ReplicaWaits waits;
    private final StoreTask sync;
    private final StoreTask save;
    private final StoreTask saveAtPoint;
    private final StoreTask flush;
    private final SavePoints points = new SavePoints();
    private CompletableFuture<?> saving = CompletableFuture.completedFuture(true);
    private CompletableFuture<?> rewriting = saving;
    private boolean isSavingAtPoint;
    private boolean hasSaveFailed;
    private long savedSeconds;
    private long savedWrites;
    private long saves;

    public PersistenceCommands(
            Deployment deployment,
            WallClock clock,
            Statistics statistics,
            ScheduledExecutorService loop,
            Failures failures) {
        waits = new ReplicaWaits(deployment, loop);
        this.deployment = deployment;
        this.clock = clock;
        this.statistics = statistics;
        sync = new StoreTask(deployment.stores(), loop, failures, LogKV::sync);
        SnapshotFile file = Objects.requireNonNullElse(deployment.snapshotFile(), _ -> {});
        Consumer<LogKV> fsync = LogKV::sync;
        save = new StoreTask(deployment.stores(), loop, failures, fsync.andThen(file));
        saveAtPoint =
                new StoreTask(
                        deployment.stores(), loop, failures, fsync.andThen(file::saveAtPoint));
        if (allowsSavePoints()) {
            var _ = loop.scheduleWithFixedDelay(() -> saveIfDue(file), 1, 1, TimeUnit.SECONDS);
        }
        flush = new StoreTask(deployment.stores(), loop, failures, LogKV::flush);
        savedSeconds = clock.lastMillis() / 1000;
    }

    public static void declare(CommandTable table, Receiver<PersistenceCommands> self) {
        Rows group = table.group(Group.SERVER, Flag.NEEDS_STORE);
        group.node("save", 1, "").noKeys().admin().runs(self, PersistenceCommands::save);
        group.node("bgsave", -1, "[SCHEDULE]")
                .noKeys()
                .admin()
                .runs(self, PersistenceCommands::saveInBackground);
        table.group(Group.SERVER)
                .node("lastsave", 1, "")
                .noKeys()
                .admin(Flag.FAST)
                .runs(self, (commands, call) -> call.reply().integer(commands.savedSeconds));
        group.node("bgrewriteaof", 1, "").noKeys().admin().runs(self, PersistenceCommands::rewrite);
        group.node("waitaof", 4, "numlocal numreplicas timeout")
                .noKeys()
                .ordinary()
                .about(Category.CONNECTION)
                .runs(self, PersistenceCommands::awaitSync);
    }

    /** Returns the setting {@code save}. */
    Setting saveSetting() {
        return allowsSavePoints()
                ? points.setting()
                : Setting.fixed(
                        "save",
                        () -> "",
                        "the store is always on disk; use logkv backup, or schedule BGSAVE");
    }

    public SavePoints savePoints() {
        return points;
    }

    /** Writes the {@code INFO} fields that tools poll to see whether a save or rewrite is done. */
    void writeInfo(Report report) {
        report.add("rdb_changes_since_last_save", Math.max(0, statistics.writes() - savedWrites));
        report.add("rdb_bgsave_in_progress", saving.isDone() && !isSavingAtPoint ? 0 : 1);
        report.add("rdb_last_save_time", savedSeconds);
        report.add("rdb_last_bgsave_status", hasSaveFailed ? "err" : "ok");
        report.add("rdb_saves", saves);
        report.add("aof_rewrite_in_progress", rewriting.isDone() ? 0 : 1);
        report.add("aof_last_bgrewrite_status", flush.status());
    }

    private void save(Call call) {
        startSave(call);
        Execution.of(call).replyLater(() -> saving.thenApply(_ -> "OK"), ReplyBuffer::status);
    }

    private void saveInBackground(Call call) {
        if (call.count() > 2 || (call.count() == 2 && !call.keyword(1).equals("SCHEDULE"))) {
            throw CommandException.syntax();
        }
        if (!saving.isDone()) {
            throw new CommandException("ERR Background save already in progress");
        }
        startSave(call);
        call.reply().status("Background saving started");
    }

    private boolean allowsSavePoints() {
        return deployment.snapshotFile() != null && deployment.cluster() == null;
    }

    private void startSave(Call call) {
        if (deployment.snapshotFile() != null && deployment.cluster() != null) {
            throw new CommandException(
                    "ERR a node of a cluster writes no snapshot file; start the nodes with --backup");
        }
        long writes = statistics.writes();
        saving = save.request(call).whenComplete((_, failure) -> endSave(writes, failure));
    }

    private void saveIfDue(SnapshotFile file) {
        if (!points.exist() || !saving.isDone() || isSavingAtPoint || deployment.isLoading()) {
            return;
        }
        long start = clock.source().millis();
        long writes = statistics.writes();
        if (!points.isPaused(start)
                && (file.isOverdue()
                        || points.isReached(start / 1000 - savedSeconds, writes - savedWrites))) {
            isSavingAtPoint = true;
            var _ =
                    saveAtPoint
                            .request()
                            .whenComplete((_, failure) -> {
                                isSavingAtPoint = false;
                                points.pause(start, clock.source().millis(), failure != null);
                                // A client that waits for LASTSAVE means its own, later save.
                                if (saving.isDone()) {
                                    endSave(writes, failure);
                                }
                            });
        }
    }

    private void endSave(long writes, @Nullable Throwable failure) {
        hasSaveFailed = failure != null;
        if (failure == null) {
            savedSeconds = clock.source().millis() / 1000;
            savedWrites = Math.max(savedWrites, writes);
            saves++;
        }
    }

    private void rewrite(Call call) {
        if (!rewriting.isDone()) {
            throw new CommandException(
                    "ERR Background append only file rewriting already in progress");
        }
        rewriting = flush.request(call);
        call.reply().status("Background append only file rewriting started");
    }

    private void awaitSync(Call call) {
        // Parse first, so that a malformed number does not get the range error below.
        call.integer(1);
        boolean wantsLocal =
                call.integer(1, 0, 1, "ERR value is out of range, value must between 0 and 1") == 1;
        long replicas = call.nonNegative(2);
        long millis = ClientCommands.timeoutMillis(call, 3);
        boolean isSynced =
                deployment.cluster() != null || deployment.durability() == Durability.SYNC;
        if (isSynced || !wantsLocal || Execution.of(call).isNested()) {
            waits.reply(
                    call,
                    replicas,
                    millis,
                    false,
                    (reply, count) -> writeCounts(reply, isSynced, count));
            return;
        }
        CompletableFuture<Boolean> synced = sync.request(call);
        Execution.of(call)
                .replyLater(
                        () ->
                                millis == 0
                                        ? synced
                                        : synced.completeOnTimeout(
                                                false, millis, TimeUnit.MILLISECONDS),
                        (reply, isDone) -> writeCounts(reply, isDone, 0));
    }

    private static void writeCounts(ReplyBuffer reply, boolean isSynced, long replicas) {
        reply.array(2);
        reply.integer(isSynced);
        reply.integer(replicas);
    }
}
