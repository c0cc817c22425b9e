package dev.logkv.cli.migrate.follow;

import dev.logkv.cli.cluster.Pace;
import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.migrate.connect.Deployment;
import dev.logkv.cli.migrate.connect.ElementLimit;
import dev.logkv.cli.migrate.connect.Reply;
import dev.logkv.cli.migrate.connect.Request;
import dev.logkv.cli.migrate.connect.RespInput;
import dev.logkv.cli.migrate.connect.Spool;
import dev.logkv.cli.migrate.connect.Writes;
import dev.logkv.cli.migrate.report.Outage;
import dev.logkv.cli.migrate.report.Refusal;
import dev.logkv.cli.migrate.report.Report.Kind;
import dev.logkv.cli.migrate.report.Subject;
import dev.logkv.cli.migrate.write.Destination;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Applies the replication stream to the target, and records the keys that it changes. A command on
 * keys is sent at most once. If it fails, or its outcome is unknown, the {@link Reconciler} finds
 * the difference.
 */
final class Replayer {
    private static final Set<String> EXPIRY_COMMANDS = Set.of("DEL", "UNLINK", "HDEL");

    private static final Pattern INDEX_COMMAND =
            Pattern.compile("_?FT\\._?(CREATE|ALTER|DROP|ALIAS)");

    /** A queued request, with the command name to report if the target refuses it. */
    private record Queued(String name, Request request) {}

    private final ReplicaLink link;
    private final Destination target;
    private final ChangedKeys changed;
    private final TargetWatch watch;
    private final RefusedCommands refused;
    private final JsonEffects jsonEffects;
    private final boolean isTargetCluster;
    private final CommandKeys commandKeys;
    private final RespInput input;
    private final long startOffset;
    private final List<Queued> pipeline = new ArrayList<>();
    private final Set<String> reported = new HashSet<>();
    private long pipelineBytes;

    /** The offset after the last command of the pipeline. */
    private long queuedOffset;

    /**
     * Tracks the hash slots of the current transaction. Null outside a transaction, if the target
     * is not a cluster, or once the transaction is known to span slots.
     */
    private @Nullable TransactionSlots transaction;

    private int database;
    private long changeCount;
    private long deletionCount;
    private boolean hasChangedDefinitions;
    private long currentNanos;

    /**
     * Creates a replayer that starts at the snapshot's replication offset.
     *
     * @param snapshotNanos the time at which the snapshot was requested
     */
    Replayer(
            ReplicaLink link,
            Deployment source,
            Destination target,
            ChangedKeys changed,
            TargetWatch watch,
            RefusedCommands refused,
            long snapshotNanos) {
        this.watch = watch;
        this.link = link;
        this.target = target;
        this.changed = changed;
        this.refused = refused;
        jsonEffects = new JsonEffects(refused);
        isTargetCluster = target.progress.retry(target.deployment::topology).isCluster();
        commandKeys = new CommandKeys(source, target.progress);
        input = new RespInput(link::read);
        startOffset = link.appliedOffset();
        currentNanos = snapshotNanos;
        queuedOffset = startOffset;
    }

    /** Applies the stream exactly up to an offset that the source has just reported. */
    void advanceTo(long offset) {
        long reportedNanos = Pace.REAL.nanos();
        try {
            while (offset() < offset) {
                apply(Replicated.read(input, ElementLimit.BYTES_MAX));
            }
        } catch (IOException e) {
            throw Spool.failure(e);
        }
        if (offset() != offset) {
            throw CommandFailure.unusable(
                    "the source's replication offset does not match its replication stream");
        }
        flush();
        currentNanos = reportedNanos;
    }

    /** Returns an upper bound for the age of the oldest write that has not been applied. */
    long lagNanos() {
        return Pace.REAL.nanos() - currentNanos;
    }

    /**
     * Returns the number of replicated write commands so far.
     *
     * @param withDeletions whether to include deletions, which may be caused by expiry
     */
    long changeCount(boolean withDeletions) {
        return changeCount - (withDeletions ? 0 : deletionCount);
    }

    /** Returns whether a function library or a search index has changed since the last call. */
    boolean takeDefinitionChange() {
        boolean hasChanged = hasChangedDefinitions;
        hasChangedDefinitions = false;
        return hasChanged;
    }

    private long offset() {
        return startOffset + input.position();
    }

    /**
     * Applies one replicated command. {@code MULTI} and {@code EXEC} are not forwarded, because a
     * transaction may span the target's shards.
     */
    private void apply(Replicated command) {
        switch (command.name()) {
            case "PING", "REPLCONF", "PUBLISH", "SPUBLISH", "SCRIPT" -> {}
            case "MULTI" -> transaction = isTargetCluster ? new TransactionSlots() : null;
            case "EXEC" -> transaction = null;
            case "SELECT" -> {
                flush();
                database = command.database(1);
            }
            default -> {
                if (concernsSelection(command)) {
                    changeCount++;
                    deletionCount += EXPIRY_COMMANDS.contains(command.name()) ? 1 : 0;
                    change(command);
                }
            }
        }
    }

