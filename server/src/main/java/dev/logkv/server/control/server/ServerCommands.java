package dev.logkv.server.control.server;

import static dev.logkv.server.command.Flag.FAST;
import static dev.logkv.server.command.Flag.IN_SCRIPTS;
import static dev.logkv.server.command.Flag.NAMES_LEADER;
import static dev.logkv.server.command.Flag.NEEDS_STORE;
import static dev.logkv.server.command.Flag.STATELESS;

import dev.logkv.server.command.Call;
import dev.logkv.server.command.Category;
import dev.logkv.server.command.Command;
import dev.logkv.server.command.CommandTable;
import dev.logkv.server.command.Flag;
import dev.logkv.server.command.Group;
import dev.logkv.server.command.NamedDatabases;
import dev.logkv.server.command.Receiver;
import dev.logkv.server.command.Rows;
import dev.logkv.server.connection.Client;
import dev.logkv.server.control.Deployment;
import dev.logkv.server.control.Modules;
import dev.logkv.server.control.Replication;
import dev.logkv.server.control.client.ClientCommands;
import dev.logkv.server.control.client.ConnectionCommands;
import dev.logkv.server.lane.Execution;
import dev.logkv.server.node.Monitors;
import dev.logkv.server.node.SlowLog;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.ReplyBuffer;
import java.util.Arrays;
import java.util.List;

/** Miscellaneous server commands, such as SLOWLOG, MONITOR, TIME, ROLE and WAIT. */
public final class ServerCommands {
    private static final int DEFAULT_SLOW_ENTRIES = 10;

    private final Deployment deployment;
    private final SlowLog slowLog;
    private final Monitors monitors;
    private final ReplicaWaits waits;

    public ServerCommands(
            SlowLog slowLog, Monitors monitors, Deployment deployment, ReplicaWaits waits) {
        this.waits = waits;
        this.deployment = deployment;
        this.slowLog = slowLog;
        this.monitors = monitors;
    }

    public static void declare(CommandTable table, Receiver<ServerCommands> self) {
        Rows group = table.group(Group.SERVER);
        group.node("slowlog|get", -2, "[count]")
                .noKeys()
                .admin()
                .runs(self, ServerCommands::slowEntries);
        group.node("slowlog|len", 2, "").noKeys().admin().runs(self, ServerCommands::slowLength);
        group.node("slowlog|reset", 2, "")
                .noKeys()
                .admin()
                .runs(self, ServerCommands::resetSlowLog);
        group.connection("monitor", 1, "")
                .noKeys()
                .admin(Flag.NETWORK_ONLY)
                .inDatabases(NamedDatabases.ALL)
                .runs(self, ServerCommands::monitor);
        group.node("module|list", 2, "")
                .noKeys()
                .admin()
                .runs(call -> new Modules(table).list(call.reply()));
        group.node("lolwut", -1, "[VERSION version]")
                .noKeys()
                .ordinary(FAST, IN_SCRIPTS)
                .about(Category.READ)
                .runs(ServerCommands::version);
        group.node("time", 1, "")
                .noKeys()
                .ordinary(FAST, IN_SCRIPTS, STATELESS)
                .runs(ServerCommands::time);
        group.node("role", 1, "")
                .noKeys()
                .admin(FAST, NAMES_LEADER, Flag.HANDSHAKE)
                .runs(self, ServerCommands::role);
        group.node("wait", 3, "numreplicas timeout")
                .noKeys()
                .ordinary(IN_SCRIPTS, NEEDS_STORE)
                .about(Category.CONNECTION)
                .runs(self, ServerCommands::waitForReplicas);
    }

    private void slowEntries(Call call) {
        if (call.count() > 3) {
            throw CommandException.subcommandSyntax(call.request());
        }
        long count =
                call.count() == 2
                        ? DEFAULT_SLOW_ENTRIES
                        : call.integer(
                                2,
                                -1,
                                Long.MAX_VALUE,
                                "ERR count should be greater than or equal to -1");
        List<SlowLog.Entry> entries =
                slowLog.entries().stream().limit(count < 0 ? Long.MAX_VALUE : count).toList();
        ReplyBuffer reply = call.reply();
        reply.array(entries.size());
        for (SlowLog.Entry entry : entries) {
            reply.array(6);
            reply.integer(entry.id());
            reply.integer(entry.epochSeconds());
            reply.integer(entry.micros());
            reply.bulks(Arrays.asList(entry.arguments()));
            reply.bulk(entry.address());
            reply.bulk(entry.clientName());
        }
    }

    private void slowLength(Call call) {
        call.reply().integer(slowLog.entries().size());
    }

    private void resetSlowLog(Call call) {
        slowLog.clear();
        call.reply().ok();
    }

    /** Handles {@code MONITOR}. Monitoring starts after the commit, so that OK is sent first. */
    private void monitor(Call call) {
        Client client = Client.of(call);
        Command command = call.command();
        byte[][] request = call.request();
        Execution.of(call)
                .afterCommit(() ->
                        monitors.add(client, user -> user.check(command, request, 0) == null));
        client.session().setMonitoring(true);
        call.reply().ok();
    }

    private static void version(Call call) {
        call.reply()
                .verbatim(
                        "LogKV "
                                + InfoCommand.version()
                                + ", with the replies of Redis ver. "
                                + ConnectionCommands.REDIS_VERSION
                                + "\n");
    }

    private void role(Call call) {
        Replication.of(deployment).writeRole(call.reply());
    }

    private static void time(Call call) {
        long micros = Execution.of(call).uniqueMicros();
        call.reply().array(2);
        call.reply().bulk(Long.toString(micros / 1_000_000));
        call.reply().bulk(Long.toString(micros % 1_000_000));
    }

    private void waitForReplicas(Call call) {
        waits.reply(
                call,
                call.integer(1),
                ClientCommands.timeoutMillis(call, 2),
                true,
                (reply, count) -> reply.integer(count));
    }
}
