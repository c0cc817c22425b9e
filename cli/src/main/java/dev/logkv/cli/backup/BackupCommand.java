package dev.logkv.cli.backup;

import dev.logkv.Backup;
import dev.logkv.LogKVException;
import dev.logkv.cli.command.CommandContext;
import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.command.DiskStores;
import dev.logkv.cli.command.ExitCodes;
import dev.logkv.cli.command.NodeLayout;
import dev.logkv.cli.command.ProgressTask;
import dev.logkv.cli.console.Humanize;
import dev.logkv.cli.console.Output;
import dev.logkv.cli.option.BackupKeyArgument;
import dev.logkv.cli.option.BackupLocation;
import dev.logkv.cli.option.DurationConverter;
import dev.logkv.cli.option.QuietArgument;
import dev.logkv.cli.option.SingleWriterArgument;
import dev.logkv.cli.option.SizeConverter;
import dev.logkv.cli.option.StoreDirectory;
import dev.logkv.engine.tool.EngineTools;
import dev.logkv.engine.tool.ServerBackups;
import dev.logkv.server.spi.ReplicaReader;
import dev.logkv.server.spi.SlotRange;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/** The {@code backup} command: makes one incremental backup, or backs up continuously. */
@Command(
        name = "backup",
        header = "Back up a store, which may be open.",
        description = {
            "REPOSITORY holds any number of backups of one store."
                    + " Backups are incremental: they share files, so each takes space only for"
                    + " new data.",
            "The whole store is read and verified, and corrupt files in REPOSITORY"
                    + " are rewritten. If the store is corrupt, no backup is made and earlier"
                    + " backups are unchanged. If the command is interrupted, run it again; it"
                    + " skips what it already copied.",
            "With --follow, the command copies new writes about once a second until"
                    + " Ctrl-C. The store can then be restored to any point in time, even if"
                    + " its disk is lost.",
            "If DIR is a cluster node's directory, every shard on that node is backed up:"
                    + " into REPOSITORY/shards/N, unless the cluster has one shard."
        },
        footer = {
            "",
            "Examples:",
            "  logkv backup data /mnt/backups",
            "  logkv backup data /mnt/backups --keep 30 --keep-log 2G",
            "  logkv backup data s3://bucket/orders --backup-key-file backup.key",
            "  logkv backup data /mnt/backups --follow --every 1h --keep 48"
        })
public final class BackupCommand implements Callable<Integer> {

    private static final Duration EVERY = Duration.ofHours(1);

    @ParentCommand private CommandContext context;
    @Mixin private StoreDirectory store;
    @Mixin private QuietArgument quiet;

    @Parameters(
            index = "1",
            paramLabel = "REPOSITORY",
            description =
                    "Backup directory or s3://BUCKET/PREFIX: new, or with earlier backups of this store.")
    private BackupLocation location;

    @Mixin private BackupKeyArgument key;

    @Mixin private SingleWriterArgument writer;

    @Option(
            names = "--keep",
            paramLabel = "N",
            description =
                    "Keep the newest N backups and delete older ones. Extra backups triggered"
                            + " by a bulk load do not count. If REPOSITORY is full, the older ones are"
                            + " deleted first. Default: keep all.")
    private @Nullable Integer keep;

    @Option(
            names = "--keep-log",
            paramLabel = "SIZE",
            converter = SizeConverter.class,
            description =
                    "Make the store retain up to SIZE of its log for the next backup, such as"
                            + " 500M or 2G, so that any point in time between the two backups can be"
                            + " restored. 0 turns this off.")
    private @Nullable Long keepLog;

    @Option(
            names = "--adopt",
            description =
                    "Declare that this store, or this node's cluster, is the right one. That settles a dispute, refuses the other copies, and lets --keep delete their backups. Needed only once.")
    private boolean adopt;

    @Option(names = "--follow", description = "Back up continuously until Ctrl-C.")
    private boolean follow;

    @Option(
            names = "--every",
            paramLabel = "TIME",
            converter = DurationConverter.class,
            description = "With --follow: interval between backups. Default: 1h.")
    private @Nullable Duration every;

    @Override
    public Integer call() {
        if (keep != null && keep < 1) {
            throw CommandFailure.usage("--keep is " + keep + "; must be at least 1");
        }
        if (every != null && !follow) {
            throw CommandFailure.usage("--every needs --follow");
        }
        if (keepLog != null && follow) {
            throw CommandFailure.usage("--follow already retains the log; omit --keep-log");
        }
        Path directory = store.existingDirectory();
        Backup repository = writer.applyTo(key.open(location));
        return NodeLayout.isNode(directory)
                ? backUpNode(directory, repository)
                : backUp(directory, repository, List.of(repository));
    }

