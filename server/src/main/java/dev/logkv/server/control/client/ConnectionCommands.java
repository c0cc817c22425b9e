package dev.logkv.server.control.client;

import static dev.logkv.server.command.Flag.FAST;
import static dev.logkv.server.command.Flag.HANDSHAKE;
import static dev.logkv.server.command.Flag.IN_SCRIPTS;
import static dev.logkv.server.command.Flag.NEEDS_SESSION;
import static dev.logkv.server.command.Flag.NEEDS_STORE;
import static dev.logkv.server.command.Flag.NETWORK_ONLY;
import static dev.logkv.server.command.Flag.NOT_QUEUED;
import static dev.logkv.server.command.Flag.NO_AUTH;
import static dev.logkv.server.command.Flag.SECRET;
import static dev.logkv.server.command.Flag.SELECTS_DATABASE;
import static dev.logkv.server.command.Flag.WHILE_BUSY;
import static dev.logkv.server.command.Flag.WHILE_SUBSCRIBED;

import dev.logkv.server.acl.User;
import dev.logkv.server.command.Call;
import dev.logkv.server.command.CommandTable;
import dev.logkv.server.command.Group;
import dev.logkv.server.command.NamedDatabases;
import dev.logkv.server.command.Receiver;
import dev.logkv.server.command.Route;
import dev.logkv.server.command.Rows;
import dev.logkv.server.connection.Client;
import dev.logkv.server.connection.Clients;
import dev.logkv.server.control.Deployment;
import dev.logkv.server.control.Modules;
import dev.logkv.server.control.Replication;
import dev.logkv.server.node.Acl;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.Numbers;
import dev.logkv.server.resp.ReplyBuffer;
import dev.logkv.server.resp.Text;
import dev.logkv.server.storage.Bytes;
import java.util.List;

/** The commands that set up, test and end a connection. */
public final class ConnectionCommands {

    /** The release of Redis whose replies the server reproduces. Clients choose features by it. */
    public static final String REDIS_VERSION = "7.2.11";

    private static final byte[] DEFAULT_USER = Text.bytes(User.DEFAULT_NAME);

    private final Clients clients;
    private final Acl acl;
    private final Deployment deployment;
    private final Modules modules;

    public ConnectionCommands(Clients clients, Acl acl, Deployment deployment, Modules modules) {
        this.modules = modules;
        this.clients = clients;
        this.acl = acl;
        this.deployment = deployment;
    }

    public static void declare(CommandTable table, Receiver<ConnectionCommands> self) {
        Rows group = table.group(Group.CONNECTION, HANDSHAKE);
        group.connection("hello", -1, "[protover [AUTH username password] [SETNAME clientname]]")
                .noKeys()
                .ordinary(FAST, NO_AUTH, WHILE_BUSY, SECRET, NETWORK_ONLY)
                .runs(self, ConnectionCommands::hello);
        group.connection("auth", -2, "[username] password")
                .noKeys()
                .ordinary(FAST, NO_AUTH, WHILE_BUSY, SECRET)
                .runs(self, ConnectionCommands::auth);
        group.connection("select", 2, "index")
                .noKeys()
                .ordinary(FAST, IN_SCRIPTS, NEEDS_SESSION, SELECTS_DATABASE)
                .inDatabases(NamedDatabases.at(1))
                .runs(ConnectionCommands::select);
        group.connection("ping", -1, "[message]")
                .noKeys()
                .ordinary(FAST, WHILE_SUBSCRIBED, IN_SCRIPTS, NEEDS_STORE)
                .runs(self, ConnectionCommands::ping);
        group.connection("echo", 2, "message")
                .noKeys()
                .ordinary(FAST, IN_SCRIPTS)
                .runs(call -> call.reply().bulk(call.argument(1)));
        group.connection("reset", 1, "")
                .noKeys()
                .ordinary(FAST, NO_AUTH, WHILE_BUSY, NOT_QUEUED, WHILE_SUBSCRIBED)
                .routed(Route.HOME_LANE)
                .runs(self, ConnectionCommands::reset);
        group.connection("quit", -1, "")
                .noKeys()
                .ordinary(FAST, NO_AUTH, WHILE_BUSY, NOT_QUEUED, WHILE_SUBSCRIBED)
                .runs(ConnectionCommands::quit);
    }

