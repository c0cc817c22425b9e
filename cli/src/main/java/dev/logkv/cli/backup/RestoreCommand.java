package dev.logkv.cli.backup;

import static java.util.Objects.requireNonNull;

import dev.logkv.Backup;
import dev.logkv.cli.command.CommandContext;
import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.command.DiskStores;
import dev.logkv.cli.command.ExitCodes;
import dev.logkv.cli.command.NodeLayout;
import dev.logkv.cli.command.ProgressTask;
import dev.logkv.cli.console.Humanize;
import dev.logkv.cli.option.QuietArgument;
import dev.logkv.cli.option.TimeConverter;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;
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
            "By default, the newest backup is restored. All needed files are read and"
                    + " verified before the store is written. If the command fails, TARGET is"
                    + " unchanged. If it is interrupted, run it again.",
            "'logkv backups' lists the points in time that can be restored. A"
                    + " restored store continues on a new timeline, so one point in time can"
                    + " exist on several timelines. An ambiguous time, for example after a"
                    + " clock error, is refused.",
            "To roll a store back, stop the program that uses it, restore into a new"
                    + " directory, and replace the old directory with it.",
            "The backups of a cluster node's shards are restored to TARGET/shards/N/store."
                    + " 'logkv serve TARGET --cluster-init' then founds a new cluster."
        },
        footer = {
            "",
            "Examples:",
            "  logkv restore /mnt/backups data",
            "  logkv restore /mnt/backups data --until '2026-03-01 14:30'",
            "  logkv restore /mnt/backups data --until '10m ago'"
        })
public final class RestoreCommand implements Callable<Integer> {

    @ParentCommand private CommandContext context;

    @Parameters(index = "0", paramLabel = "REPOSITORY", description = "Backup directory.")
    private Path repository;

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
                converter = TimeConverter.class,
                description =
                        "Restore all writes up to this time. The default zone is UTC, and a date"
                                + " means the start of that day.")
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
                    "With --until or --sequence: the timeline to restore from. Default: the"
                            + " one in use at that time, or the newest that starts before that sequence"
                            + " number.")
    private @Nullable Integer line;

    @Mixin private QuietArgument quiet;

    @Override
    public Integer call() {
        if (line != null && (moment == null || moment.backup != null)) {
            throw CommandFailure.usage("--line needs --until or --sequence");
        }
        List<Integer> shards = NodeLayout.shards(repository);
        if (shards.isEmpty()) {
            restore(repository, target);
        } else {
            restoreShards(shards);
        }
        return ExitCodes.OK;
    }

    /** Skips the shards that the target has, from an interrupted run or another node's backups. */
    private void restoreShards(List<Integer> shards) {
        if (line != null || (moment != null && moment.time == null)) {
            throw CommandFailure.usage(
                    "each shard has its own numbers; restore one, such as 'logkv restore %s %s'"
                            .formatted(
                                    NodeLayout.shard(repository, shards.getFirst()),
                                    NodeLayout.store(target, shards.getFirst())));
        }
        List<Integer> kept =
                shards.stream()
                        .filter(
                                shard ->
                                        DiskStores.holdsFinishedStore(
                                                NodeLayout.store(target, shard)))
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
                restore(NodeLayout.shard(repository, shard), NodeLayout.store(target, shard));
            }
        }
    }

    private void restore(Path source, Path store) {
        NodeLayout.checkWritable(store);
        Backup.Restored restored =
                ProgressTask.of(
                        context.streams(),
                        "restore",
                        progress -> restore(Backup.in(source).withProgress(progress), store));
        if (!quiet.isSet()) {
            context.streams().out().line(words(restored));
        }
        context.streams().out().flush();
        Backup.Listing listing = Backup.in(source).list();
        if (moment == null) {
            BackupText.warning(listing).ifPresent(context.streams()::say);
        } else if (line == null && moment.sequence != null) {
            tellOtherLines(listing, restored, moment.sequence);
        }
    }

    private static String words(Backup.Restored restored) {
        return "restored to %s in %s: %s, up to sequence number %s, as of %s"
                .formatted(
                        restored.store(),
                        Humanize.time(restored.duration().toNanos()),
                        Humanize.bytes(restored.bytes()),
                        restored.sequence(),
                        restored.time());
    }

    /**
     * Names other timelines with this sequence number: after a mistaken restore, the user may want
     * the earlier one.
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
                        .filter(
                                span ->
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
                            "restored from timeline %s; this sequence number also exists on others: %s"
                                    .formatted(own, others));
        }
    }

    private Backup.Restored restore(Backup all, Path store) {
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
