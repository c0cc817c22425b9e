package dev.logkv.cli.migrate;

import dev.logkv.cli.migrate.Report.Kind;
import dev.logkv.cli.migrate.ValueType.Page;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;

/** The target, with what writing to it and comparing with it need to know. */
final class Destination {
    /** How far the time at which a server expires keys may be ahead of its {@code TIME}. */
    static final long SLACK_MILLIS = 100;

    final Deployment deployment;
    final Clocks clocks;
    final Progress progress;
    final Report report;
    final boolean hasFieldDeadlines;
    final KeyReader reader;
    final long requestBytesMax;

    private final Map<Integer, Boolean> databases = new HashMap<>();

    Destination(Deployment deployment, Clocks clocks, Progress progress, Report report) {
        this.deployment = deployment;
        this.clocks = clocks;
        this.progress = progress;
        this.report = report;
        hasFieldDeadlines = FieldDeadlines.areSupported(deployment);
        reader = new KeyReader(deployment, hasFieldDeadlines);
        requestBytesMax = new Inventory(deployment).argumentBytesMax();
    }

    /** Selects a database. If the target lacks it, reports that and returns false. */
    boolean select(int database) {
        boolean exists =
                databases.computeIfAbsent(database, _ -> progress.retry(() -> has(database)));
        deployment.select(exists ? database : 0);
        return exists;
    }

    Writes writes(BiConsumer<byte[], Refusal> refused) {
        return new Writes(deployment, requestBytesMax, refused);
    }

    /** Returns the time of the node that has a key. */
    long now(byte[] key) {
        return deployment.call(Request.near(key, "TIME")).millis();
    }

    /** Adds a page to a key of the selected database. */
    void write(int database, byte[] key, ValueType type, Page page, Writes writes) {
        type.write(key, page).forEach(writes::add);
        if (hasFieldDeadlines) {
            FieldDeadlines.write(key, page, clocks, writes);
        } else if (page.hasDeadlines()) {
            report.add(Kind.DEGRADED, Subject.key(database, key), FieldDeadlines.LOSS);
        }
        progress.advance(0);
    }

    /** Reports a key of the selected database, and removes the part of it that was written. */
    void giveUp(int database, byte[] key, Refusal refusal) {
        report.add(Kind.NOT_COPIED, Subject.key(database, key), refusal.reason());
        progress.repeat(
                () -> {
                    Writes writes = writes((_, _) -> {});
                    writes.add(Request.of("DEL", key));
                    writes.flush();
                });
    }

    private boolean has(int database) {
        deployment.select(database);
        try {
            new Inventory(deployment).keyCount();
            return true;
        } catch (Refusal e) {
            report.add(Kind.NOT_COPIED, Subject.database(database), e.reason());
            return false;
        }
    }
}
