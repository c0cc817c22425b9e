package dev.logkv.server.routing;

import dev.logkv.server.command.Command;
import dev.logkv.server.command.CommandTable;
import dev.logkv.server.command.Flag;
import dev.logkv.server.command.Route;
import dev.logkv.server.connection.Client;
import dev.logkv.server.connection.ClientSession;
import dev.logkv.server.connection.Gather;
import dev.logkv.server.connection.Intake;
import dev.logkv.server.connection.Owner;
import dev.logkv.server.connection.Parsed;
import dev.logkv.server.connection.Pending;
import dev.logkv.server.connection.Request;
import dev.logkv.server.connection.Request.Answer;
import dev.logkv.server.connection.Request.Refusal;
import dev.logkv.server.connection.Request.Run;
import dev.logkv.server.connection.Transaction;
import dev.logkv.server.keyspace.Key;
import dev.logkv.server.measure.Statistics;
import dev.logkv.server.measure.Statistics.CommandCounter;
import dev.logkv.server.measure.Statistics.Counter;
import dev.logkv.server.node.Acl;
import dev.logkv.server.node.Failures;
import dev.logkv.server.node.Pause;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.ProtocolException;
import dev.logkv.server.resp.ReplyBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Prepares each request for a {@linkplain dev.logkv.server.lane.Lane lane}. Admission parses the
 * request, looks up its command, checks arity and permissions, and holds it during a pause. It then
 * queues the request in the open transaction, or routes it to a lane. It touches no stored data.
 */
public final class Admission implements Intake {
    private static final Request QUEUED = new Answer(reply -> reply.status("QUEUED"));

    /** The error while the server is loading. Some clients match Redis's exact text. */
    private static final String LOADING = "LOADING Redis is loading the dataset in memory";

    private final CommandTable commands;
    private final Acl acl;
    private final Pause pause;
    private final Statistics statistics;
    private final Failures failures;
    private final Lanes lanes;
    private final @Nullable Router router;
    private final BusyRefusals refusals = new BusyRefusals();
    private final boolean hasScripts;
    private final long transactionBytesMax;

    public Admission(
            CommandTable commands,
            Acl acl,
            Pause pause,
            Statistics statistics,
            Failures failures,
            Lanes lanes,
            boolean hasScripts,
            long transactionBytesMax) {
        this.transactionBytesMax = transactionBytesMax;
        this.commands = commands;
        this.acl = acl;
        this.pause = pause;
        this.statistics = statistics;
        this.failures = failures;
        this.hasScripts = hasScripts;
        this.lanes = lanes;
        router = lanes.router();
    }

    @Override
    public Owner home() {
        return lanes.withoutWaiting();
    }

    @Override
    public @Nullable Pending admit(Client client, @Nullable Owner current) {
        try {
            Pending held = client.input().takePending();
            Pending next =
                    held == null ? admitNext(client, current) : readmit(client, held, current);
            boolean fansOut =
                    router != null
                            && next != null
                            && current == null
                            && router.fanOut(client, next, commands);
            return fansOut ? null : next;
        } catch (ProtocolException e) {
            client.disconnect(e.reply());
        } catch (RuntimeException | Error e) {
            client.disconnect(failures.ofCommand(e).reply());
        }
        return null;
    }

    @Override
    public @Nullable Run admitEarly(Client client, Owner lane, Run first, Parsed request) {
        try {
            byte[][] arguments = request.arguments();
            Command command = request.command(commands);
            CommandTable.checkArity(command, arguments);
            checkAvailable(client, command);
            if (router == null
                    || !command.isShardLocal()
                    || !client.session().permits(command, arguments)
                    || (lane.isFollower()
                            && !(command.has(Flag.READONLY) && client.input().hasOneArrival()))) {
                return null;
            }
            return router.routeLike(first, new Run(command, request, first.user()));
        } catch (CommandException _) {
            return null; // admit() will report the error later
        }
    }

    private @Nullable Pending admitNext(Client client, @Nullable Owner current)
            throws ProtocolException {
        ClientSession session = client.session();
        Parsed request = client.input().parse(session.isAuthenticated());
        if (request == null) {
            if (client.input().hasEnded()) {
                client.disconnect(null);
            }
            return null;
        }
        session.beginRequest();
        Command command;
        try {
            command = request.command(commands);
        } catch (CommandException e) {
            if (session.isAuthenticated()) {
                statistics
                        .unsupported()
                        .add(commands, request.arguments(), client.transport().remoteAddress());
            }
            return refuse(client, null, e.reply(), current);
        }
        session.setLastCommand(command);
        return checkAndRoute(client, command, request, current);
    }

    /** Admits a request that has waited, repeating only the steps whose result may have changed. */
    @SuppressWarnings("ReferenceEquality") // a reload replaces every user
    private @Nullable Pending readmit(Client client, Pending held, @Nullable Owner current) {
        if (!(held.request() instanceof Run run)) {
            return current == null ? new Pending(held.request(), home()) : held;
        }
        String busy = lanes.busyError();
        Gather gather = run.gather();
        if (busy != null && gather != null) {
            refusals.refuseReceived(client, busy);
            // Report the error through the multi-shard request's Gather, whose reply says whether
            // some shards were already changed.
            gather.fail(busy);
            return new Pending(new Request.Gathered(gather), current == null ? home() : current);
        }
        // Repeat the permission check when the client's user has changed. A multi-shard request is
        // checked only once, so that it is not refused halfway.
        boolean isChecked = run.user() != null && run.user() == client.session().user();
        if (((!isChecked || client.input().turn().refusesWrites()) && gather == null)
                || busy != null) {
            return checkAndRoute(client, run.command(), run.parsed(), current);
        }
        // Route again if the client is in no lane: the request has then waited for a commit, during
        // which leaders may have changed.
        Owner lane = held.lane();
        boolean isRouted =
                lane != null
                        && current != null
                        && !pause.isActive()
                        && !(lane.equals(current) && lane.isFollower());
        return isRouted ? held : route(client, run, current);
    }

