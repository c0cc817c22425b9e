package dev.logkv.cli.backup;

import static java.util.Objects.requireNonNull;

import dev.logkv.Backup;
import dev.logkv.cli.command.CommandContext;
import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.command.DiskStores;
import dev.logkv.cli.command.ExitCodes;
import dev.logkv.cli.command.NodeLayout;
import dev.logkv.cli.command.ProgressTask;
import dev.logkv.cli.option.BackupKeyArgument;
import dev.logkv.cli.option.BackupLocation;
import dev.logkv.cli.option.QuietArgument;
import dev.logkv.cli.option.TimeConverter;
import dev.logkv.engine.tool.ServerBackups;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/** The {@code restore} command: restores a backup or a point in time into a new store. */
@Command(
        name = "restore",
        header = "Restore a store from a backup, or to a point in time.",
        description = {
            "By default, the newest backup is restored. Every file is"
                    + " verified as it is copied. If the command fails, TARGET has"
                    + " no store. After an interruption or a long outage, run it again; it keeps"
                    + " what it has downloaded.",
            "'logkv backups' lists the points in time that can be restored. A"
                    + " restored store continues on a new timeline, so one point in time can"
                    + " exist on several timelines. An ambiguous time, for example after a"
                    + " clock error, is refused.",
            "To roll a store back, stop the program that uses it, restore into a new"
                    + " directory, and replace the old directory with it.",
            "The backups of a cluster node's shards are restored to TARGET/shards/N/store."
                    + " 'logkv serve TARGET --cluster-init' then creates a new cluster."
        },
        footer = {
            "",
            "Examples:",
            "  logkv restore /mnt/backups data",
            "  logkv restore /mnt/backups data --until '2026-03-01 14:30 UTC'",
            "  logkv restore /mnt/backups data --until '10m ago'"
        })
public final class RestoreCommand implements Callable<Integer> {

    @ParentCommand private CommandContext context;

    @Parameters(
            index = "0",
            paramLabel = "REPOSITORY",
            description = "Backup directory or s3://BUCKET/PREFIX.")
    private BackupLocation location;

    @Mixin private BackupKeyArgument key;

    @Parameters(
            index = "1",
            paramLabel = "TARGET",
            description = "Directory for the store, new or empty.")
    private Path target;

    @ArgGroup private @Nullable Moment moment;

    /** The mutually exclusive options that choose the restore point. */
    static final class Moment {

        @Option(
                names = "--until",
                paramLabel = "TIME",
                converter = TimeConverter.Unambiguous.class,
                description =
                        "Restore all writes up to this time. It needs a zone, such as Z or +01:00, unless the machine's zone is UTC. A date means the start of that day.")
        private @Nullable Instant time;

        @Option(
                names = "--sequence",
                paramLabel = "N",
                description = "Restore no operation with a sequence number above N.")
        private @Nullable Long sequence;

        @Option(names = "--backup", paramLabel = "N", description = "Restore backup N.")
        private @Nullable Long backup;
    }

    @Option(
            names = "--line",
            paramLabel = "N",
            description =
                    "The timeline to restore from; for a cluster, that of shard 0. Default: the one that has all writes, or with --until the one in use at that time, or with --sequence the newest that starts before that number.")
    private @Nullable Integer line;

    @Option(
            names = "--allow-stale-slots",
            description =
                    "If a cluster's shard has no backup, restore its slots as of the split that created it, however long ago.")
    private boolean allowsStaleSlots;

    @Mixin private QuietArgument quiet;

