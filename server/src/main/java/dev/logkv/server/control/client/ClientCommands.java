package dev.logkv.server.control.client;

import static dev.logkv.server.command.Flag.HANDSHAKE;
import static dev.logkv.server.command.Flag.KEEPS_CACHING;
import static dev.logkv.server.command.Flag.NETWORK_ONLY;

import dev.logkv.server.command.Call;
import dev.logkv.server.command.CommandTable;
import dev.logkv.server.command.Group;
import dev.logkv.server.command.Receiver;
import dev.logkv.server.command.Rows;
import dev.logkv.server.connection.Client;
import dev.logkv.server.connection.Clients;
import dev.logkv.server.node.Pause;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.Numbers;
import dev.logkv.server.resp.Text;

/**
 * The subcommands of {@code CLIENT} that change the caller's connection or pause or unblock other
 * clients.
 */
public final class ClientCommands {
    private final Clients clients;
    private final Pause pause;

    public ClientCommands(Clients clients, Pause pause) {
        this.clients = clients;
        this.pause = pause;
    }

    public static void declare(CommandTable table, Receiver<ClientCommands> self) {
        Rows group = table.group(Group.CONNECTION, KEEPS_CACHING);
        group.connection("client|id", 2, "")
                .noKeys()
                .ordinary(HANDSHAKE)
                .runs(call -> call.reply().integer(Client.of(call).id()));
        group.connection("client|setname", 3, "connection-name")
                .noKeys()
                .ordinary(HANDSHAKE)
                .runs(ClientCommands::setName);
        group.connection("client|getname", 2, "")
                .noKeys()
                .ordinary(HANDSHAKE)
                .runs(ClientCommands::getName);
        group.connection("client|setinfo", 4, "<LIB-NAME libname | LIB-VER libver>")
                .noKeys()
                .ordinary(HANDSHAKE)
                .runs(ClientCommands::setLibrary);
        group.connection("client|no-evict", 3, "<ON | OFF>")
                .noKeys()
                .admin(HANDSHAKE)
                .runs(ClientCommands::setNoEvict);
        group.connection("client|no-touch", 3, "<ON | OFF>")
                .noKeys()
                .ordinary(HANDSHAKE)
                .runs(ClientCommands::setNoTouch);
        group.connection("client|reply", 3, "<ON | OFF | SKIP>")
                .noKeys()
                .ordinary(NETWORK_ONLY, HANDSHAKE)
                .runs(ClientCommands::setReplyMode);
        group.node("client|unblock", -3, "client-id [TIMEOUT | ERROR]")
                .noKeys()
                .admin()
                .runs(self, ClientCommands::unblock);
        group.node("client|pause", -3, "timeout [WRITE | ALL]")
                .noKeys()
                .admin()
                .runs(self, ClientCommands::pause);
        group.node("client|unpause", 2, "").noKeys().admin().runs(self, ClientCommands::unpause);
    }

    /** Parses a timeout in milliseconds. */
    public static long timeoutMillis(Call call, int index) {
        long millis =
                Numbers.parseInteger(
                        call.argument(index), "ERR timeout is not an integer or out of range");
        if (millis < 0) {
            throw new CommandException("ERR timeout is negative");
        }
        if (millis > Long.MAX_VALUE - call.now()) {
            throw new CommandException("ERR timeout is out of range");
        }
        return millis;
    }

    /** Parses a choice between two keywords, and returns whether it is the first. */
    static boolean choice(Call call, int index, String first, String second) {
        if (!call.keyword(index).equals(first) && !call.keyword(index).equals(second)) {
            throw CommandException.syntax();
        }
        return call.keyword(index).equals(first);
    }

    /**
     * Returns the argument, or fails unless it is printable ASCII without spaces, as the output of
     * {@code CLIENT LIST} requires.
     */
    static byte[] word(byte[] argument, String subject) {
        for (byte character : argument) {
            if (character < '!' || character > '~') {
                throw new CommandException(
                        "ERR "
                                + subject
                                + " cannot contain spaces, newlines or special characters.");
            }
        }
        return argument;
    }

    private static void setName(Call call) {
        Client.of(call).session().setName(word(call.argument(2), "Client names"));
        call.reply().ok();
    }

    private static void getName(Call call) {
        byte[] name = Client.of(call).session().name();
        call.reply().bulk(name.length == 0 ? null : name);
    }

    private static void setLibrary(Call call) {
        String attribute = Text.excerpt(call.argument(2));
        switch (call.keyword(2)) {
            case "LIB-NAME" ->
                    Client.of(call).session().setLibraryName(word(call.argument(3), attribute));
            case "LIB-VER" ->
                    Client.of(call).session().setLibraryVersion(word(call.argument(3), attribute));
            default -> throw new CommandException("ERR Unrecognized option '" + attribute + "'");
        }
        call.reply().ok();
    }

    private static void setNoEvict(Call call) {
        Client.of(call).session().setNoEvict(choice(call, 2, "ON", "OFF"));
        call.reply().ok();
    }

    private static void setNoTouch(Call call) {
        Client.of(call).session().setNoTouch(choice(call, 2, "ON", "OFF"));
        call.reply().ok();
    }

    private static void setReplyMode(Call call) {
        Client client = Client.of(call);
        if (call.keyword(2).equals("SKIP")) {
            client.session().skipNextReply();
        } else {
            client.session().setReplying(choice(call, 2, "ON", "OFF"));
        }
        call.reply().ok();
    }

    /** Handles {@code CLIENT PAUSE}. The pause starts only after any enclosing transaction. */
    private void pause(Call call) {
        if (call.count() > 4) {
            throw CommandException.subcommandSyntax(call.request());
        }
        String mode = call.count() == 4 ? call.keyword(3) : "ALL";
        if (!mode.equals("WRITE") && !mode.equals("ALL")) {
            throw new CommandException("ERR CLIENT PAUSE mode must be WRITE or ALL");
        }
        long millis = timeoutMillis(call, 2);
        call.defer(() -> pause.start(millis, mode.equals("ALL")));
        call.reply().ok();
    }

    private void unpause(Call call) {
        call.defer(pause::end);
        call.reply().ok();
    }

    private void unblock(Call call) {
        if (call.count() > 4) {
            throw CommandException.subcommandSyntax(call.request());
        }
        String reason = call.count() == 4 ? call.keyword(3) : "TIMEOUT";
        if (!reason.equals("TIMEOUT") && !reason.equals("ERROR")) {
            throw new CommandException("ERR CLIENT UNBLOCK reason should be TIMEOUT or ERROR");
        }
        String error =
                reason.equals("ERROR") ? "UNBLOCKED client unblocked via CLIENT UNBLOCK" : null;
        Client client = clients.find(call.integer(2));
        call.reply().integer(client != null && client.interrupt(error));
    }
}
