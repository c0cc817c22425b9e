package dev.logkv.cli.migrate.copy;

import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.console.ProgressBar;
import dev.logkv.cli.migrate.connect.Clocks;
import dev.logkv.cli.migrate.connect.Databases;
import dev.logkv.cli.migrate.connect.ElementLimit;
import dev.logkv.cli.migrate.read.KeyState;
import dev.logkv.cli.migrate.report.ProgressReporter;
import dev.logkv.cli.migrate.report.Report;
import dev.logkv.cli.migrate.report.Report.Kind;
import dev.logkv.cli.migrate.report.Subject;
import dev.logkv.cli.migrate.verify.KeyVerifier;
import dev.logkv.cli.migrate.write.Destination;
import dev.logkv.cli.migrate.write.IndexWriter;
import dev.logkv.cli.migrate.write.KeyWriter;
import dev.logkv.cli.migrate.write.Libraries;
import dev.logkv.server.rdb.RdbDocument;
import dev.logkv.server.rdb.RdbElements;
import dev.logkv.server.rdb.RdbException;
import dev.logkv.server.rdb.RdbFile;
import dev.logkv.server.rdb.RdbIndex;
import dev.logkv.server.resp.Text;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * An RDB file that is mapped into memory. It is read three times: to check it before the target is
 * changed, to copy it, and to compare the target with it.
 */
public final class Snapshot {
    private static final int BATCH_KEYS_MAX = 4000;
    private static final long BATCH_BYTES = 512 << 10;

    private final MemorySegment content;
    private final Databases databases;
    private final ProgressReporter progress;
    private final Set<Integer> filledDatabases = new TreeSet<>();
    private final List<byte[]> libraries = new ArrayList<>();
    private final Set<RdbFile.ModuleState> modules = new LinkedHashSet<>();
    private final List<RdbIndex> indexes = new ArrayList<>();
    private RdbFile.@Nullable Obstacle indexObstacle;
    private long keyCount;
    private long libraryBytes;
    private long position;
    private boolean isBaseOfLog;
    private boolean hasDocuments;

    /**
     * Checks the whole file.
     *
     * @param name the file's name in messages
     */
    public Snapshot(
            MemorySegment content, String name, Databases databases, ProgressReporter progress) {
        this.databases = databases;
        this.content = content;
        this.progress = progress;
        try {
            RdbFile file = open("checking", ProgressBar.UNKNOWN);
            for (RdbFile.Part part = file.next(); part != null; part = file.next()) {
                position = file.position();
                note(part);
            }
            if (!file.checkEnd()) {
                progress.warn(name + " has no checksum, so corruption in it may go unnoticed");
            }
        } catch (RdbException e) {
            throw CommandFailure.badInput("cannot read " + name + ": " + e.getMessage());
        }
    }

    /** Returns the number of keys in the selected databases. */
    public long keyCount() {
        return keyCount;
    }

    /** Returns whether the selected databases have JSON documents. */
    public boolean hasDocuments() {
        return hasDocuments;
    }

    /** Returns the databases that have keys, whether they are selected or not. */
    Set<Integer> filledDatabases() {
        return filledDatabases;
    }

    /** Returns the search indexes that can be read, which {@link #copyTo} leaves out. */
    public List<RdbIndex> indexes() {
        return indexes;
    }

    /** Creates the search indexes in a target. */
    void copyIndexesTo(Destination target, boolean replaces) {
        new IndexWriter(target, replaces).copy(indexes);
        if (indexObstacle != null) {
            target.report.add(
                    Kind.NOT_COPIED,
                    Subject.SOURCE,
                    "the search index %s, and any after it: %s"
                            .formatted(
                                    Subject.quote(Text.bytes(indexObstacle.index())),
                                    indexObstacle.reason()));
        }
    }

    /** Copies everything to a target without keys, and verifies it. */
    public void copyTo(Destination target, Libraries targetLibraries) {
        Report report = target.report;
        reportOmissions(report);
        targetLibraries.copy(libraries);
        long now = progress.retry(() -> target.now(new byte[0]));
        report.copiedKeys = 0;
        report.verifiedKeys = 0;
        long expired =
                inBatches(
                        "copying",
                        target,
                        now,
                        (database, keys) ->
                                report.copiedKeys += new KeyWriter(target, database).write(keys));
        if (expired > 0) {
            progress.warn(
                    "skipped "
                            + Report.count(expired, "key that has", "keys that have")
                            + " expired");
        }
        inBatches(
                "verifying",
                target,
                now,
                (database, keys) ->
                        report.verifiedKeys += KeyVerifier.verify(target, database, keys).size());
        target.deployment.select(0);
    }