    private boolean concernsSelection(Replicated command) {
        IntPredicate isSelected = target.databases::includes;
        return switch (command.name()) {
            case "FUNCTION", "FLUSHALL", "EVAL", "EVALSHA" -> true;
            case "SWAPDB" ->
                    isSelected.test(command.database(1)) || isSelected.test(command.database(2));
            default ->
                    isSelected.test(database) || isSelected.test(command.writtenDatabase(database));
        };
    }

    private void change(Replicated command) {
        switch (command.name()) {
            case "FUNCTION" -> hasChangedDefinitions = true;
            case String name when INDEX_COMMAND.matcher(name).lookingAt() ->
                    hasChangedDefinitions = true;
            case "FLUSHALL" -> {
                hasChangedDefinitions = true;
                flush();
                watch.flush(() -> target.databases.empty(target.deployment));
            }
            case "FLUSHDB" -> {
                hasChangedDefinitions = true;
                flush();
                if (target.select(database)) {
                    watch.flush(() -> target.deployment.flush("FLUSHDB"));
                }
            }
            case "SWAPDB" -> throw new Resync("the source has run SWAPDB");
            case "EVAL", "EVALSHA" ->
                    throw CommandFailure.unusable(
                            "the source replicates scripts instead of their effects; set lua-replicate-commands to yes");
            default -> changeKeys(command, commandKeys.of(command));
        }
    }

    private void changeKeys(Replicated command, List<byte[]> keys) {
        if (keys.isEmpty()) {
            if (reported.add(command.name())) {
                target.report.add(
                        Kind.NOT_COPIED,
                        Subject.SOURCE,
                        "the effect of " + command.name() + ", which names no key");
            }
            return;
        }
        if (command.namesDatabase()) {
            keys.forEach(key -> record(new KeyName(database, key), false));
            record(new KeyName(command.writtenDatabase(database), keys.getLast()), false);
            if (!target.databases.isAll()) {
                // Do not forward the command: in the target, its database number may belong to
                // another application. The Reconciler copies the keys instead.
                return;
            }
        }
        boolean fits = command.requestBytes() <= target.requestBytesMax;
        boolean isSent = fits && command.isComplete();
        boolean keepsTrust = isSent && keys.size() == 1 && !command.expiresFields();
        keys.forEach(key -> record(new KeyName(database, key), keepsTrust));
        if (isSent) {
            keys.forEach(key -> jsonEffects.add(new KeyName(database, key), command));
            enqueue(command.name(), command.request(keys.getFirst()));
        } else {
            jsonEffects.forgetAll();
        }
        if (!fits) {
            refused.add(
                    command.name(),
                    Writes.tooLarge(command.requestBytes(), target.requestBytesMax));
        }
        Request probe =
                transaction == null
                        ? null
                        : transaction.add(keys, EXPIRY_COMMANDS.contains(command.name()));
        if (probe != null) {
            enqueue(RefusedCommands.TRANSACTION, probe);
            transaction = null;
        }
    }

    private void enqueue(String name, Request request) {
        if (pipelineBytes + request.bytes() > Deployment.DUPLEX_BYTES) {
            send();
        }
        pipeline.add(new Queued(name, request));
        pipelineBytes += request.bytes();
        queuedOffset = offset();
    }

    private void record(KeyName key, boolean keepsTrust) {
        if (target.databases.includes(key.database())) {
            changed.add(key);
        }
        if (!keepsTrust) {
            changed.distrust(key);
        }
    }

    private void flush() {
        queuedOffset = offset();
        send();
    }

    private void send() {
        if (!pipeline.isEmpty() && target.select(database)) {
            List<Request> requests = pipeline.stream().map(Queued::request).toList();
            try {
                List<Reply> replies = target.deployment.run(requests, null);
                for (int i = 0; i < replies.size(); i++) {
                    Refusal refusal = replies.get(i).refusal();
                    if (refusal != null) {
                        distrust(requests.get(i));
                        refused.add(pipeline.get(i).name(), refusal);
                    }
                }
            } catch (Outage | Refusal e) {
                target.progress.say(
                        e.getMessage()
                                + "; the keys of the last commands will be compared with the source");
                requests.forEach(this::distrust);
                jsonEffects.forgetAll();
                // Waits for the target, so that the following commands are not lost too.
                target.progress.retry(() ->
                        target.deployment.run(
                                requests.stream()
                                        .map(lost -> Request.of("EXISTS", lost.route))
                                        .toList(),
                                null));
            }
        }
        pipeline.clear();
        pipelineBytes = 0;
        link.setAppliedOffset(queuedOffset);
    }

    private void distrust(Request request) {
        changed.distrust(new KeyName(database, request.route));
    }

    JsonEffects jsonEffects() {
        return jsonEffects;
    }
}
