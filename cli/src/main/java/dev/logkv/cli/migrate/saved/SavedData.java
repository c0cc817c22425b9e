package dev.logkv.cli.migrate.saved;

import dev.logkv.LogKV;
import dev.logkv.Options;
import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.console.ProgressBar;
import dev.logkv.cli.console.Streams;
import dev.logkv.cli.migrate.connect.ElementLimit;
import dev.logkv.cli.migrate.report.ProgressReporter;
import dev.logkv.cli.migrate.report.Report;
import dev.logkv.cli.migrate.report.Subject;
import dev.logkv.server.ServerOptions;
import dev.logkv.server.load.KeyLoader;
import dev.logkv.server.rdb.RdbDocument;
import dev.logkv.server.rdb.RdbException;
import dev.logkv.server.rdb.RdbFile;
import dev.logkv.server.rdb.RdbIndex;
import dev.logkv.server.rdb.RdbServer;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.Text;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;

/**
 * Loads a snapshot of Redis, or the parts of its append-only file, into a new store. The first file
 * may begin with a snapshot, whose keys are read once and written straight to the store. Only
 * functions, indexes and the commands that follow need a server, which {@link SavedCommands} runs.
 */
public final class SavedData {
    /** The end of the error for a document or JSON command that the server cannot take. */
    static final String JSON_ADVICE = "; omit --no-json-type to load JSON documents";

    private static final Pattern SNAPSHOT = Pattern.compile("(?s)(REDIS|VALKEY).*");
    private static final int MAGIC_BYTES = 6;

    private final Streams streams;
    private final boolean hasJson;
    private final List<byte[]> libraries = new ArrayList<>();
    private final List<RdbIndex> indexes = new ArrayList<>();
    private long libraryBytes;
    private long keyCount;

    /** A time just before the snapshot was taken, in epoch milliseconds. */
    private long savedMillis = 1;

    private RdbServer server = RdbServer.UNKNOWN;

    /** What has been loaded, in words, and the server that wrote it. */
    public record Loaded(String summary, RdbServer server) {}

    private SavedData(Streams streams, boolean hasJson) {
        this.hasJson = hasJson;
        this.streams = streams;
    }

    /**
     * Loads all files, or throws.
     *
     * @param template the options for the store and for the temporary server that replays commands
     * @param hasJson whether JSON documents may be loaded
     */
    public static Loaded load(
            List<Path> files,
            Path directory,
            ServerOptions.Builder template,
            boolean hasJson,
            Streams streams)
            throws IOException {
        var data = new SavedData(streams, hasJson);
        template.jsonType(hasJson);
        // Skip checksum verification on reads, since this process has just written all the data.
        Options options =
                template.build().storeOptions().stallTimeout(SavedCommands.TIMEOUT).build();

        try (LogKV store = LogKV.open(directory, options)) {
            long snapshotBytes = data.loadSnapshot(files.getFirst(), store);
            var parts = new ArrayList<SavedCommands.Part>();
            boolean needsServer = !data.libraries.isEmpty() || !data.indexes.isEmpty();
            for (Path file : files) {
                long offset = parts.isEmpty() ? snapshotBytes : 0;
                parts.add(new SavedCommands.Part(file, offset));
                needsServer |= offset < Files.size(file);
            }
            long commands =
                    needsServer
                            ? SavedCommands.run(
                                    store,
                                    template,
                                    new SavedCommands.Origin(
                                            data.savedMillis, data.server.isRedis8()),
                                    data.libraries,
                                    data.indexes,
                                    parts,
                                    streams)
                            : 0;
            store.sync();
            return new Loaded(
                    "%s of a snapshot and %s"
                            .formatted(
                                    Report.count(data.keyCount, "key", "keys"),
                                    Report.count(commands, "command", "commands")),
                    data.server);
        }
    }