    private void note(RdbFile.Part part) {
        switch (part) {
            case RdbFile.Key key -> {
                ElementLimit.check(64L * filledDatabases.size());
                filledDatabases.add(key.database());
                if (databases.includes(key.database())) {
                    keyCount++;
                    hasDocuments |= key.value() instanceof RdbDocument;
                }
                progress.advance(1);
            }
            case RdbFile.Library(byte[] code) -> {
                libraryBytes += code.length + 32L;
                ElementLimit.check(libraryBytes);
                libraries.add(code);
            }
            case RdbFile.Indexes(List<RdbIndex> all, RdbFile.Obstacle obstacle) -> {
                ElementLimit.check(1024L * indexes.size());
                indexes.addAll(all);
                indexObstacle = obstacle == null ? indexObstacle : obstacle;
            }
            case RdbFile.ModuleState module -> {
                ElementLimit.check(128L * modules.size());
                modules.add(module);
            }
            case RdbFile.Property(String name, String value) ->
                    isBaseOfLog |= name.equals("aof-base") && value.equals("1");
        }
    }

    /**
     * Reports the data that is not copied. Module state without strings causes only a warning,
     * because even an unused module saves a few counters.
     */
    private void reportOmissions(Report report) {
        for (RdbFile.ModuleState module : modules) {
            if (module.hasStrings()) {
                report.add(
                        Kind.NOT_COPIED,
                        Subject.SOURCE,
                        "what the module " + module.type() + " stores outside keys");
            } else {
                progress.warn("the counters of the module " + module.type() + " are not copied");
            }
        }
        if (isBaseOfLog) {
            report.add(
                    Kind.NOT_COPIED,
                    Subject.SOURCE,
                    "any later writes, because it is only the base of an append-only file");
        }
    }

    /**
     * Visits the unexpired keys in batches, after selecting each batch's database in the target.
     * Returns the number of keys skipped because they expired before {@code now}.
     */
    private long inBatches(
            String phase,
            Destination target,
            long now,
            BiConsumer<Integer, List<KeyState>> visitor) {
        RdbFile file = open(phase, keyCount);
        Predicate<KeyState> isLive =
                key ->
                        key.deadline() == Clocks.NEVER
                                || target.clocks.translate(key.name(), key.deadline()) >= now;
        long expired = 0;
        for (RdbFile.Key key = nextKey(file); key != null; position = file.position()) {
            int database = key.database();
            List<KeyState> batch = new ArrayList<>();
            long nameBytes = 0;
            do {
                batch.add(KeyState.saved(key.name(), key.deadline(), key.value(), progress));
                nameBytes += key.name().length;
                key = nextKey(file);
            } while (key != null
                    && key.database() == database
                    && batch.size() < BATCH_KEYS_MAX
                    && file.position() - position + nameBytes < BATCH_BYTES);
            List<KeyState> live = progress.retry(() -> batch.stream().filter(isLive).toList());
            expired += batch.size() - live.size();
            if (!live.isEmpty() && target.select(database)) {
                visitor.accept(database, live);
            }
            progress.advance(batch.size());
        }
        return expired;
    }

    /**
     * Returns the next key of a selected database, or null at the end. Skips empty collections, as
     * Redis does.
     */
    private RdbFile.@Nullable Key nextKey(RdbFile file) {
        for (RdbFile.Part part = file.next(); part != null; part = file.next()) {
            progress.advance(0);
            if (part instanceof RdbFile.Key key
                    && databases.includes(key.database())
                    && !(key.value() instanceof RdbElements elements && elements.isVoid())) {
                return key;
            }
        }
        return null;
    }

    private RdbFile open(String phase, long keys) {
        position = 0;
        progress.measure(() -> position);
        progress.begin(phase, keys);
        return new RdbFile(content, ElementLimit::check);
    }
}
