package dev.logkv.server.control;

import dev.logkv.server.command.Call;
import dev.logkv.server.command.Command;
import dev.logkv.server.command.CommandTable;
import dev.logkv.server.command.Group;
import dev.logkv.server.executor.Client;
import dev.logkv.server.executor.Executor;
import dev.logkv.server.executor.PubSub;
import dev.logkv.server.executor.Tracker;
import dev.logkv.server.executor.Transaction;
import dev.logkv.server.executor.Transport;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.Numbers;
import dev.logkv.server.resp.Text;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The subcommands of {@code CLIENT} that describe connections, or select some to close them. */
public final class ClientListCommands {
    private final Executor executor;

    private ClientListCommands(Executor executor) {
        this.executor = executor;
    }

    public static void declare(Executor executor) {
        var commands = new ClientListCommands(executor);
        CommandTable.Declarations group = executor.commands().group(Group.CONNECTION);
        group.connection(
                "client|info", 2, "", call -> commands.describe(call, List.of(Client.of(call))));
        group.node(
                "client|list",
                -2,
                "[TYPE <NORMAL | MASTER | REPLICA | PUBSUB> | ID client-id [client-id ...]]",
                commands::list);
        group.node(
                "client|kill",
                -3,
                "[ip:port] [ID client-id] [TYPE <NORMAL | MASTER | REPLICA | PUBSUB>] [USER username] [ADDR ip:port] [LADDR ip:port] [SKIPME <YES | NO>]",
                commands::kill);
    }

    private void list(Call call) {
        Stream<Client> clients = executor.clients().active().stream();
        if (call.count() == 4 && call.keyword(2).equals("TYPE")) {
            clients = clients.filter(ofType(call, 3));
        } else if (call.count() > 3 && call.keyword(2).equals("ID")) {
            clients =
                    call.arguments(3).stream()
                            .map(id -> Numbers.parseInteger(id, "ERR Invalid client ID"))
                            .flatMap(id -> Stream.ofNullable(executor.clients().find(id)));
        } else if (call.count() != 2) {
            throw CommandException.syntax();
        }
        describe(call, clients.toList());
    }

    private void kill(Call call) {
        boolean oldForm = call.count() == 3;
        Client self = Client.of(call);
        List<Client> victims =
                executor.clients().active().stream()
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
            call.defer(victim.equals(self) ? self::quit : () -> executor.clients().kill(victim));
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
                        case "USER" -> ofUser(Text.excerpt(value));
                        case "ADDR" -> withAddress(value, Transport::remoteAddress);
                        case "LADDR" -> withAddress(value, Transport::localAddress);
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

    private Predicate<Client> ofType(Call call, int index) {
        return switch (call.keyword(index)) {
            case "NORMAL" -> client -> !executor.pubSub().isSubscribed(client);
            case "PUBSUB" -> executor.pubSub()::isSubscribed;
            case "MASTER", "REPLICA", "SLAVE" -> _ -> false;
            default ->
                    throw new CommandException(
                            "ERR Unknown client type '" + Text.excerpt(call.argument(index)) + "'");
        };
    }

    private static Predicate<Client> ofUser(String user) {
        if (!user.equals("default")) {
            throw new CommandException("ERR No such user '" + user + "'");
        }
        return _ -> true;
    }

    private static Predicate<Client> withAddress(byte[] address, Function<Transport, String> end) {
        String text = Text.excerpt(address);
        return client -> end.apply(client.transport()).equals(text);
    }

    private void describe(Call call, List<Client> clients) {
        var text = new StringBuilder();
        for (Client client : clients) {
            String line = describe(client, call.now());
            call.reserve(line.length());
            text.append(line);
        }
        call.reply().verbatim(text.toString());
    }

    /** Parsers expect all of Redis's fields, so those of buffers that do not exist here are 0. */
    private String describe(Client client, long now) {
        PubSub pubSub = executor.pubSub();
        Transaction transaction = client.transaction();
        Command command = client.lastCommand();
        return String.format(
                Locale.ROOT,
                "id=%d addr=%s laddr=%s fd=-1 name=%s age=%d idle=%d flags=%s db=%d sub=%d psub=%d ssub=%d multi=%d"
                        + " qbuf=%d qbuf-free=0 argv-mem=0 multi-mem=%d rbs=0 rbp=0 obl=0 oll=0 omem=%d tot-mem=%d"
                        + " events=%s cmd=%s user=default redir=%d resp=%d lib-name=%s lib-ver=%s\n",
                client.id(),
                client.transport().remoteAddress(),
                client.transport().localAddress(),
                Text.of(client.name()),
                Math.max(0, now - client.connectedMillis()) / 1000,
                Math.max(0, now - client.activeMillis()) / 1000,
                flags(client, now),
                client.database(),
                pubSub.channels().countOf(client),
                pubSub.patterns().countOf(client),
                pubSub.shardChannels().countOf(client),
                transaction == null ? -1 : transaction.queue().size(),
                client.queuedBytes(),
                transaction == null ? 0 : transaction.bytes(),
                client.unreadBytes(),
                client.retainedBytes() + client.unreadBytes(),
                client.unreadBytes() > 0 ? "rw" : "r",
                command == null ? "NULL" : command.name(),
                TrackingCommands.redirectOf(client),
                client.isResp3() ? 3 : 2,
                Text.of(client.libraryName()),
                Text.of(client.libraryVersion()));
    }

    private String flags(Client client, long now) {
        Tracker tracker = client.tracker();
        String flags =
                (executor.pubSub().isSubscribed(client) ? "P" : "")
                        + (client.transaction() != null ? "x" : "")
                        + (client.isWaiting() ? "b" : "")
                        + (tracker != null ? "t" : "")
                        + (tracker != null && tracker.isRedirectBroken() ? "R" : "")
                        + (tracker != null && tracker.mode() == Tracker.Mode.BCAST ? "B" : "")
                        + (executor.watches().isDirty(client, now) ? "d" : "")
                        + (client.isReadOnly() ? "r" : "")
                        + (client.isNoEvict() ? "e" : "");
        return flags.isEmpty() ? "N" : flags;
    }
}
