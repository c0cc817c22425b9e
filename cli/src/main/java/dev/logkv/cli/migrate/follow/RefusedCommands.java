package dev.logkv.cli.migrate.follow;

import dev.logkv.cli.console.Humanize;
import dev.logkv.cli.migrate.connect.Deployment;
import dev.logkv.cli.migrate.connect.Inventory;
import dev.logkv.cli.migrate.report.Refusal;
import dev.logkv.cli.migrate.report.Report.Tally;
import dev.logkv.cli.migrate.write.Destination;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The source's commands that the target refuses. Their keys are copied again, so the data agrees,
 * but the application would get the same errors after the switch. Each refused command is therefore
 * reported as a problem, unless the user has accepted it.
 */
final class RefusedCommands {

    /** The command name reported for transactions and scripts that span several hash slots. */
    static final String TRANSACTION = "MULTI";

    private static final List<String> SCRIPT_COMMANDS =
            List.of("eval", "evalsha", "eval_ro", "evalsha_ro", "fcall", "fcall_ro");

    /**
     * Matches errors caused by a key's content, as after a lost command or an early expiry. They
     * are not counted, because the target does support the command.
     */
    private static final Pattern ABOUT_CONTENT =
            Pattern.compile(
                    "replies: (WRONGTYPE|NOGROUP|BUSYGROUP|BUSYKEY|INVALIDOBJ|ERR (no such key"
                            + "|(hash )?value is not an? |increment |resulting score"
                            + "|Path '|(array )?index out of (range|bounds)|new objects must be"
                            + "|could not perform this operation on a key|the result (is not|or an operand)"
                            + "|The XGROUP subcommand requires|The stream has exhausted"
                            + "|The \\w+ specified in X(ADD|SETID) is (equal or )?smaller))");

    private final Deployment source;
    private final Destination target;
    private final Map<String, Tally> tallies = new TreeMap<>();
    private long scriptCount;

    RefusedCommands(Deployment source, Destination target) {
        this.source = source;
        this.target = target;
        scriptCount = countScripts();
    }

    /** Notes the target's reply to a replayed command. */
    void add(String command, Refusal refusal) {
        if (!ABOUT_CONTENT.matcher(refusal.reason()).find()) {
            add(command, 1, refusal);
        }
    }

    /**
     * Checks that the target accepts scripts, if the source has run any since the last call.
     * Replaying cannot reveal this, because only the effects of scripts are replicated.
     */
    void checkScripts() {
        long before = scriptCount;
        scriptCount = target.progress.retry(this::countScripts);
        if (scriptCount > before) {
            var inventory = new Inventory(target.deployment);
            target.progress
                    .retry(() -> Optional.ofNullable(inventory.scriptRefusal()))
                    .ifPresent(refusal -> add("EVAL", scriptCount - before, refusal));
        }
    }

    List<Tally> tallies() {
        return List.copyOf(tallies.values());
    }

    /** Returns the counts as an addition to a status line. */
    String status() {
        return tallies.isEmpty()
                ? ""
                : tallies.values().stream()
                        .map(tally -> Humanize.count(tally.count()) + " " + tally.command())
                        .collect(Collectors.joining(", ", "; the target has refused ", ""));
    }

    /** Prints how often and why each command was refused. */
    void print() {
        tallies.values().forEach(this::print);
    }

    private void print(Tally tally) {
        target.progress.warn(
                "the target has refused %s %s: %s"
                        .formatted(Humanize.count(tally.count()), tally.command(), tally.reason()));
    }

    private void add(String command, long count, Refusal refusal) {
        Tally old = tallies.get(command);
        if (old != null) {
            tallies.put(
                    command,
                    new Tally(command, old.count() + count, old.reason(), old.isAccepted()));
            return;
        }
        target.checkJson(() -> command.startsWith(LoggedJson.PREFIX));
        // Cut off the arguments that an "unknown command" error quotes: they are application data.
        String reason = refusal.reason().split(", with args beginning", 2)[0];
        tallies.put(command, new Tally(command, count, reason, target.report.isAccepted(command)));
        target.report.addRefused(
                command, command.equals(TRANSACTION) ? " (a transaction or script)" : "", reason);
    }

    private long countScripts() {
        return new Inventory(source).callCount(source.topology().owner(0), SCRIPT_COMMANDS);
    }

    boolean isAccepted(String command) {
        return target.report.isAccepted(command);
    }
}
