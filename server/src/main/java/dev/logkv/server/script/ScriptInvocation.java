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

/** One execution of a script. It supplies the script's input, and runs its nested commands. */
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

    /** Tracks this execution in {@link BusyScripts}; null until the first {@link #whileRunning}. */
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
                    // Charge a message to the memory budget: it is buffered until the script ends.
                    if (command.has(Flag.PUBLISHES)) {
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

    /**
     * Returns the hash slot against which nested commands are checked. A function without keys gets
     * no slot, because it runs on an arbitrary shard and must not rely on that shard's keys.
     */
    private int slot() {
        return keys.isEmpty() && call.command().has(Flag.CALLS_FUNCTION)
                ? Slots.NONE
                : execution.slot();
    }

    /**
     * Runs an action, and returns the reply that it writes. A command error becomes an error reply,
     * unless the error aborts the whole script.
     */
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
