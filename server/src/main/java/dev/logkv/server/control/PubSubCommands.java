package dev.logkv.server.control;

import dev.logkv.server.command.Call;
import dev.logkv.server.command.CommandTable;
import dev.logkv.server.command.Flag;
import dev.logkv.server.command.Group;
import dev.logkv.server.executor.Client;
import dev.logkv.server.executor.Dispatcher;
import dev.logkv.server.executor.Executor;
import dev.logkv.server.executor.PubSub;
import dev.logkv.server.executor.Subscriptions;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.Glob;
import dev.logkv.server.storage.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The commands of publish and subscribe. Messages are delivered at most once and never stored. */
public final class PubSubCommands {
    private final Dispatcher dispatcher;
    private final PubSub pubSub;

    private PubSubCommands(Executor executor) {
        this.dispatcher = executor.dispatcher();
        this.pubSub = executor.pubSub();
    }

    public static void declare(Executor executor) {
        PubSub pubSub = executor.pubSub();
        var commands = new PubSubCommands(executor);
        CommandTable.Declarations group = executor.commands().group(Group.PUBSUB);
        commands.declareKind(group, "", "channel", pubSub.channels());
        commands.declareKind(group, "p", "pattern", pubSub.patterns());
        commands.declareKind(group, "s", "shardchannel", pubSub.shardChannels());
        group.node("publish", 3, "channel message", call -> commands.publish(call, false))
                .with(Flag.PUBLISHES);
        group.node("spublish", 3, "shardchannel message", call -> commands.publish(call, true))
                .with(Flag.PUBLISHES);
        group.node("pubsub|channels", -2, "[pattern]", call -> names(call, pubSub.channels()));
        group.node(
                "pubsub|shardchannels",
                -2,
                "[pattern]",
                call -> names(call, pubSub.shardChannels()));
        group.node("pubsub|numsub", -2, "[channel ...]", call -> counts(call, pubSub.channels()));
        group.node(
                "pubsub|shardnumsub",
                -2,
                "[shardchannel ...]",
                call -> counts(call, pubSub.shardChannels()));
        group.node(
                "pubsub|numpat",
                2,
                "",
                call -> call.reply().integer(pubSub.patterns().names().size()));
    }

    private void declareKind(
            CommandTable.Declarations group, String prefix, String noun, Subscriptions kind) {
        group.connection(
                        prefix + "subscribe",
                        -2,
                        noun + " [" + noun + " ...]",
                        call -> subscribe(call, kind))
                .with(Flag.WHILE_SUBSCRIBED, Flag.NETWORK_ONLY);
        group.connection(
                        prefix + "unsubscribe",
                        -1,
                        "[" + noun + " ...]",
                        call -> unsubscribe(call, kind))
                .with(Flag.WHILE_SUBSCRIBED, Flag.NETWORK_ONLY);
    }

    private void subscribe(Call call, Subscriptions kind) {
        call.reserve((long) call.count() * Client.REGISTRATION_BYTES);
        Client client = Client.of(call);
        for (byte[] name : call.arguments(1)) {
            if (kind.subscribe(client, name)) {
                dispatcher.onUndo(() -> kind.unsubscribe(client, name));
            }
            confirm(call, kind, name);
        }
    }

    private void unsubscribe(Call call, Subscriptions kind) {
        Client client = Client.of(call);
        List<byte[]> names = call.count() > 1 ? call.arguments(1) : kind.namesOf(client);
        for (byte[] name : names) {
            if (kind.unsubscribe(client, name)) {
                dispatcher.onUndo(() -> kind.subscribe(client, name));
            }
            confirm(call, kind, name);
        }
        if (names.isEmpty()) {
            confirm(call, kind, null);
        }
    }

    /** Channels and patterns are counted together, and shard channels on their own. */
    private void confirm(Call call, Subscriptions kind, byte @Nullable [] name) {
        Client client = Client.of(call);
        call.reply().push(3);
        call.reply().bulk(call.command().name());
        call.reply().bulk(name);
        call.reply()
                .integer(
                        kind.equals(pubSub.shardChannels())
                                ? kind.countOf(client)
                                : pubSub.channels().countOf(client)
                                        + pubSub.patterns().countOf(client));
    }

    private void publish(Call call, boolean sharded) {
        call.reply().integer(pubSub.publish(call, call.argument(1), call.argument(2), sharded));
    }

    private static void names(Call call, Subscriptions kind) {
        if (call.count() > 3) {
            throw CommandException.subcommandSyntax(call.request());
        }
        call.reply()
                .bulks(
                        kind.names().stream()
                                .map(Bytes::array)
                                .filter(
                                        name ->
                                                call.count() == 2
                                                        || Glob.matches(call.argument(2), name))
                                .toList());
    }

    private static void counts(Call call, Subscriptions kind) {
        call.reply().array(2L * (call.count() - 2));
        for (byte[] name : call.arguments(2)) {
            call.reply().bulk(name);
            call.reply().integer(kind.subscribers(name).size());
        }
    }
}
