package dev.logkv.cli.migrate;

import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.console.Streams;
import dev.logkv.server.client.Endpoint;
import dev.logkv.server.rdb.RdbException;
import dev.logkv.server.rdb.RdbFile;
import dev.logkv.server.resp.Text;
import java.io.EOFException;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;

/**
 * Loads a snapshot of Redis, or the parts of its append-only file, into a private, empty server.
 * The first file may begin with a snapshot, and the rest are commands.
 */
public final class SavedData {
    private static final Pattern SNAPSHOT = Pattern.compile("(?s)(REDIS|VALKEY).*");
    private static final int MAGIC_BYTES = 6;

    private final Destination target;
    private final Writes writes;
    private final AtomicLong clock;
    private long commands;

    private SavedData(Migration migration, AtomicLong clock) {
        this.clock = clock;
        target = migration.destination(null);
        writes =
                target.writes(
                        (start, refusal) -> {
                            throw CommandFailure.badInput(
                                    "cannot replay the command %s: %s. Start Redis on these files, run BGREWRITEAOF, and stop it when that has finished"
                                            .formatted(Subject.quote(start), refusal.reason()));
                        });
    }

    /**
     * Loads all files, or throws. Returns a summary.
     *
     * @param clock the server's clock, in epoch milliseconds. Only this class may advance it: a
     *     deadline that has passed by now may be extended by a later command
     */
    public static String load(
            List<Path> files, Endpoint server, String password, AtomicLong clock, Streams streams) {
        var all = new Databases(null, null, List.of());
        var login = new Login(server, password);
        try (var migration =
                new Migration(login, all, Duration.ofMinutes(10), false, streams, false)) {
            var data = new SavedData(migration, clock);
            migration.run(
                    () -> {
                        for (int i = 0; i < files.size(); i++) {
                            data.load(files.get(i), i == 0, i == files.size() - 1);
                        }
                    });
            if (migration.report.hasProblems()) {
                throw CommandFailure.badInput(migration.report.summary());
            }
            return "%s of a snapshot and %s"
                    .formatted(
                            Report.count(migration.report.copiedKeys, "key", "keys"),
                            Report.count(data.commands, "command", "commands"));
        }
    }

    private void load(Path file, boolean isFirst, boolean isLast) throws IOException {
        try (FileChannel channel = FileChannel.open(file);
                Arena arena = Arena.ofConfined()) {
            MemorySegment content =
                    channel.map(FileChannel.MapMode.READ_ONLY, 0, channel.size(), arena);
            byte[] magic =
                    content.asSlice(0, Math.min(MAGIC_BYTES, channel.size()))
                            .toArray(ValueLayout.JAVA_BYTE);
            boolean isLog = !file.toString().endsWith(".rdb");
            long start = 0;
            if (isFirst && (!isLog || SNAPSHOT.matcher(Text.of(magic)).matches())) {
                start = measureSnapshot(content, file, isLog);
                MemorySegment saved = content.asSlice(0, start);
                var snapshot =
                        new Snapshot(saved, file.toString(), target.databases, target.progress);
                snapshot.copyBaseTo(target, new Libraries(target, false));
            }
            var input = new RespInput(Channels.newInputStream(channel.position(start))::read);
            if (!replay(input, channel.size() - start, file)) {
                if (!isLast) {
                    throw CommandFailure.badInput(file + " is truncated");
                }
                target.progress.warn(
                        file + " ends within a command or transaction; Redis skips that too");
            }
        }
    }

    /** Returns the length of a snapshot, and sets the clock to a time just before it was taken. */
    private long measureSnapshot(MemorySegment content, Path file, boolean isLog) {
        try {
            var snapshot = new RdbFile(content, ElementLimit::check);
            for (RdbFile.Part part = snapshot.next(); part != null; part = snapshot.next()) {
                if (part instanceof RdbFile.Property(String name, String seconds)
                        && name.equals("ctime")
                        && seconds.matches("\\d{1,12}")) {
                    clock.set((Long.parseLong(seconds) - 1) * 1000);
                } else if (part instanceof RdbFile.Key && !isLog) {
                    break; // the properties precede the keys
                }
            }
            long end = snapshot.position() + Long.BYTES; // with its checksum
            return isLog ? Math.min(end, content.byteSize()) : content.byteSize();
        } catch (RdbException e) {
            throw CommandFailure.badInput("cannot read " + file + ": " + e.getMessage());
        }
    }

    /** Applies the complete commands and transactions, and returns whether that is all. */
    private boolean replay(RespInput input, long length, Path file) throws IOException {
        var pending = new ArrayList<Replicated>();
        boolean isInTransaction = false;
        long applied = 0;
        target.progress.describe(() -> "replayed " + Report.count(commands, "command", "commands"));
        while (input.position() < length) {
            try {
                String header = input.line();
                if (!header.startsWith("#")) { // a timestamp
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
            return; // the server has no other client
        }
        // A delivery cannot be in the future. Redis's clock had reached its time, too.
        if (command.deliveryMillis() > clock.get()) {
            writes.flush();
            clock.set(command.deliveryMillis());
        }
        byte[] argument = command.word(Math.min(1, command.wordCount() - 1));
        writes.add(
                Text.bytes(command.name() + " " + Text.excerpt(argument)),
                command.request(argument));
        commands++;
        target.progress.advance(0);
    }
}
