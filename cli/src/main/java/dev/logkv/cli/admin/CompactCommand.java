package dev.logkv.cli.admin;

import dev.logkv.Bucket;
import dev.logkv.LogKV;
import dev.logkv.ProgressListener;
import dev.logkv.Range;
import dev.logkv.Stats;
import dev.logkv.cli.cluster.LoginArguments;
import dev.logkv.cli.cluster.ServerCompaction;
import dev.logkv.cli.command.CommandContext;
import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.command.ExitCodes;
import dev.logkv.cli.command.ProgressTask;
import dev.logkv.cli.command.Stores;
import dev.logkv.cli.console.Style;
import dev.logkv.cli.option.BoundArguments;
import dev.logkv.cli.option.BucketArguments;
import dev.logkv.cli.option.CompressionArgument;
import dev.logkv.cli.option.HexArgument;
import dev.logkv.cli.option.OptionalDirectory;
import dev.logkv.cli.option.QuietArgument;
import dev.logkv.cli.option.StoreArguments;
import dev.logkv.cli.record.BucketText;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.Spec;

/** The {@code compact} command: compacts a store or a part of it, in a directory or a server. */
@Command(
        name = "compact",
        header = "Compact a store, a bucket or a range, and reclaim the space of dead data.",
        modelTransformer = OptionalDirectory.class,
        description = {
            "Reclaims the space of overwritten, deleted and expired data, which"
                    + " rewrites much of the store. The store compacts automatically, so run"
                    + " this only when it is mostly idle. Ctrl-C cancels it without losing"
                    + " completed work.",
            "A full compaction also erases deleted values from the files. It rewrites tables with"
                    + " another compression than the chosen one, so --compression converts the"
                    + " whole store. It verifies the files that it does not rewrite. If a corrupt"
                    + " file remains, everything else is compacted, the key ranges to delete are"
                    + " printed, and the exit code is 3.",
            "With --bucket or a bound, only the space of those keys is reclaimed. --bucket ''"
                    + " selects the default bucket."
        },
        footer = {
            "",
            "Examples:",
            "  logkv compact data",
            "  logkv compact data --bucket trades --prefix 2023-",
            "  logkv compact --server db1:6379"
        })
public final class CompactCommand implements Callable<Integer> {

    private static final String SERVER = "--server";
    private static final String DATABASE = "--db";

    /** The options that apply only to a server. The shell hides them. */
    public static final List<String> SERVER_OPTIONS =
            Stream.concat(Stream.of(SERVER, DATABASE), LoginArguments.NAMES.stream()).toList();

    private static final List<String> DIRECTORY_OPTIONS =
            List.of(StoreArguments.WAIT, CompressionArgument.COMPRESSION);

    @Spec private CommandSpec spec;
    @ParentCommand private CommandContext context;
    @Mixin private StoreArguments store;
    @Mixin private BucketArguments bucket;
    @Mixin private BoundArguments bounds;
    @Mixin private HexArgument hex;
    @Mixin private CompressionArgument compression;
    @Mixin private QuietArgument quiet;

    @Option(
            names = SERVER,
            paramLabel = "HOST:PORT",
            description =
                    "Instead of a directory, compact a running server, or the replicas of this one"
                            + " node of a cluster.")
    private @Nullable String server;

    @Option(
            names = DATABASE,
            paramLabel = "N",
            description = "With --server: only the Redis keys of database N.")
    private @Nullable Integer database;

    @Mixin private LoginArguments login;

    @Override
    public Integer call() throws IOException {
        ParseResult given = spec.commandLine().getParseResult();
        if (given.hasMatchedPositional(0) == (server != null)) {
            throw CommandFailure.usage("give either a directory or --server HOST:PORT");
        }
        for (String option : server == null ? SERVER_OPTIONS : DIRECTORY_OPTIONS) {
            if (given.hasMatchedOption(option)) {
                throw CommandFailure.usage(
                        option + " applies only to " + (server == null ? SERVER : "a directory"));
            }
        }
        Function<BucketText, Range> range =
                given.hasMatchedOption("--bucket") || bounds.areGiven()
                        ? bounds.range(hex::parse)
                        : null;
        if (range != null && (database != null || compression.given().isPresent())) {
            throw CommandFailure.usage(
                    (database != null ? DATABASE : CompressionArgument.COMPRESSION)
                            + " cannot be combined with a bucket or a bound");
        }
        return server == null ? compactDirectory(range) : compactServer(server, range);
    }

    private int compactServer(String address, @Nullable Function<BucketText, Range> range)
            throws IOException {
        List<byte[]> scope = List.of();
        if (database != null) {
            scope = ServerCompaction.database(database);
        } else if (range != null) {
            scope = ServerCompaction.bucket(bucket.name(), range.apply(BucketText.RAW));
        }
        return ServerCompaction.run(address, login, scope, context.streams(), quiet.isSet());
    }

    private int compactDirectory(@Nullable Function<BucketText, Range> range) {
        List<Stats.CorruptFile> corrupt;
        try (Stores.Session session = store.openExisting(compression.applyTo(context.stores()))) {
            LogKV db = session.db();
            Stats before = db.stats();
            long started = System.nanoTime();
            ProgressTask.run(context.streams(), "compact", quiet.isSet(), work(db, range));
            corrupt = db.stats().corruptFiles();
            if (!quiet.isSet()) {
                new TreeChange(before, db.stats(), System.nanoTime() - started)
                        .lines("compacted", Style.of(context.streams()))
                        .forEach(context.streams().out()::line);
            }
        }
        context.streams().out().flush();
        if (!corrupt.isEmpty()) {
            CorruptFilesText.lines(corrupt).forEach(context.streams()::say);
            return ExitCodes.DAMAGE;
        }
        return ExitCodes.OK;
    }

    private Consumer<ProgressListener> work(LogKV db, @Nullable Function<BucketText, Range> range) {
        if (range == null) {
            return db::compactAll;
        }
        Bucket selected = bucket.existing(db);
        Range keys = range.apply(bucket.text(db));
        return listener -> db.compactRange(selected, keys, listener);
    }
}
