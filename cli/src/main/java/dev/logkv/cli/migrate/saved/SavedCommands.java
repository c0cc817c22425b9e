package dev.logkv.cli.migrate.saved;

import dev.logkv.LogKV;
import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.console.OneLineLoggers;
import dev.logkv.cli.console.Streams;
import dev.logkv.cli.migrate.connect.Databases;
import dev.logkv.cli.migrate.connect.ElementLimit;
import dev.logkv.cli.migrate.connect.Login;
import dev.logkv.cli.migrate.connect.Request;
import dev.logkv.cli.migrate.connect.RespInput;
import dev.logkv.cli.migrate.connect.Writes;
import dev.logkv.cli.migrate.copy.Migration;
import dev.logkv.cli.migrate.follow.LoggedJson;
import dev.logkv.cli.migrate.follow.Replicated;
import dev.logkv.cli.migrate.report.Refusal;
import dev.logkv.cli.migrate.report.Report;
import dev.logkv.cli.migrate.report.Subject;
import dev.logkv.cli.migrate.write.Destination;
import dev.logkv.cli.migrate.write.IndexWriter;
import dev.logkv.cli.migrate.write.Libraries;
import dev.logkv.server.LogKVServer;
import dev.logkv.server.ServerOptions;
import dev.logkv.server.client.Endpoint;
import dev.logkv.server.rdb.RdbIndex;
import dev.logkv.server.resp.Text;
import java.io.EOFException;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Loads Redis's functions and indexes, and replays the commands of its append-only file, on a
 * temporary server.
 *
 * <p>Keys must not expire during the replay, because a later command may extend an expiry time that
 * has passed by now. The server's clock is therefore frozen at the snapshot's time. It advances
 * only when a command records a later delivery time for a stream entry.
 */
final class SavedCommands {
    /** How long a write may wait for a slow disk. */
    static final Duration TIMEOUT = Duration.ofMinutes(10);

    /** Appended to the error if LogKV cannot create a search index from Redis's saved files. */
    static final String INDEX_ADVICE =
            ". Start Redis on these files, drop the index with FT.DROPINDEX or create it without that feature, run SAVE and BGREWRITEAOF, and stop Redis when that has finished";

    private final Destination target;
    private final Writes writes;
    private final LoggedJson json;
    private final AtomicLong clock;
    private long commands;

    private SavedCommands(Migration migration, AtomicLong clock, boolean isFromRedis8) {
        this.clock = clock;
        target = migration.destination(null);
        writes =
                target.writes((start, refusal) -> {
                    throw failure(start, refusal);
                });
        json = new LoggedJson(target, isFromRedis8);
    }

    /**
     * What the snapshot says about the server that wrote the files.
     *
     * @param savedMillis a time just before the snapshot was taken, in epoch milliseconds
     */
    record Origin(long savedMillis, boolean isRedis8) {}

    /** A file of commands. They start at {@code offset}, after any snapshot in the same file. */
    record Part(Path file, long offset) {}

    /**
     * Loads the libraries, replays all commands, and returns the number of commands. Throws if a
     * command fails.
     */
    static long run(
            LogKV store,
            ServerOptions.Builder template,
            Origin origin,
            List<byte[]> libraries,
            List<RdbIndex> indexes,
            List<Part> parts,
            Streams streams) {
        String password = UUID.randomUUID().toString();
        var clock = new AtomicLong(origin.savedMillis());
        template.port(0).password(password).clock(() -> Instant.ofEpochMilli(clock.get()));
        var all = new Databases(null, null, List.of());
        OneLineLoggers.setThreadMuted(true); // the server would warn about its frozen clock
        try (LogKVServer server = LogKVServer.start(store, template.build());
                var migration =
                        new Migration(
                                login(server, password), all, TIMEOUT, false, streams, false)) {
            var saved = new SavedCommands(migration, clock, origin.isRedis8());
            migration.run(() -> saved.load(libraries, indexes, parts));
            return saved.commands;
        } finally {
            OneLineLoggers.setThreadMuted(false);
        }
    }

    private static Login login(LogKVServer server, String password) {
        String host = server.address().getAddress().getHostAddress();
        return new Login(new Endpoint(host, server.address().getPort()), password);
    }

