package dev.logkv.server.control.client;

import static dev.logkv.server.command.Flag.CHANGES_SUBSCRIPTIONS;
import static dev.logkv.server.command.Flag.FAST;
import static dev.logkv.server.command.Flag.IN_SCRIPTS;
import static dev.logkv.server.command.Flag.NETWORK_ONLY;
import static dev.logkv.server.command.Flag.PUBLISHES;
import static dev.logkv.server.command.Flag.WHILE_SUBSCRIBED;

import dev.logkv.server.command.Call;
import dev.logkv.server.command.Caller;
import dev.logkv.server.command.CommandTable;
import dev.logkv.server.command.Group;
import dev.logkv.server.command.KeyPositions;
import dev.logkv.server.command.Receiver;
import dev.logkv.server.command.Route;
import dev.logkv.server.command.Rows;
import dev.logkv.server.connection.Client;
import dev.logkv.server.lane.Execution;
import dev.logkv.server.node.PubSub;
import dev.logkv.server.node.Subscriptions;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.Glob;
import dev.logkv.server.spi.Cluster.Publication;
import dev.logkv.server.storage.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The commands of publish and subscribe. Messages are delivered at most once and never stored. */
public final class PubSubCommands {
    private final PubSub pubSub;

    public PubSubCommands(PubSub pubSub) {
        this.pubSub = pubSub;
    }

    public static void declare(CommandTable table, Receiver<PubSubCommands> self) {
        Rows subscriptions =
                table.group(Group.PUBSUB, CHANGES_SUBSCRIPTIONS, WHILE_SUBSCRIBED, NETWORK_ONLY);
        subscriptions
                .connection("subscribe", -2, "channel [channel ...]")
                .channels(KeyPositions.ALL)
                .ordinary()
                .routed(Route.HOME_LANE)
                .runs(
                        self,
                        (commands, call) -> commands.subscribe(call, commands.pubSub.channels()));
        subscriptions
                .connection("unsubscribe", -1, "[channel ...]")
                .noKeys()
                .ordinary()
                .routed(Route.HOME_LANE)
                .runs(
                        self,
                        (commands, call) -> commands.unsubscribe(call, commands.pubSub.channels()));
        subscriptions
                .connection("psubscribe", -2, "pattern [pattern ...]")
                .channelPatterns(KeyPositions.ALL)
                .ordinary()
                .routed(Route.HOME_LANE)
                .runs(
                        self,
                        (commands, call) -> commands.subscribe(call, commands.pubSub.patterns()));
        subscriptions
                .connection("punsubscribe", -1, "[pattern ...]")
                .noKeys()
                .ordinary()
                .routed(Route.HOME_LANE)
                .runs(
                        self,
                        (commands, call) -> commands.unsubscribe(call, commands.pubSub.patterns()));
        subscriptions
                .connection("ssubscribe", -2, "shardchannel [shardchannel ...]")
                .channels(KeyPositions.ALL)
                .ordinary()
                .routed(Route.HOME_LANE)
                .runs(
                        self,
                        (commands, call) ->
                                commands.subscribe(call, commands.pubSub.shardChannels()));
        subscriptions
                .connection("sunsubscribe", -1, "[shardchannel ...]")
                .noKeys()
                .ordinary()
                .routed(Route.HOME_LANE)
                .runs(
                        self,
                        (commands, call) ->
                                commands.unsubscribe(call, commands.pubSub.shardChannels()));

        Rows group = table.group(Group.PUBSUB);
        group.node("publish", 3, "channel message")
                .channels(KeyPositions.FIRST)
                .ordinary(FAST, PUBLISHES, IN_SCRIPTS)
                .runs(self, (commands, call) -> commands.publish(call, false));
        group.node("spublish", 3, "shardchannel message")
                .channels(KeyPositions.FIRST)
                .ordinary(FAST, PUBLISHES, IN_SCRIPTS)
                .runs(self, (commands, call) -> commands.publish(call, true));
        group.about().container("pubsub"); // as in Redis, its HELP is not in @pubsub
        group.node("pubsub|channels", -2, "[pattern]")
                .noKeys()
                .ordinary(IN_SCRIPTS)
                .runs(self, (commands, call) -> commands.names(call, commands.pubSub.channels()));
        group.node("pubsub|shardchannels", -2, "[pattern]")
                .noKeys()
                .ordinary(IN_SCRIPTS)
                .runs(
                        self,
                        (commands, call) -> commands.names(call, commands.pubSub.shardChannels()));
        group.node("pubsub|numsub", -2, "[channel ...]")
                .noKeys()
                .ordinary(IN_SCRIPTS)
                .runs(self, (commands, call) -> counts(call, commands.pubSub.channels()));
        group.node("pubsub|shardnumsub", -2, "[shardchannel ...]")
                .noKeys()
                .ordinary(IN_SCRIPTS)
                .runs(self, (commands, call) -> counts(call, commands.pubSub.shardChannels()));
        group.node("pubsub|numpat", 2, "")
                .noKeys()
                .ordinary(IN_SCRIPTS)
                .runs(
                        self,
                        (commands, call) ->
                                call.reply().integer(commands.pubSub.patterns().names().size()));
    }

    private void subscribe(Call call, Subscriptions kind) {
        call.reserve((long) call.count() * Caller.REGISTRATION_BYTES);
        Client client = Client.of(call);
        for (byte[] name : call.arguments(1)) {
            if (kind.equals(pubSub.patterns())) {
                pubSub.beforePattern(client, name);
            }
            if (kind.subscribe(client, name)) {
                Execution.of(call).onUndo(() -> kind.unsubscribe(client, name));
            }
            confirm(call, kind, name);
        }
    }

    private void unsubscribe(Call call, Subscriptions kind) {
        Client client = Client.of(call);
        List<byte[]> names = call.count() > 1 ? call.arguments(1) : kind.namesOf(client);
        for (byte[] name : names) {
            if (kind.unsubscribe(client, name)) {
                Execution.of(call).onUndo(() -> kind.subscribe(client, name));
            }
            confirm(call, kind, name);
        }
        if (names.isEmpty()) {
            confirm(call, kind, null);
        }
    }

    /**
     * Writes the confirmation of a subscription change, with the client's subscription count.
     * Channels and patterns share one count, and shard channels have their own.
     */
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
        var publication = new Publication(call.argument(1), call.argument(2), sharded);
        call.reply().integer(Execution.of(call).publish(call, publication));
    }

    private void names(Call call, Subscriptions kind) {
        if (call.count() > 3) {
            throw CommandException.subcommandSyntax(call.request());
        }
        call.reply()
                .bulks(
                        kind.names().stream()
                                .map(Bytes::array)
                                .filter(name -> !pubSub.isOfSentinel(name))
                                .filter(name ->
                                        call.count() == 2 || Glob.matches(call.argument(2), name))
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
