package dev.logkv.cli.migrate.write;

import dev.logkv.cli.migrate.connect.Clocks;
import dev.logkv.cli.migrate.connect.Databases;
import dev.logkv.cli.migrate.connect.Deployment;
import dev.logkv.cli.migrate.connect.Inventory;
import dev.logkv.cli.migrate.connect.Request;
import dev.logkv.cli.migrate.connect.Writes;
import dev.logkv.cli.migrate.read.KeyReader;
import dev.logkv.cli.migrate.read.KeyState;
import dev.logkv.cli.migrate.report.ProgressReporter;
import dev.logkv.cli.migrate.report.Refusal;
import dev.logkv.cli.migrate.report.Report;
import dev.logkv.cli.migrate.report.Report.Kind;
import dev.logkv.cli.migrate.report.Subject;
import dev.logkv.server.rdb.RdbDocument;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;

/** The target of a migration, with its capabilities and the helpers for writing and verifying. */
public final class Destination {
    /** How far the clock that a server uses for expiry may be ahead of its {@code TIME} reply. */
    public static final long SLACK_MILLIS = 100;

    public final Deployment deployment;
    public final Databases databases;
    public final Clocks clocks;
    public final ProgressReporter progress;
    public final Report report;
    public final boolean hasFieldDeadlines;
    final boolean hasHyperLogLog;
    public final boolean hasJson;
    public final KeyReader reader;
    public final long requestBytesMax;

    private final Map<Integer, Boolean> existing = new HashMap<>();

    public Destination(
            Deployment deployment,
            Databases databases,
            Clocks clocks,
            ProgressReporter progress,
            Report report) {
        this.databases = databases;
        this.deployment = deployment;
        this.clocks = clocks;
        this.progress = progress;
        this.report = report;
        var inventory = new Inventory(deployment);
        hasFieldDeadlines = inventory.hasFieldDeadlines();
        hasHyperLogLog = inventory.knows(Request.of("PFCOUNT", new byte[0]));
        hasJson = inventory.hasJson();
        reader = new KeyReader(deployment, hasFieldDeadlines);
        requestBytesMax = inventory.argumentBytesMax();
    }

    /**
     * Selects the target database to which a source database is copied. Reports a problem and
     * returns false if the target has no such database.
     */
    public boolean select(int database) {
        boolean exists =
                existing.computeIfAbsent(database, _ -> progress.retry(() -> has(database)));
        deployment.select(exists ? databases.inTarget(database) : 0);
        return exists;
    }

    public Writes writes(BiConsumer<byte[], Refusal> refused) {
        return new Writes(deployment, requestBytesMax, refused);
    }

    /** Returns a document's text, or throws a {@link Refusal} if the target cannot store it. */
    public byte[] textOf(KeyState.Document document) {
        if (!hasJson) {
            throw new Refusal(
                    "the type "
                            + RdbDocument.TYPE
                            + " is not supported by the target as it was started");
        }
        return document.text().get();
    }

    /** Warns if the source has JSON documents that the target cannot store. */
    public void checkJson(BooleanSupplier hasSourceDocuments) {
        if (!hasJson && hasSourceDocuments.getAsBoolean()) {
            progress.warn(
                    "the source has JSON documents, which the target will not get; to copy them, start the target "
                            + (progress.retry(new Inventory(deployment)::isLogKV)
                                    ? "without --no-json-type"
                                    : "with its JSON module")
                            + ", and migrate again with --replace");
        }
    }

    /** Returns the time of the node that has a key. */
    public long now(byte[] key) {
        return deployment.call(Request.near(key, "TIME")).millis();
    }

    private boolean has(int database) {
        deployment.select(databases.inTarget(database));
        try {
            new Inventory(deployment).keyCount();
            return true;
        } catch (Refusal e) {
            report.add(Kind.NOT_COPIED, Subject.database(database), e.reason());
            return false;
        }
    }
}
