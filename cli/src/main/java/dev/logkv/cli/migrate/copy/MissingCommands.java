package dev.logkv.cli.migrate.copy;

import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.migrate.connect.Deployment;
import dev.logkv.cli.migrate.connect.Inventory;
import dev.logkv.cli.migrate.connect.Reply;
import dev.logkv.cli.migrate.connect.Request;
import dev.logkv.cli.migrate.connect.Topology;
import dev.logkv.cli.migrate.report.Outage;
import dev.logkv.cli.migrate.report.ProgressReporter;
import dev.logkv.cli.migrate.report.Refusal;
import dev.logkv.cli.migrate.report.Report;
import dev.logkv.cli.migrate.report.Report.Missing;
import dev.logkv.cli.migrate.report.Subject;
import dev.logkv.server.client.Endpoint;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Names the commands that the source has served and the target lacks. The source's statistics have
 * the names that clients and scripts sent, including reads, while {@code RefusedCommands} sees only
 * the replicated forms of writes.
 *
 * <p>A missing command is a problem unless the user accepts it, or it serves monitoring. A failed
 * check is only a warning.
 */
public final class MissingCommands {

    /** Matches the commands that do not show a need of the application, by who sends them. */
    private static final Pattern IGNORED =
            Pattern.compile(
                    // replication and Sentinel
                    "p?sync|replconf|replicaof|slaveof|failover|xidmprecord"
                            // the nodes of a cluster and their modules
                            + "|restore-asking|trimslots|(_ft|search|timeseries)\\..*"
                            // administration
                            + "|(cluster|kv\\.compact)(\\|.*)?|.*\\|help"
                            // client libraries, which ignore a refusal
                            + "|client\\|setinfo"
                            // this command, also in earlier runs
                            + "|dump|h?pexpiretime|function\\|list|ft\\.(_list|aliaslist|config|syndump)(\\|get)?|kv\\.(buckets|get|scan)");

    /** Matches the commands of monitoring, which are named, but are no problem. */
    private static final Pattern MONITORING =
            Pattern.compile(
                    "(backup|commandlog|debug|hotkeys|latency|module|slowlog)(\\|.*)?"
                            + "|object\\|(freq|idletime)|pfdebug|pfselftest");

    /** Matches the commands that LogKV lists, but refuses with {@code --no-scripts}. */
    private static final Pattern NEEDS_SCRIPTS =
            Pattern.compile(
                    "(eval|evalsha|fcall)(_ro)?|script\\|(exists|load)|function\\|(load|restore)");

    private final Deployment source;
    private final Deployment target;
    private final ProgressReporter progress;
    private final Report report;

    /** The commands that were looked up in the target. */
    private final Set<String> checked = new HashSet<>();

    /** Why the target cannot run a command, by the command's name in the statistics. */
    private final Map<String, String> reasons = new HashMap<>();

    /** The replicas that failed once. They are skipped, because each attempt may take a timeout. */
    private final Set<Endpoint> unreadable = new HashSet<>();

    private final Set<String> failures = new HashSet<>();

    public MissingCommands(Deployment source, Migration migration) {
        this.source = source;
        target = migration.target;
        progress = migration.progress;
        report = migration.report;
    }

    /** Reports the missing commands, with their current counts. */
    public void check() {
        try {
            Map<String, Long> calls = progress.retry(this::countCalls);
            List<String> names =
                    calls.keySet().stream().filter(name -> !checked.contains(name)).toList();
            if (!names.isEmpty()) {
                reasons.putAll(progress.retry(() -> findMissing(names)));
                checked.addAll(names);
            }
            calls.forEach(this::report);
        } catch (Refusal | CommandFailure e) {
            noteFailure(e.getMessage());
        }
        report.areCommandsChecked = failures.isEmpty();
    }

    /** Sums the calls of each command over all nodes, because a cluster's replicas serve reads. */
    private Map<String, Long> countCalls() {
        Map<String, Long> sums = new TreeMap<>();
        Topology topology = source.topology();
        List<Endpoint> masters = topology.masters();
        masters.forEach(master -> addCalls(master, sums));
        for (Endpoint node : topology.members().keySet()) {
            try {
                if (!masters.contains(node) && !unreadable.contains(node)) {
                    addCalls(node, sums);
                }
            } catch (Outage | Refusal | CommandFailure e) {
                unreadable.add(node);
                noteFailure(e.getMessage());
            }
        }
        if (topology.isCluster()) {
            sums.remove("migrate"); // resharding sends it
        }
        return sums;
    }

    private void addCalls(Endpoint node, Map<String, Long> sums) {
        Map<String, Long> calls = new Inventory(source).calls(node);
        // An idle replica may have run no command yet, but a master has answered this migration.
        if (calls.isEmpty() && source.topology().masters().contains(node)) {
            throw new Refusal("the source has no INFO commandstats");
        }
        calls.forEach((written, count) -> {
            String name = written.toLowerCase(Locale.ROOT);
            if (count > 0 && !IGNORED.matcher(name).matches()) {
                sums.merge(name, count, Long::sum);
            }
        });
    }

    /** Looks commands up in the target, and returns the reason for each that it cannot run. */
    private Map<String, String> findMissing(List<String> names) {
        // Redis 6 lists no subcommands, so only their parents can be looked up there.
        boolean listsSubcommands = !describe(List.of("command|info")).getFirst().isNull();
        List<Reply> rows =
                describe(
                        listsSubcommands
                                ? names
                                : names.stream().map(name -> name.split("\\|", 2)[0]).toList());
        Refusal ofScripts =
                names.stream().anyMatch(NEEDS_SCRIPTS.asMatchPredicate())
                        ? new Inventory(target).scriptRefusal()
                        : null;
        Map<String, String> missing = new HashMap<>();
        for (int i = 0; i < names.size(); i++) {
            String name = names.get(i);
            if (rows.get(i).isNull()) {
                missing.put(name, "the target has no such command");
            } else if (ofScripts != null && NEEDS_SCRIPTS.matcher(name).matches()) {
                missing.put(name, ofScripts.reason());
            }
        }
        return missing;
    }

    private List<Reply> describe(List<String> names) {
        List<Reply> rows =
                target.call(Request.keyless("COMMAND", "INFO").add(names.toArray())).list();
        if (rows.size() != names.size()) {
            throw new Refusal("the target's reply to COMMAND INFO has an unexpected form");
        }
        return rows;
    }

    private void report(String name, long count) {
        String reason = reasons.get(name);
        if (reason != null) {
            String words = name.toUpperCase(Locale.ROOT).replace('|', ' ');
            report.add(
                    new Missing(
                            Subject.show(words.getBytes(StandardCharsets.UTF_8)), count, reason),
                    !MONITORING.matcher(name).matches());
        }
    }

    private void noteFailure(@Nullable String reason) {
        if (failures.add(String.valueOf(reason))) {
            progress.warn("commands that the target lacks may go unnoticed: " + reason);
        }
    }
}