    @Override
    public Integer call() {
        if (line != null && moment != null && moment.backup != null) {
            throw CommandFailure.usage("--backup already selects a timeline; omit --line");
        }
        Instant time = moment == null ? null : moment.time;
        Backup repository = key.open(location);
        boolean isNumbered = moment != null && time == null;
        List<Integer> shards =
                moment != null
                                && moment.backup != null
                                && ServerBackups.leader(repository.shard(0)).isPresent()
                                && !repository.isEmpty()
                        ? List.of()
                        : ShardRestore.shardsOf(repository, time);
        boolean isCluster =
                !shards.isEmpty()
                        && ServerBackups.leader(repository.shard(shards.getFirst())).isPresent();
        if (shards.isEmpty()) {
            restore(repository, target);
        } else if (isNumbered || (line != null && !isCluster)) {
            throw CommandFailure.usage(
                    "backup, sequence and timeline numbers differ between shards; restore a single shard, as in 'logkv restore %s %s'"
                            .formatted(
                                    repository.shard(shards.getFirst()).location(),
                                    NodeLayout.store(target, shards.getFirst())));
        } else if (isCluster) {
            restoreCluster(line == null ? repository : repository.inLine(line), time);
        } else {
            restoreShards(repository, shards);
        }
        if (!shards.isEmpty() && !quiet.isSet()) {
            context.streams()
                    .say(
                            "next, create a cluster from these shards: logkv serve %s --cluster-init"
                                    .formatted(BackupText.quoted(target)));
        }
        return ExitCodes.OK;
    }

    private void restoreCluster(Backup repository, @Nullable Instant time) {
        List<String> warnings = new CopyOnWriteArrayList<>();
        try {
            List<String> lines =
                    ProgressTask.of(
                            context.streams(),
                            "restore",
                            quiet.isSet(),
                            progress ->
                                    ShardRestore.run(
                                            repository.withProgress(progress),
                                            target,
                                            time,
                                            allowsStaleSlots,
                                            warnings::add));
            if (!quiet.isSet()) {
                lines.forEach(context.streams().out()::line);
            }
            context.streams().out().flush();
        } finally {
            warnings.forEach(warning -> context.streams().say("warning: " + warning));
        }
    }

    /**
     * Restores each shard that the target lacks. The target may already have shards from an
     * interrupted run or from another node's backups.
     */
    private void restoreShards(Backup repository, List<Integer> shards) {
        List<Integer> kept =
                shards.stream()
                        .filter(shard ->
                                DiskStores.holdsFinishedStore(NodeLayout.store(target, shard)))
                        .toList();
        if (kept.equals(shards) || DiskStores.holdsStore(target)) {
            throw CommandFailure.usage(
                    target + " is not empty; restore into a new or empty directory");
        }
        if (!kept.isEmpty()) {
            context.streams()
                    .say("%s already has shards %s, which are kept".formatted(target, kept));
        }
        for (int shard : shards) {
            if (!kept.contains(shard)) {
                restore(repository.shard(shard), NodeLayout.store(target, shard));
            }
        }
    }

    private void restore(Backup source, Path store) {
        NodeLayout.checkWritable(store);
        Backup.Restored restored =
                ProgressTask.of(
                        context.streams(),
                        "restore",
                        quiet.isSet(),
                        progress -> restorePoint(source.withProgress(progress), store));
        if (!quiet.isSet()) {
            context.streams().out().line(BackupText.summary(restored, restored.store()));
        }
        context.streams().out().flush();

        if (line == null && moment != null && moment.sequence != null) {
            tellOtherLines(source.list(), restored, moment.sequence);
        }
    }

    /**
     * Tells the user which other timelines contain the sequence number. Each restore starts a new
     * timeline, so after a mistaken restore the user may want an earlier timeline.
     */
    private void tellOtherLines(Backup.Listing listing, Backup.Restored restored, long sequence) {
        int own =
                listing.backups().stream()
                        .filter(entry -> entry.number() == restored.backup())
                        .mapToInt(Backup.Entry::line)
                        .findFirst()
                        .orElse(0);
        String others =
                listing.spans().stream()
                        .filter(span ->
                                span.line() != own
                                        && span.firstSequence() <= sequence
                                        && sequence <= span.lastSequence())
                        .map(span -> "--line " + span.line())
                        .distinct()
                        .sorted()
                        .collect(Collectors.joining(", "));
        if (!others.isEmpty()) {
            context.streams()
                    .say(
                            "restored from timeline %s; this sequence number also exists on other timelines: %s"
                                    .formatted(own, others));
        }
    }

    private Backup.Restored restorePoint(Backup all, Path store) {
        Backup backup = line == null ? all : all.inLine(line);
        if (moment == null) {
            return backup.restore(store);
        }
        if (moment.time != null) {
            return backup.restoreUntil(store, moment.time);
        }
        if (moment.sequence != null) {
            return backup.restoreUntil(store, moment.sequence);
        }
        return backup.restore(store, requireNonNull(moment.backup));
    }
}