    private void hello(Call call) {
        Client client = Client.of(call);
        long version =
                call.count() == 1
                        ? (client.session().isResp3() ? 3 : 2)
                        : Numbers.parseInteger(
                                call.argument(1),
                                "ERR Protocol version is not an integer or out of range");
        if (version < 2 || version > 3) {
            throw new CommandException("NOPROTO unsupported protocol version");
        }
        byte[] name = null;
        for (int i = 2; i < call.count(); i += 2) {
            if (call.keyword(i).equals("AUTH") && i + 2 < call.count()) {
                acl.authenticate(call, call.argument(i + 1), call.argument(i + 2));
                i++;
            } else if (call.keyword(i).equals("SETNAME") && i + 1 < call.count()) {
                name = call.argument(i + 1);
            } else {
                throw new CommandException(
                        "ERR Syntax error in HELLO option '"
                                + Text.excerpt(call.argument(i))
                                + "'");
            }
        }
        if (!client.session().isAuthenticated()) {
            throw new CommandException(
                    "NOAUTH HELLO must be called with the client already authenticated, otherwise the HELLO AUTH <user> <pass> option can be used to authenticate the client and select the RESP protocol version at the same time");
        }
        if (name != null) {
            client.session().setName(ClientCommands.word(name, "Client names"));
        }
        client.session().setResp3(version == 3);
        ReplyBuffer reply = call.reply();
        reply.setResp3(version == 3);
        reply.map(7);
        List.of("server", "redis", "version", REDIS_VERSION, "proto").forEach(reply::bulk);
        reply.integer(version);
        reply.bulk("id");
        reply.integer(client.id());
        String role = Replication.of(deployment).master() == null ? "master" : "replica";
        List.of("mode", Replication.mode(deployment), "role", role, "modules").forEach(reply::bulk);
        modules.list(reply);
    }

    private void auth(Call call) {
        if (call.count() > 3) {
            throw CommandException.syntax();
        }
        if (call.count() == 2 && acl.users().defaultUser().acceptsAnyPassword()) {
            throw new CommandException(
                    "ERR AUTH <password> called without any password configured for the default user. Are you sure your configuration is correct?");
        }
        acl.authenticate(
                call,
                call.count() == 2 ? DEFAULT_USER : call.argument(1),
                call.argument(call.count() - 1));
        call.reply().ok();
    }

    private static void select(Call call) {
        if (!call.keyspace().allowsAllDatabases() && call.integer(1) != 0) {
            call.requireAllDatabases("SELECT");
        }
        Client.of(call).session().select(call.database(1, Numbers.NOT_AN_INTEGER).index());
        call.reply().ok();
    }

    private void ping(Call call) {
        if (call.count() > 2) {
            throw CommandException.wrongArity("ping");
        }
        byte[] message = call.count() == 2 ? call.argument(1) : null;
        Client client = Client.of(call);
        if (!client.session().isResp3() && client.session().isSubscribed()) {
            call.reply()
                    .bulks(List.of(Text.bytes("pong"), message == null ? Bytes.EMPTY : message));
        } else if (message == null) {
            call.reply().status("PONG");
        } else {
            call.reply().bulk(message);
        }
    }

    private void reset(Call call) {
        Client client = Client.of(call);
        clients.resetSession(client);
        client.session().select(0);
        client.session().setResp3(false);
        client.session().setName(Bytes.EMPTY);
        client.session().setReplying(true);
        client.session().setNoEvict(false);
        client.session().setNoTouch(false);
        client.session().setUser(acl.initialUser(client.transport()));
        call.reply().status("RESET");
    }

    private static void quit(Call call) {
        Client.of(call).session().quit();
        call.reply().ok();
    }
}
