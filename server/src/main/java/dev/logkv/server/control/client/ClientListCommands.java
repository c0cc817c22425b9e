package dev.logkv.server.control.client;

import static dev.logkv.server.command.Flag.HANDSHAKE;
import static dev.logkv.server.command.Flag.KEEPS_CACHING;

import dev.logkv.server.acl.User;
import dev.logkv.server.command.Call;
import dev.logkv.server.command.CommandTable;
import dev.logkv.server.command.Group;
import dev.logkv.server.command.Receiver;
import dev.logkv.server.command.Rows;
import dev.logkv.server.connection.Client;
import dev.logkv.server.connection.Clients;
import dev.logkv.server.connection.Transport;
import dev.logkv.server.node.Acl;
import dev.logkv.server.node.ClientDescription;
import dev.logkv.server.node.PubSub;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.Numbers;
import dev.logkv.server.resp.Text;
import java.util.HashMap;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The subcommands of {@code CLIENT} that describe connections, or select some to close them. */
public final class ClientListCommands {
    private final Clients clients;
    private final PubSub pubSub;
    private final Acl acl;

    public ClientListCommands(Clients clients, PubSub pubSub, Acl acl) {
        this.clients = clients;
        this.pubSub = pubSub;
        this.acl = acl;
    }

    public static void declare(CommandTable table, Receiver<ClientListCommands> self) {
        Rows group = table.group(Group.CONNECTION, KEEPS_CACHING);
        group.connection("client|info", 2, "")
                .noKeys()
                .ordinary(HANDSHAKE)
                .runs(self, (commands, call) -> commands.describe(call, List.of(Client.of(call))));
        group.node(
                        "client|list",
                        -2,
                        "[TYPE <NORMAL | MASTER | REPLICA | PUBSUB> | ID client-id [client-id ...]]")
                .noKeys()
                .admin()
                .runs(self, ClientListCommands::list);
        group.node(
                        "client|kill",
                        -3,
                        "[ip:port] [ID client-id] [TYPE <NORMAL | MASTER | SLAVE | REPLICA | PUBSUB>] [USER username] [ADDR ip:port] [LADDR ip:port] [SKIPME <YES | NO>] [MAXAGE seconds]")
                .noKeys()
                .admin()
                .runs(self, ClientListCommands::kill);
    }

    private void list(Call call) {
        Stream<Client> listed = clients.active().stream();
        if (call.count() == 4 && call.keyword(2).equals("TYPE")) {
            listed = listed.filter(ofType(call, 3));
        } else if (call.count() > 3 && call.keyword(2).equals("ID")) {
            listed =
                    call.arguments(3).stream()
                            .map(id -> Numbers.parseInteger(id, "ERR Invalid client ID"))
                            .flatMap(id -> Stream.ofNullable(clients.find(id)));
        } else if (call.count() != 2) {
            throw CommandException.syntax();
        }
        describe(call, listed.toList());
    }

    private void kill(Call call) {
        boolean oldForm = call.count() == 3;
        Client self = Client.of(call);
        List<Client> victims =
                clients.active().stream()
                        .filter(
                                oldForm
                                        ? withAddress(call.argument(2), Transport::remoteAddress)
                                        : filters(call))
                        .filter(client -> !client.transport().isInProcess())
                        .toList();
        if (!oldForm) {
            call.reply().integer(victims.size());
        } else if (victims.isEmpty()) {
            throw new CommandException("ERR No such client");
        } else {
            call.reply().ok();
        }
        for (Client victim : victims) {
            call.defer(victim.equals(self) ? self.session()::quit : () -> clients.kill(victim));
        }
    }

    private Predicate<Client> filters(Call call) {
        var filters = new HashMap<String, Predicate<Client>>();
        Predicate<Client> others = client -> !client.equals(Client.of(call));
        filters.put("SKIPME", others);
        for (int i = 2; i < call.count(); i += 2) {
            byte[] value = call.argument(i + 1);
            filters.put(
                    call.keyword(i),
                    switch (call.keyword(i)) {
                        case "ID" ->
                                withId(
                                        call.integer(
                                                i + 1,
                                                1,
                                                Long.MAX_VALUE,
                                                "ERR client-id should be greater than 0"));
                        case "TYPE" -> ofType(call, i + 1);
                        case "USER" -> ofUser(value);
                        case "ADDR" -> withAddress(value, Transport::remoteAddress);
                        case "LADDR" -> withAddress(value, Transport::localAddress);
                        case "MAXAGE" -> ofMinimumAge(call, i + 1);
                        case "SKIPME" ->
                                ClientCommands.choice(call, i + 1, "YES", "NO")
                                        ? others
                                        : _ -> true;
                        default -> throw CommandException.syntax();
                    });
        }
        return client -> filters.values().stream().allMatch(filter -> filter.test(client));
    }

    private static Predicate<Client> withId(long id) {
        return client -> client.id() == id;
    }

    private static Predicate<Client> ofMinimumAge(Call call, int index) {
        long seconds =
                Numbers.parseInteger(
                        call.argument(index), "ERR maxage is not an integer or out of range");
        if (seconds < 1) {
            throw new CommandException("ERR maxage should be greater than 0");
        }
        return client -> (call.now() - client.connectedMillis()) / 1000 >= seconds;
    }

    private Predicate<Client> ofType(Call call, int index) {
        return switch (call.keyword(index)) {
            case "NORMAL" -> client -> !client.session().isSubscribed();
            case "PUBSUB" -> client -> client.session().isSubscribed();
            case "MASTER", "REPLICA", "SLAVE" -> _ -> false;
            default ->
                    throw new CommandException(
                            "ERR Unknown client type '" + Text.excerpt(call.argument(index)) + "'");
        };
    }

    private Predicate<Client> ofUser(byte[] name) {
        User user = acl.users().find(name);
        if (user == null) {
            throw new CommandException("ERR No such user '" + Text.excerpt(name) + "'");
        }
        return client -> client.session().userName().equals(user.name());
    }

    private static Predicate<Client> withAddress(byte[] address, Function<Transport, String> end) {
        String text = Text.excerpt(address);
        return client -> end.apply(client.transport()).equals(text);
    }

    private void describe(Call call, List<Client> clients) {
        var text = new StringBuilder();
        for (Client client : clients) {
            String line = ClientDescription.of(client, pubSub, call.now());
            call.reserve(line.length());
            text.append(line).append('\n');
        }
        call.reply().verbatim(text.toString());
    }
}