    private @Nullable Pending checkAndRoute(
            Client client, Command command, Parsed request, @Nullable Owner current) {
        try {
            CommandTable.checkArity(command, request.arguments());
            if (current == null && isDenied(client.session(), command, request)) {
                // Postpone the denial until the client runs, so that its whole pipeline is checked
                // against the same permissions. The null user makes readmit() repeat the check.
                return new Pending(new Run(command, request, null), home());
            }
            acl.authorize(client, command, request.arguments(), Acl.Origin.REQUEST);
            checkAvailable(client, command);
        } catch (CommandException e) {
            String error =
                    command.has(Flag.RUNS_TRANSACTION)
                            ? "EXECABORT Transaction discarded because of: "
                                    + e.reply().replaceFirst("^ERR ", "")
                            : e.reply();
            return refuse(client, command, error, current);
        }
        return route(client, new Run(command, request, client.session().user()), current);
    }

    private static boolean isDenied(ClientSession session, Command command, Parsed request) {
        return session.user() != null && !session.permits(command, request.arguments());
    }

    private void checkAvailable(Client client, Command command) {
        checkBusy(client, command);
        if (client.input().turn().refusesWrites() && command.mayWrite()) {
            throw new CommandException(
                    "OOM the replies of this pipeline took too much memory, so other clients have run since its reads, and its writes are refused. Read less at once, or use MULTI");
        }
        if (command.has(Flag.NETWORK_ONLY) && client.transport().isInProcess()) {
            throw new CommandException("ERR '" + command.name() + "' needs a network connection");
        }
        if (command.has(Flag.NEEDS_SCRIPTS) && !hasScripts) {
            statistics
                    .unsupported()
                    .logDisabledScript(command.name(), client.transport().remoteAddress());
            throw new CommandException(
                    "ERR scripts are disabled; the server was started with --no-scripts, or with scripts(false)");
        }
        ClientSession session = client.session();
        if (session.isSubscribed() && !session.isResp3() && !command.has(Flag.WHILE_SUBSCRIBED)) {
            throw new CommandException(
                    "ERR Can't execute '"
                            + command.name()
                            + "': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this context");
        }
    }

    /** Refuses a request that arrives during a busy script, and the rest of its pipeline. */
    private void checkBusy(Client client, Command command) {
        String busy = lanes.busyError();
        ClientSession session = client.session();
        // Refuse commands such as RESET from a subscribed or tracking client: the reply would
        // overtake messages that are held until the script commits.
        boolean isAllowed =
                command.has(Flag.WHILE_BUSY)
                        && (command.route() != Route.HOME_LANE
                                || (!session.isSubscribed() && session.tracker() == null));
        if (isAllowed) {
            return;
        }
        if (busy != null) {
            refusals.refuseReceived(client, busy);
        }
        String error = busy != null ? busy : refusals.errorFor(client);
        if (error != null) {
            throw new CommandException(error);
        }
    }

    private @Nullable Pending route(Client client, Run request, @Nullable Owner current) {
        if (pause.hold(client, request)) {
            return null;
        }
        Command command = request.command();
        Transaction transaction = client.session().transaction();
        try {
            boolean lacksData = lanes.isLoading() || lanes.busyError() != null;
            if (lacksData && command.has(Flag.WATCHES) && transaction == null) {
                return watch(client, request, current);
            }
            if (lanes.isLoading() && command.needsStore()) {
                throw new CommandException(LOADING);
            }
            if (transaction == null || command.has(Flag.NOT_QUEUED)) {
                if (lanes.busyError() != null) {
                    return new Pending(request, home());
                }
                return router == null
                        ? new Pending(request, lanes.standalone(client, command))
                        : router.route(client, request, lanes.standsIn(current) ? null : current);
            }
            if (router != null) {
                router.checkQueued(client, request);
            }
            transaction.add(command, request.arguments(), transactionBytesMax);
            return new Pending(QUEUED, current == null ? home() : current);
        } catch (CommandException e) {
            return refuse(client, command, e.reply(), current);
        }
    }

    /** Runs {@code WATCH} while no lane can read the keys. */
    private Pending watch(Client client, Run request, @Nullable Owner current) {
        ClientSession session = client.session();
        for (byte[] name : request.command().keys().keysOf(request.arguments())) {
            lanes.watch(session.watched(), new Key(session.database(), name));
        }
        statistics.add(request.command(), CommandCounter.CALLS, 1);
        statistics.add(Counter.TOTAL_COMMANDS_PROCESSED, 1);
        return new Pending(new Answer(ReplyBuffer::ok), current == null ? home() : current);
    }

    private Pending refuse(
            Client client, @Nullable Command command, String error, @Nullable Owner current) {
        ClientSession session = client.session();
        Transaction transaction = session.transaction();
        session.setLastCommand(command);
        if (command != null) {
            statistics.add(command, CommandCounter.REJECTED_CALLS, 1);
        }
        // After a refused WATCH, abort the next transaction only if more input is pipelined, since
        // the client sent that input without seeing the error. Otherwise the connection may return
        // to a pool, whose next user does not expect an abort.
        if (command != null && command.has(Flag.WATCHES) && client.input().queuedBytes() > 0) {
            session.watched().markDirty();
        }
        if (command != null && command.has(Flag.RUNS_TRANSACTION)) {
            session.endTransaction();
        } else if (transaction != null) {
            transaction.fail();
        }
        return new Pending(new Refusal(error), current == null ? home() : current);
    }
}
