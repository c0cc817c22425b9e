package dev.logkv.server.executor;

import dev.logkv.server.acl.User;
import dev.logkv.server.command.Call;
import dev.logkv.server.command.Command;
import dev.logkv.server.command.CommandTable;
import dev.logkv.server.command.Flag;
import dev.logkv.server.keyspace.Key;
import dev.logkv.server.keyspace.KeyEvent;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.ReplyBuffer;
import dev.logkv.server.resp.RequestParser;
import dev.logkv.server.resp.Text;
import dev.logkv.server.spi.Interpreter;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;

/** One run of a script: decides which commands it may call, and runs them inside its own. */
final class ScriptInvocation implements Interpreter.Invocation {
    /** The estimated heap overhead of an event. */
    private static final int EVENT_BYTES = 48;

    private final Executor executor;
    private final Call call;
    private final Client client;
    private final List<byte[]> keys;
    private final List<byte[]> arguments;
    private final boolean readOnly;
    private final ReplyBuffer replies;

    ScriptInvocation(
            Executor executor,
            Call call,
            List<byte[]> keys,
            List<byte[]> arguments,
            boolean readOnly,
            ReplyBuffer replies) {
        this.executor = executor;
        this.call = call;
        this.client = Client.of(call);
        this.keys = keys;
        this.arguments = arguments;
        this.readOnly = readOnly;
        this.replies = replies;
    }

    @Override
    public List<byte[]> keys() {
        return keys;
    }

    @Override
    public List<byte[]> arguments() {
        return arguments;
    }

    @Override
    public boolean isResp3() {
        return call.reply().isResp3();
    }

    @Override
    public ByteBuffer call(byte[][] request, boolean resp3) {
        return answer(
                resp3,
                () -> {
                    Command command =
                            find(
                                    request,
                                    "ERR Unknown Redis command called from script",
                                    "ERR Wrong number of args calling Redis command from script");
                    check(command, request);
                    int eventCount = call.keyspace().events().size();
                    executor.timer().restart();
                    executor.dispatcher()
                            .runNested(client, command, request, replies, Acl.Origin.SCRIPT);
                    retainEvents(eventCount, command, request);
                });
    }

    @Override
    public ByteBuffer mayCall(byte[][] request) {
        return answer(
                false,
                () -> {
                    Command command =
                            find(
                                    request,
                                    "ERR Invalid command passed to redis.acl_check_cmd()",
                                    "ERR Wrong number of args calling Redis command from script");
                    User user = client.user();
                    replies.integer(user != null && user.check(command, request) == null);
                });
    }

    /** Returns what an action writes, or its ordinary error. */
    private ByteBuffer answer(boolean resp3, Runnable action) {
        replies.truncate(0);
        replies.begin(resp3);
        try {
            action.run();
        } catch (CommandException e) {
            if (e.abortsTransaction()) {
                throw e;
            }
            replies.truncate(0);
            replies.error(e.reply());
        }
        return ByteBuffer.wrap(replies.backingArray(), 0, replies.position());
    }

    private Command find(byte[][] request, String unknown, String wrongArity) {
        Command command = null;
        try {
            command = executor.commands().find(request);
            CommandTable.checkArity(command, request);
            return command;
        } catch (CommandException _) {
            throw new CommandException(command == null ? unknown : wrongArity);
        }
    }

    private void check(Command command, byte[][] request) {
        if (!command.isAllowedInScripts()) {
            throw new CommandException("ERR This Redis command is not allowed from script");
        }
        if (command.asksToBlock(request)) {
            throw new CommandException(
                    "ERR "
                            + Text.excerpt(request[0])
                            + " command is not allowed with BLOCK option from scripts");
        }
        if (readOnly && (command.mayWrite() || command.has(Flag.PUBLISHES))) {
            throw new CommandException(
                    "ERR Write commands are not allowed from read-only scripts.");
        }
        if (executor.shards() > 1) {
            checkShard(command, request);
        }
    }

    /** Another shard's key would read as missing here, so the script must not even continue. */
    private void checkShard(Command command, byte[][] request) {
        Router router = Objects.requireNonNull(executor.router());
        int slot = RequestSlots.of(command, request, executor.shards());
        if (slot != Router.NO_SLOT
                && (command.route().spansShards()
                        || client.slot == Router.NO_SLOT
                        || router.shardOf(slot) != router.shardOf(client.slot))) {
            throw CommandException.abort(
                    "ERR Script attempted to access a non local key in a cluster node; nothing was changed. Declare a key, and give all keys the same hash tag");
        }
    }

    /** Events wait until the script has ended, and a loop can cause any number, even by reading. */
    private void retainEvents(int from, Command command, byte[][] request) {
        List<KeyEvent> events = call.keyspace().events();
        NotificationClasses enabled = executor.pubSub().notifications();
        events.subList(from, events.size())
                .removeIf(
                        event ->
                                event instanceof KeyEvent.Notification n
                                        && !enabled.has(n.eventClass()));
        long bytes = command.has(Flag.PUBLISHES) ? RequestParser.heapBytes(request) : 0;
        for (int i = from; i < events.size(); i++) {
            bytes += EVENT_BYTES;
            if (events.get(i) instanceof KeyEvent.Modified(Key key)) {
                bytes += key.name().length;
            }
        }
        call.keyspace().overlay().retain(bytes);
    }
}