    private void load(List<byte[]> libraries, List<RdbIndex> indexes, List<Part> parts)
            throws IOException {
        new Libraries(target, false).copy(libraries);
        if (target.report.hasProblems()) {
            throw CommandFailure.badInput("cannot load all functions");
        }
        new IndexWriter(target, false).copy(indexes);
        if (target.report.hasProblems()) {
            throw CommandFailure.badInput(
                    "cannot create a search index, which is named above" + INDEX_ADVICE);
        }
        for (Part part : parts) {
            if (!replay(part)) {
                if (!part.equals(parts.getLast())) {
                    throw CommandFailure.badInput(part.file() + " is truncated");
                }
                target.progress.warn(
                        part.file()
                                + " ends within a command or transaction; Redis skips that too");
            }
        }
    }

    private boolean replay(Part part) throws IOException {
        try (FileChannel channel = FileChannel.open(part.file())) {
            var input =
                    new RespInput(Channels.newInputStream(channel.position(part.offset()))::read);
            return replay(input, channel.size() - part.offset(), part.file());
        }
    }

    /**
     * Applies all complete commands and transactions. Returns false if the input ends inside a
     * command or transaction.
     */
    private boolean replay(RespInput input, long length, Path file) throws IOException {
        var pending = new ArrayList<Replicated>();
        boolean isInTransaction = false;
        long applied = 0;
        target.progress.describe(() -> "replayed " + Report.count(commands, "command", "commands"));
        while (input.position() < length) {
            try {
                String header = input.line();
                if (!header.startsWith("#")) { // lines with '#' are timestamp annotations
                    pending.add(Replicated.read(header, input, ElementLimit.BYTES_MAX));
                    String name = pending.getLast().name();
                    isInTransaction =
                            name.equals("MULTI") || (isInTransaction && !name.equals("EXEC"));
                }
            } catch (EOFException _) {
                break;
            } catch (CommandFailure _) {
                throw CommandFailure.badInput(
                        "%s is corrupt after %s; repair it with redis-check-aof"
                                .formatted(file, Report.count(commands, "command", "commands")));
            }
            if (!isInTransaction) {
                pending.forEach(this::apply);
                pending.clear();
                applied = input.position();
            }
        }
        writes.flush();
        return applied == length;
    }

    private void apply(Replicated command) {
        ElementLimit.check(
                command.isComplete()
                        ? 0
                        : Math.max(command.requestBytes(), ElementLimit.BYTES_MAX + 1));
        if (command.name().equals("MULTI") || command.name().equals("EXEC")) {
            return; // no isolation is needed, because the server has no other client
        }
        // Advance the clock to a stream entry's delivery time, which must not be in the future.
        // Redis's clock had also reached that time when it logged the command.
        if (command.deliveryMillis() > clock.get()) {
            writes.flush();
            clock.set(command.deliveryMillis());
        }
        byte[] argument = command.word(Math.min(1, command.wordCount() - 1));
        byte[] start = Text.bytes(command.name() + " " + Text.excerpt(argument));
        if (command.name().startsWith(LoggedJson.PREFIX)) {
            applyJson(start, command);
        } else if (LoggedSearch.isSearch(command)) {
            writes.add(start, Request.near(argument, LoggedSearch.translate(command).toArray()));
        } else {
            writes.add(start, command.request(argument));
        }
        commands++;
        target.progress.advance(0);
    }

    private void applyJson(byte[] start, Replicated command) {
        writes.flush();
        if (!target.hasJson) {
            throw CommandFailure.badInput(
                    "cannot replay the command " + Subject.quote(start) + SavedData.JSON_ADVICE);
        }
        try {
            json.replay(command);
        } catch (Refusal e) {
            throw failure(start, e);
        }
    }

    private static CommandFailure failure(byte[] start, Refusal refusal) {
        String advice =
                Text.of(start).matches("(?s)_?FT\\..*")
                        ? INDEX_ADVICE
                        : ". Start Redis on these files, run BGREWRITEAOF, and stop it when that has finished";
        return CommandFailure.badInput(
                "cannot replay the command "
                        + Subject.quote(start)
                        + ": "
                        + refusal.reason()
                        + advice);
    }
}
