package dev.logkv.server.script;

import dev.logkv.server.command.Call;
import dev.logkv.server.command.Command;
import dev.logkv.server.command.Flag;
import dev.logkv.server.keyspace.Slots;
import dev.logkv.server.lane.Execution;
import dev.logkv.server.node.Acl;
import dev.logkv.server.node.BusyScripts;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.ReplyBuffer;
import dev.logkv.server.resp.RequestParser;
import dev.logkv.server.spi.Interpreter;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One run of a script: its input, and the commands that it calls inside its own. */
final class ScriptInvocation implements Interpreter.Invocation {

    private final ScriptRules rules;
    private final BusyScripts busyScripts;
    private final Call call;
    private final String name;
    private final Execution execution;
    private final List<byte[]> keys;
    private final List<byte[]> arguments;
    private final boolean readOnly;
    private final ReplyBuffer replies;

    /** Null while the run is short. */
    private BusyScripts.@Nullable Run longRun;

    ScriptInvocation(
            ScriptRules rules,
            BusyScripts busyScripts,
            Call call,
            String name,
            List<byte[]> keys,
            List<byte[]> arguments,
            boolean readOnly,
            ReplyBuffer replies) {
        this.rules = rules;
        this.busyScripts = busyScripts;
        this.name = name;
        this.call = call;
        this.execution = Execution.of(call);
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
    public long randomSeed() {
        return call.keyspace().random().nextLong();
    }

    @Override
    public ByteBuffer call(byte[][] request, boolean resp3) {
        return answer(
                resp3,
                () -> {
                    Command command =
                            rules.find(request, "ERR Unknown Redis command called from script");
                    rules.check(command, request, readOnly, slot());

                    execution.runNested(command, request, replies, Acl.Origin.SCRIPT);
                    if (command.has(Flag.PUBLISHES)) { // the message waits for the script's end
                        call.keyspace().overlay().budget().retain(RequestParser.heapBytes(request));
                    }
                });
    }

    @Override
    public ByteBuffer mayCall(byte[][] request) {
        return answer(
                false,
                () -> {
                    Command command =
                            rules.find(
                                    request, "ERR Invalid command passed to redis.acl_check_cmd()");
                    replies.integer(execution.session().permits(command, request));
                });
    }

    @Override
    public void whileRunning(Duration elapsed) {
        if (longRun == null) {
            longRun = busyScripts.begin(name, call);
        }
        longRun.check(elapsed, execution.isOffloaded() ? null : execution::interrupt);
    }

    /** Ends the run, and releases the memory of the last reply. */
    void end() {
        if (longRun != null) {
            longRun.end();
        }
        replies.clear();
    }

    /** A function without keys was given any shard, whose keys it must not come to rely on. */
    private int slot() {
        return keys.isEmpty() && call.command().has(Flag.CALLS_FUNCTION)
                ? Slots.NONE
                : execution.slot();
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
}