    /**
     * Backs up each shard of a node into a repository of its own. A cluster with only one shard
     * uses the top-level repository instead, so that it continues the backups of the store from
     * which the cluster was created.
     */
    private int backUpNode(Path node, Backup repository) {
        List<Integer> shards =
                NodeLayout.shards(node).stream()
                        .filter(shard -> DiskStores.holdsStore(NodeLayout.store(node, shard)))
                        .toList();
        if (shards.isEmpty()) {
            throw CommandFailure.unusable("the cluster node in " + node + " holds no shard");
        }
        if (adopt && ServerBackups.leader(repository.shard(0)).isPresent()) {
            UUID cluster =
                    ReplicaReader.load().shard(NodeLayout.store(node, shards.getFirst())).cluster();
            ServerBackups.settle(repository, cluster);
            context.streams()
                    .say(
                            "the cluster %s has adopted %s, and its nodes continue the backups"
                                    .formatted(cluster, repository.location()));
            return ExitCodes.OK;
        }
        List<Integer> earlier = repository.shards();
        if (shards.equals(List.of(0))
                && earlier.isEmpty()
                && ReplicaReader.load()
                        .shard(NodeLayout.store(node, 0))
                        .slots()
                        .equals(SlotRange.ALL)) {
            return backUp(NodeLayout.store(node, 0), repository, List.of(repository));
        }
        if (follow) {
            throw CommandFailure.usage(
                    "--follow backs up only one shard, as in 'logkv backup %s %s --follow'; 'logkv serve --backup' backs up all shards continuously"
                            .formatted(
                                    NodeLayout.store(node, shards.getFirst()),
                                    repository.shard(shards.getFirst()).location()));
        }
        List<Backup> all =
                shards.stream().filter(earlier::contains).map(repository::shard).toList();
        for (int shard : shards) {
            backUp(NodeLayout.store(node, shard), repository.shard(shard), all);
        }
        for (int shard : earlier) {
            if (!shards.contains(shard)) {
                context.streams()
                        .say(
                                ("this node no longer has shard %s, and a restore would use its old backups. Back it up on another node, then delete %s")
                                        .formatted(shard, repository.shard(shard).location()));
            }
        }
        return ExitCodes.OK;
    }

    /**
     * Backs up one store.
     *
     * @param neighbors the repositories that this command writes to, which share their space
     */
    private int backUp(Path directory, Backup repository, List<Backup> neighbors) {
        Backup backup = adopt ? repository.adopting() : repository;
        if (ServerBackups.leader(repository).isPresent()) {
            throw CommandFailure.usage(
                    repository.location()
                            + " has the continuous backups of a cluster; use another repository");
        }
        var staleness = new StaleReplica(directory, context.streams());
        staleness.check();
        if (follow) {
            return new FollowRun(
                            context.streams(),
                            backup,
                            staleness,
                            NodeLayout.isNode(store.directory()))
                    .run(
                            directory,
                            every == null ? EVERY : every,
                            keep == null ? Integer.MAX_VALUE : keep,
                            quiet.isSet());
        }
        if (keepLog != null) {
            backup.keepLog(
                    directory, keepLog); // first, so that the log is retained until it is copied
        }
        Output out = context.streams().out();
        Backup.Created made;
        try {
            made = create(directory, backup);
        } catch (LogKVException.Io failure) {
            if (keep == null
                    || !EngineTools.isFullRepository(failure)
                    || !makeRoom(neighbors, keep)) {
                throw failure;
            }
            made = create(directory, backup);
        }
        if (!quiet.isSet()) {
            out.line(BackupText.summary(made, repository.location()));
        }
        if (keep != null) {
            prune(backup, keep);
        }
        out.flush();

        return ExitCodes.OK;
    }

    private Backup.Created create(Path directory, Backup backup) {
        return ProgressTask.of(
                context.streams(),
                "backup",
                quiet.isSet(),
                progress -> backup.withProgress(progress).create(directory));
    }

    /** Prunes repositories after a lack of space, and returns whether anything was deleted. */
    private boolean makeRoom(List<Backup> repositories, int count) {
        boolean hasDeleted = false;
        for (Backup repository : repositories) {
            try {
                hasDeleted |= !repository.isEmpty() && prune(repository, count);
            } catch (LogKVException e) {
                context.streams().say(String.valueOf(e.getMessage()));
            }
        }
        return hasDeleted;
    }

    /** Deletes the older backups, and returns whether that has freed any space. */
    private boolean prune(Backup repository, int count) {
        Backup.Pruned pruned = repository.prune(count);
        if (pruned.isDeferred()) {
            context.streams().say("no backup was deleted, because a restore is running");
        }
        if (pruned.backups() > 0 && !quiet.isSet()) {
            Output out = context.streams().out();
            out.line(
                    "deleted %s older backup%s, reclaimed %s"
                            .formatted(
                                    Humanize.count(pruned.backups()),
                                    pruned.backups() == 1 ? "" : "s",
                                    Humanize.bytes(pruned.bytes())));
            out.flush();
        }
        return pruned.backups() > 0 || pruned.bytes() > 0;
    }
}