    /** Loads the snapshot with which a file begins. Returns its length, or 0 if there is none. */
    private long loadSnapshot(Path file, LogKV store) throws IOException {
        try (FileChannel channel = FileChannel.open(file);
                Arena arena = Arena.ofConfined();
                var progress = new ProgressReporter(streams, false, SavedCommands.TIMEOUT)) {
            MemorySegment content =
                    channel.map(FileChannel.MapMode.READ_ONLY, 0, channel.size(), arena);
            byte[] magic =
                    content.asSlice(0, Math.min(MAGIC_BYTES, channel.size()))
                            .toArray(ValueLayout.JAVA_BYTE);
            boolean isLog = !file.toString().endsWith(".rdb");
            if (isLog && !SNAPSHOT.matcher(Text.of(magic)).matches()) {
                return 0;
            }
            var snapshot = new RdbFile(content, this::beforeAllocating);
            var keys = new KeyLoader(store);
            progress.measure(snapshot::position);
            progress.begin("loading", ProgressBar.UNKNOWN);
            for (RdbFile.Part part = snapshot.next(); part != null; part = snapshot.next()) {
                load(part, keys, progress);
            }
            if (!(isLog ? snapshot.readChecksum() : snapshot.checkEnd())) {
                progress.warn(file + " has no checksum, so corruption in it may go unnoticed");
            }
            keyCount = keys.finish();
            return snapshot.position();
        } catch (RdbException e) {
            throw CommandFailure.badInput("cannot read " + file + ": " + e.getMessage());
        }
    }

    /**
     * Checks for an interrupt, and enforces the size limit. The RDB parser calls this before each
     * element, so a shutdown need not wait for the end of a large value.
     */
    private void beforeAllocating(long bytes) {
        streams.checkInterrupted();
        ElementLimit.check(bytes);
    }

    private void load(RdbFile.Part part, KeyLoader keys, ProgressReporter progress) {
        switch (part) {
            case RdbFile.Key key -> {
                add(key, keys);
                progress.advance(1);
            }
            case RdbFile.Library(byte[] code) -> {
                libraryBytes += code.length + 32L;
                ElementLimit.check(libraryBytes);
                libraries.add(code);
            }
            case RdbFile.Indexes(List<RdbIndex> all, RdbFile.Obstacle obstacle) -> {
                if (obstacle != null) {
                    throw CommandFailure.badInput(
                            "cannot load the search index "
                                    + Subject.quote(Text.bytes(obstacle.index()))
                                    + ": "
                                    + obstacle.reason()
                                    + SavedCommands.INDEX_ADVICE);
                }
                indexes.addAll(all);
            }
            case RdbFile.ModuleState module when module.hasStrings() ->
                    throw CommandFailure.badInput(
                            "cannot load what the module "
                                    + module.type()
                                    + " stores outside keys; copy from the running server with 'logkv migrate' instead");
            case RdbFile.ModuleState module ->
                    progress.warn(
                            "the counters of the module " + module.type() + " are not loaded");
            case RdbFile.Property(String name, String value) -> {
                if (name.equals("ctime") && value.matches("\\d{1,12}")) {
                    savedMillis = (Long.parseLong(value) - 1) * 1000;
                }
                server =
                        Objects.requireNonNullElse(
                                RdbServer.of(new RdbFile.Property(name, value)), server);
            }
        }
    }

    private void add(RdbFile.Key key, KeyLoader keys) {
        if (key.value() instanceof RdbDocument && !hasJson) {
            throw CommandFailure.badInput(
                    "cannot load %s, which has the type %s%s"
                            .formatted(
                                    Subject.key(key.database(), key.name()),
                                    RdbDocument.TYPE,
                                    JSON_ADVICE));
        }
        try {
            keys.add(key);
        } catch (CommandException | RdbException e) {
            String cause =
                    e instanceof RdbException rdb && rdb.isUnsupported()
                            ? "; " + RdbException.NEWER_FEATURE
                            : ". If that is unexpected, check the file for corruption with redis-check-rdb";
            throw CommandFailure.badInput(
                    "cannot load "
                            + Subject.key(key.database(), key.name())
                            + ": "
                            + e.getMessage()
                            + cause);
        }
    }
}
