package dev.logkv.cli.migrate.verify;

import dev.logkv.cli.cluster.Pace;
import dev.logkv.cli.migrate.connect.Deployment;
import dev.logkv.cli.migrate.connect.Inventory;
import dev.logkv.cli.migrate.connect.Reply;
import dev.logkv.cli.migrate.connect.Request;
import dev.logkv.cli.migrate.report.ProgressReporter;
import dev.logkv.cli.migrate.report.Report;
import dev.logkv.cli.migrate.report.Report.Kind;
import dev.logkv.cli.migrate.report.Subject;
import java.time.Duration;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reports a source that may lack its master's writes: a replica that was not connected to its
 * master throughout the copy, or a master that became a replica. For a cluster, {@link
 * SourceLosses} detects failovers instead.
 */
public final class MasterLink {

    /** The fields of {@code CLIENT LIST} that change when a replica connects again. */
    private static final Pattern IDENTITY = Pattern.compile("\\b(id|laddr|fd)=\\S+");

    private static final String ADVICE =
            "; migrate from the master, or if that is gone for good, first run REPLICAOF NO ONE on the replica";

    /**
     * The source's role.
     *
     * @param connection the fields that identify a replica's connection to its master; empty if
     *     {@code CLIENT LIST} shows no such connection
     */
    private record State(boolean isReplica, List<String> connection) {
        boolean isDetached() {
            return isReplica && connection.isEmpty();
        }
    }

    private final Deployment source;
    private final Inventory inventory;
    private final ProgressReporter progress;
    private final Report report;
    private final State first;

    /** Checks the source before the copy. */
    public MasterLink(Deployment source, ProgressReporter progress, Report report) {
        this.source = source;
        this.progress = progress;
        this.report = report;
        inventory = new Inventory(source);
        first = state();
        if (first.isDetached()) {
            report("it is a replica, and CLIENT LIST shows no link to its master");
        }
    }

    /**
     * Checks that the source's role and master link are unchanged. Called after the verification.
     */
    public void check(Duration timeout) {
        if (first.isDetached()) {
            return;
        }
        boolean isSilent = first.isReplica() && !hearsFromMaster(timeout);
        if (!isUnchanged()) {
            report(
                    first.isReplica()
                            ? "it is a replica that lost its master during the copy"
                            : "it became a replica during the copy");
        } else if (isSilent) {
            report("it is a replica that got nothing from its master within --timeout");
        }
    }

    /**
     * Waits for the replica's offset to advance, and returns whether it did. Only the master's
     * periodic ping proves that its earlier writes have arrived. The link status does not: it stays
     * "up" for a minute after a partition, and forever if the upstream server is itself a
     * disconnected replica.
     */
    private boolean hearsFromMaster(Duration timeout) {
        progress.say("the source is a replica; waiting for its master's next ping");
        List<String> before = offset();
        for (long since = Pace.REAL.nanos(); offset().equals(before); Pace.REAL.pause()) {
            progress.advance(0);
            if (Pace.REAL.hasPassed(timeout, since) || !isUnchanged()) {
                return false;
            }
        }
        return true;
    }

    private List<String> offset() {
        return progress.retry(() -> inventory.values("replication", "slave_repl_offset"));
    }

    private boolean isUnchanged() {
        return progress.retry(this::state).equals(first);
    }

    private State state() {
        if (!inventory.isReplica()) {
            return new State(false, List.of());
        }
        Reply link = source.call(Request.keyless("CLIENT", "LIST", "TYPE", "master"));
        Matcher fields = IDENTITY.matcher(link.refusal() == null ? link.text() : "");
        return new State(true, fields.results().map(MatchResult::group).toList());
    }

    private void report(String reason) {
        report.add(Kind.STALE, Subject.SOURCE, reason + ADVICE);
    }
}
