package dev.logkv.cli.backup;

import dev.logkv.Backup;
import dev.logkv.cli.command.CommandContext;
import dev.logkv.cli.command.ExitCodes;
import dev.logkv.cli.command.ProgressTask;
import dev.logkv.cli.console.Humanize;
import dev.logkv.cli.console.Output;
import dev.logkv.cli.console.Style;
import dev.logkv.cli.console.Table;
import dev.logkv.cli.option.BackupKeyArgument;
import dev.logkv.cli.option.BackupLocation;
import dev.logkv.engine.tool.ServerBackups;
import dev.logkv.server.ClusterBackups;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/** The {@code backups} command: lists, and optionally verifies, a backup repository. */
@Command(
        name = "backups",
        header = "List backups and the points in time that can be restored.",
        description = {
            "The table of backups is followed by the time ranges that 'logkv restore"
                    + " --until' accepts. A restored store continues on a new timeline. All"
                    + " times are UTC.",
            "With --verify, every file that the backups need is read and checked"
                    + " against its checksum. If a file is corrupt or missing, the exit code is"
                    + " 3, and the last line lists the backups that can still be restored. If"
                    + " there is no backup, or copies have diverged, the exit code is 2."
        },
        footer = {
            "",
            "Examples:",
            "  logkv backups /mnt/backups",
            "  logkv backups /mnt/backups --verify --json"
        })
public final class BackupsCommand implements Callable<Integer> {

    @ParentCommand private CommandContext context;

    @Parameters(
            index = "0",
            paramLabel = "REPOSITORY",
            description = "Backup directory or s3://BUCKET/PREFIX.")
    private BackupLocation location;

    @Mixin private BackupKeyArgument key;

    @Option(names = "--verify", description = "Read and verify all files.")
    private boolean verify;

    @Option(
            names = "--json",
            description = "Print the result as one JSON object; one per shard for a cluster node.")
    private boolean json;

    @Override
    public Integer call() {
        Backup repository = key.open(location);
        List<Integer> shards = repository.shards();
        if (shards.isEmpty()) {
            return list(repository);
        }
        boolean isCluster = ServerBackups.leader(repository.shard(0)).isPresent();
        if (isCluster) {
            shards = shards.stream().filter(shard -> !skips(repository.shard(shard))).toList();
        }
        // With --json, omit the top-level repository, because scripts expect one object per shard.
        int exitCode =
                json || (isCluster && skips(repository)) || repository.isEmpty()
                        ? ExitCodes.OK
                        : list(repository);
        for (int shard : shards) {
            if (!json) {
                context.streams().out().line("shard " + shard);
            }
            if (repository.shard(shard).isEmpty()) {
                context.streams().out().flush();
                context.streams()
                        .say("there are no backups in " + repository.shard(shard).location());
                exitCode = Math.max(exitCode, ExitCodes.USAGE);
            } else {
                exitCode = Math.max(exitCode, list(repository.shard(shard)));
            }
        }
        if (isCluster && exitCode == ExitCodes.OK && hasDiverged(repository)) {
            return verify ? ExitCodes.USAGE : ExitCodes.OK;
        }
        List<String> problems = ClusterBackups.load().problems(repository);
        if (isCluster && !json && problems.isEmpty() && exitCode == ExitCodes.OK) {
            printCluster(repository);
        }
        for (String problem : problems) {
            context.streams().say("incomplete: " + problem);
            if (verify) {
                exitCode = ExitCodes.DAMAGE;
            }
        }
        if (isCluster && verify && !json && exitCode != ExitCodes.OK) {
            context.streams().out().line("the verification of the cluster has failed; see above");
        }
        return exitCode;
    }

    /** Reports clusters that have written to different shards, which no single shard shows. */
    private boolean hasDiverged(Backup repository) {
        try {
            var _ = ServerBackups.ofOneCluster(repository);
            return false;
        } catch (IllegalArgumentException dispute) {
            context.streams().out().flush();
            context.streams().say(String.valueOf(dispute.getMessage()));
            return true;
        }
    }

