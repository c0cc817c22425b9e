package dev.logkv.server.control;

import dev.logkv.server.command.Call;
import dev.logkv.server.command.CommandTable;
import dev.logkv.server.command.Flag;
import dev.logkv.server.command.Group;
import dev.logkv.server.command.Receiver;
import dev.logkv.server.connection.Client;
import dev.logkv.server.lane.Execution;
import dev.logkv.server.resp.CommandException;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@code SHUTDOWN} by asking the host program to close the server. The stop is always
 * orderly, and only the options {@code SAVE} and {@code NOSAVE} have an effect.
 */
public final class ShutdownCommand {
    private static final System.Logger LOG = System.getLogger(ShutdownCommand.class.getName());
    private static final Set<String> OPTIONS = Set.of("NOSAVE", "SAVE", "NOW", "FORCE");

    private @Nullable Runnable stop;
    private boolean isRequested;
    private volatile boolean isSaveOrdered;
    private volatile BooleanSupplier wantsSave = () -> false;

    public static void declare(CommandTable table, Receiver<ShutdownCommand> self) {
        table.group(Group.SERVER)
                .node("shutdown", -1, "[NOSAVE | SAVE] [NOW] [FORCE] [ABORT]")
                .noKeys()
                .admin(Flag.NETWORK_ONLY, Flag.WHILE_BUSY)
                .runs(self, ShutdownCommand::run);
    }

    /** Enables the command, before the server starts. The action must not block. */
    public void enable(Runnable action) {
        stop = action;
    }

    /** Sets whether a stop saves if no option says so. */
    public void saveIf(BooleanSupplier condition) {
        wantsSave = condition;
    }

    /** Returns whether the server should save once it has stopped. */
    public boolean wantsSave() {
        return wantsSave.getAsBoolean();
    }

    /** Returns whether a client has asked for that save with {@code SHUTDOWN SAVE}. */
    public boolean isSaveOrdered() {
        return isSaveOrdered;
    }

    private void run(Call call) {
        Set<String> options =
                IntStream.range(1, call.count())
                        .mapToObj(call::keyword)
                        .collect(Collectors.toSet());
        if (options.equals(Set.of("ABORT"))) {
            throw new CommandException(
                    isRequested
                            ? "ERR the shutdown cannot be aborted"
                            : "ERR No shutdown in progress.");
        }
        if (!OPTIONS.containsAll(options) || options.containsAll(Set.of("SAVE", "NOSAVE"))) {
            throw CommandException.syntax();
        }
        if (stop == null) {
            throw new CommandException(
                    "ERR SHUTDOWN is disabled in an embedded server; enable it with ServerOptions.Builder.shutdownCommand(true)");
        }
        Execution execution = Execution.of(call);
        execution.afterCommit(stop);
        isRequested = true;
        isSaveOrdered = options.contains("SAVE");
        if (options.contains("SAVE") || options.contains("NOSAVE")) {
            wantsSave = () -> options.contains("SAVE");
        }
        Client client = execution.client();
        LOG.log(
                System.Logger.Level.INFO,
                "SHUTDOWN by user "
                        + client.session().userName()
                        + " from "
                        + client.transport().remoteAddress());
        // There is no reply: clients take the end of the connection as success.
        execution.replyLater(CompletableFuture<Boolean>::new, (_, _) -> {});
    }
}
