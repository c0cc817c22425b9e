package dev.logkv.cli.feed;

import dev.logkv.ChangeFeed;
import dev.logkv.FeedLost;
import dev.logkv.FeedPosition;
import dev.logkv.FeedStart;
import dev.logkv.LogKV;
import dev.logkv.cli.command.CommandContext;
import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.command.ExitCodes;
import dev.logkv.cli.command.InterruptReporter;
import dev.logkv.cli.command.Stores;
import dev.logkv.cli.console.Humanize;
import dev.logkv.cli.option.StoreDirectory;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

/** The {@code changes} command: prints the change feed of a store. */
@Command(
        name = "changes",
        header = "Print the change feed of a store as JSON lines.",
        description = {
            "Prints each batch once, complete and in order, in the format that 'logkv"
                    + " write' reads. 'logkv apply' replicates the batches into another store."
                    + " The store may be open in another process. A batch appears once it is"
                    + " durable, about a second after it was written.",
            "With --name, the next call resumes where this one ended, and the store"
                    + " retains its log until then, up to 1 GiB and seven days. If changes were"
                    + " discarded in between, the exit code is 4; start again with '--from"
                    + " all'. A named feed has one consumer at a time."
        },
        footer = {
            "",
            "Examples:",
            "  logkv changes data --follow | logkv apply copy",
            "  logkv changes a --name b --positions --from $(logkv apply b --last) |",
            "    logkv apply b",
            "  logkv changes data --name audit --from now >> audit.jsonl",
            "  logkv changes data --name audit --drop"
        })
public final class ChangesCommand implements Callable<Integer> {

    @ParentCommand private CommandContext context;
    @Mixin private StoreDirectory store;

    @Option(names = "--name", paramLabel = "NAME", description = "Name of the feed.")
    private @Nullable String name;

    @Option(
            names = "--from",
            paramLabel = "PLACE",
            converter = FeedStartConverter.class,
            description =
                    "Where to start: 'all' (a snapshot, then all later changes), 'now',"
                            + " 'oldest' (the oldest retained change), or after the sequence number or"
                            + " position of a commit line. An existing named feed resumes where it"
                            + " ended, unless this is 'all', a number or a position. Default: all.")
    private FeedStartConverter.@Nullable From from;

    @Option(
            names = "--positions",
            description =
                    "Add a position to commit lines. Unlike a number, it resumes inside a bulk load"
                            + " and is refused by any other store. Implied by a position in --from.")
    private boolean positions;

    @Option(names = "--follow", description = "Wait for new changes until Ctrl-C.")
    private boolean follow;

    @Option(names = "--drop", description = "Delete the named feed, and print nothing.")
    private boolean drop;

    @Override
    public Integer call() {
        if (drop) {
            return drop();
        }
        try (Stores.Session session = store.openToRead();
                ChangeFeed feed = open(session.db())) {
            long after = start() instanceof FeedStart.After(long sequence) ? sequence : 0;
            ChangePrinter printed =
                    new ChangePrinter(
                            context.streams(),
                            session.db(),
                            feed,
                            after,
                            positions || position() != null);
            try (var end =
                    new InterruptReporter(
                            context.streams(),
                            () -> "batches printed: " + Humanize.count(printed.batches()))) {
                return end.run(() -> printed.print(acknowledgement(), follow));
            }
        } catch (FeedLost lost) {
            throw CommandFailure.unusable(lost.getMessage() + ", '--from all'");
        }
    }

    /**
     * Chooses how much of the output to acknowledge. A consumer that passes a sequence number, a
     * position or "all" tracks its own progress. It may ask again for output lost in a broken pipe,
     * so the acknowledgement is delayed.
     */
    private ChangePrinter.Acknowledgement acknowledgement() {
        if (name == null) {
            return ChangePrinter.Acknowledgement.NONE;
        }
        return start() instanceof FeedStart.After || start() instanceof FeedStart.WithSnapshot
                ? ChangePrinter.Acknowledgement.LATE
                : ChangePrinter.Acknowledgement.ALL;
    }

    private @Nullable FeedStart start() {
        return from == null ? null : from.start();
    }

    private @Nullable FeedPosition position() {
        return from == null ? null : from.position();
    }

    private ChangeFeed open(LogKV db) {
        FeedPosition position = position();
        if (position != null) {
            return name == null ? db.changesAfter(position) : db.changesAfter(name, position);
        }
        FeedStart start = from == null ? FeedStart.snapshot() : from.start();
        if (name == null) {
            return db.changes(start);
        }
        if (start instanceof FeedStart.After after) {
            return resume(db, name, after);
        }
        if (start() instanceof FeedStart.WithSnapshot) {
            db.dropFeed(name);
        }
        return db.changes(name, start);
    }

    /** Opens a named feed after a sequence number, regardless of its acknowledged position. */
    private static ChangeFeed resume(LogKV db, String name, FeedStart.After start) {
        try (ChangeFeed unnamed = db.changes(start)) {
            try {
                db.changes(name, start).close(); // throws for a feed of another store
            } catch (FeedLost lost) {
                // The store has discarded unacknowledged changes. That is harmless if the consumer
                // already has them all, which is possible because acknowledgements lag.
                if (lost.firstSequence() > start.sequence() + 1) {
                    throw lost;
                }
            }
            return db.changesAfter(name, unnamed.position());
        }
    }

    private int drop() {
        String known = name;
        if (known == null) {
            throw CommandFailure.usage("--drop needs --name");
        }
        try (Stores.Session session = store.openToRead()) {
            return session.db().dropFeed(known) ? ExitCodes.OK : ExitCodes.ABSENT;
        }
    }
}