    private void printCluster(Backup repository) {
        List<ClusterBackups.Period> periods = ClusterBackups.load().commonPeriods(repository);
        Output out = context.streams().out();
        if (periods.isEmpty()) {
            out.line(
                    "the whole cluster: its shards have no point in time in common; each is restored to its newest state");
        }
        for (ClusterBackups.Period period : periods) {
            out.line(
                    "the whole cluster: any point in time from %s to %s"
                            .formatted(period.first(), period.last()));
        }
        out.line(
                "next: logkv restore %s DIR%s [--until TIME]"
                        .formatted(
                                BackupText.quoted(location.text()),
                                key.isSet() ? " --backup-key-file FILE" : ""));
        out.flush();
    }

    /**
     * Returns whether a repository must be skipped because it needs another encryption key, and
     * tells the user if so. If the cluster still needs that repository, its hash slots are later
     * reported as missing.
     */
    private boolean skips(Backup backup) {
        boolean lacksKey = ClusterBackups.load().needsAnotherKey(backup);
        if (lacksKey) {
            context.streams()
                    .say("omitting " + backup.location() + ", which needs another encryption key");
        }
        return lacksKey;
    }

    private int list(Backup backup) {
        Backup.Listing listing = backup.list();
        Backup.Verified verified =
                verify
                        ? ProgressTask.of(
                                context.streams(),
                                "verify",
                                false,
                                progress -> backup.withProgress(progress).verify())
                        : null;
        Output out = context.streams().out();
        if (json) {
            out.line(BackupsJson.of(listing, verified));
        } else {
            print(listing, verified, out);
        }
        out.flush();
        BackupText.warning(listing).ifPresent(context.streams()::say);
        boolean isSound = verified == null ? listing.damaged().isEmpty() : verified.isSound();
        boolean isDisputed = verify && BackupText.warning(listing).isPresent();
        return !isSound ? ExitCodes.DAMAGE : isDisputed ? ExitCodes.USAGE : ExitCodes.OK;
    }

    private void print(Backup.Listing listing, Backup.@Nullable Verified verified, Output out) {
        var table =
                Table.aligningLeft(0)
                        .header("backup", "created", "sequence", "as of", "size", "timeline");
        for (Backup.Entry backup : listing.backups()) {
            table.row(
                    Humanize.count(backup.number()),
                    backup.made().toString(),
                    Humanize.count(backup.sequence()),
                    backup.time().toString(),
                    Humanize.bytes(backup.bytes()),
                    Humanize.count(backup.line()));
        }
        table.render(Style.of(context.streams())).forEach(out::line);
        for (Backup.Span span : listing.spans().reversed()) {
            out.line(
                    "any point in time from %s to %s (sequence %s to %s, timeline %s)"
                            .formatted(
                                    span.first(),
                                    span.last(),
                                    span.firstSequence(),
                                    span.lastSequence(),
                                    span.line()));
        }
        (verified == null ? listing.damaged() : verified.problems())
                .forEach(problem -> out.line(words(problem)));
        if (verified != null) {
            out.line(summary(verified));
        }
    }

    private static String words(Backup.Problem problem) {
        return "%s %s: %s; %s"
                .formatted(
                        problem.file(),
                        problem.lacksKey()
                                ? "cannot be read"
                                : "is corrupt at offset " + problem.offset(),
                        problem.problem(),
                        problem.backups().isEmpty()
                                ? "needed for points in time between backups"
                                : "needed by backup " + numbers(problem.backups()));
    }

    private static String summary(Backup.Verified verified) {
        String read =
                "%s files, %s read"
                        .formatted(
                                Humanize.count(verified.files()), Humanize.bytes(verified.bytes()));
        if (verified.isSound()) {
            return "intact: " + read;
        }
        return "%s (problems: %s): %s; %s"
                .formatted(
                        verified.problems().stream().allMatch(Backup.Problem::lacksKey)
                                ? "needs another key"
                                : "corrupt",
                        Humanize.count(verified.problems().size()),
                        read,
                        verified.sound().isEmpty()
                                ? "no backup can be restored to its end"
                                : "can be restored: backup " + numbers(verified.sound()));
    }

    private static String numbers(List<Long> backups) {
        return backups.stream().map(String::valueOf).collect(Collectors.joining(", "));
    }
}
