package dev.logkv.server.script;

import static dev.logkv.server.command.Flag.CACHES_SCRIPT;
import static dev.logkv.server.command.Flag.NEEDS_SCRIPTS;
import static dev.logkv.server.command.Flag.RUNS_SCRIPT;
import static dev.logkv.server.command.Flag.WHILE_BUSY;
import static dev.logkv.server.command.Permission.READ;
import static dev.logkv.server.command.Permission.READ_WRITE;

import dev.logkv.server.command.Call;
import dev.logkv.server.command.CommandTable;
import dev.logkv.server.command.Group;
import dev.logkv.server.command.KeyPositions;
import dev.logkv.server.command.Receiver;
import dev.logkv.server.command.Rows;
import dev.logkv.server.node.BusyScripts;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.Text;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The commands that run and manage Lua scripts. */
public final class ScriptCommands {
    static final String INPUT = " numkeys [key [key ...]] [arg [arg ...]]";

    private final @Nullable Scripts scripts;
    private final BusyScripts busyScripts;

    public ScriptCommands(@Nullable Scripts scripts, BusyScripts busyScripts) {
        this.busyScripts = busyScripts;
        this.scripts = scripts;
    }

    public static void declare(CommandTable table, Receiver<ScriptCommands> self) {
        Rows group = table.group(Group.SCRIPTING, NEEDS_SCRIPTS);
        KeyPositions keys = KeyPositions.counted(2);
        group.script("eval", -3, "script" + INPUT)
                .keys(keys, READ_WRITE)
                .ordinary(CACHES_SCRIPT)
                .runs(self, ScriptCommands::eval);
        group.script("evalsha", -3, "sha1" + INPUT)
                .keys(keys, READ_WRITE)
                .ordinary()
                .runs(self, ScriptCommands::evalSha);
        group.read("eval_ro", -3, "script" + INPUT)
                .keys(keys, READ)
                .ordinary(RUNS_SCRIPT, CACHES_SCRIPT)
                .runs(self, ScriptCommands::eval);
        group.read("evalsha_ro", -3, "sha1" + INPUT)
                .keys(keys, READ)
                .ordinary(RUNS_SCRIPT)
                .runs(self, ScriptCommands::evalSha);
        group.node("script|load", 3, "script").noKeys().ordinary().runs(self, ScriptCommands::load);
        group.node("script|exists", -3, "sha1 [sha1 ...]")
                .noKeys()
                .ordinary()
                .runs(self, ScriptCommands::exists);
        group.node("script|flush", -2, "[ASYNC | SYNC]")
                .noKeys()
                .ordinary()
                .runs(self, ScriptCommands::flush);
        group.connection("script|debug", 3, "NO").noKeys().ordinary().runs(ScriptCommands::debug);
        group.node("script|kill", 2, "")
                .noKeys()
                .ordinary(WHILE_BUSY)
                .runs(self, (commands, call) -> commands.kill(call, false));
        table.group(Group.SCRIPTING)
                .node("function|kill", 2, "")
                .noKeys()
                .ordinary(WHILE_BUSY)
                .runs(self, (commands, call) -> commands.kill(call, true));
    }

    private void eval(Call call) {
        int end = endOfKeys(call, call.integer(2));
        String sha = scripts().add(call, call.argument(1));
        scripts().run(call, sha, call.arguments(3, end), call.arguments(end));
    }

    private void evalSha(Call call) {
        int end = endOfKeys(call, call.integer(2));
        scripts().run(call, sha(call.argument(1)), call.arguments(3, end), call.arguments(end));
    }

    private void load(Call call) {
        call.reply().bulk(scripts().load(call.argument(2)));
    }

    private void exists(Call call) {
        call.reply().array(call.count() - 2L);
        call.arguments(2).forEach(name -> call.reply().integer(scripts().has(sha(name))));
    }

    private void flush(Call call) {
        if (call.count() > 3
                || (call.count() == 3 && !Set.of("ASYNC", "SYNC").contains(call.keyword(2)))) {
            throw new CommandException("ERR SCRIPT FLUSH only support SYNC|ASYNC option");
        }
        scripts().flush();
        call.reply().ok();
    }

    private static void debug(Call call) {
        if (!call.keyword(2).equals("NO")) {
            throw new CommandException("ERR there is no Lua debugger; use redis.log or MONITOR");
        }
        call.reply().ok();
    }

    /**
     * Kills the busy scripts or functions. Unlike in Redis, a script that has written can be killed
     * too, because its writes are undone.
     */
    private void kill(Call call, boolean isFunction) {
        busyScripts.kill(isFunction);
        call.reply().ok();
    }

    private Scripts scripts() {
        return Objects.requireNonNull(scripts, "admission has checked this");
    }

    /** Validates a {@code numkeys} argument, and returns the argument index after the last key. */
    static int endOfKeys(Call call, long count) {
        if (count > call.count() - 3) {
            throw new CommandException("ERR Number of keys can't be greater than number of args");
        }
        if (count < 0) {
            throw new CommandException("ERR Number of keys can't be negative");
        }
        return 3 + (int) count;
    }

    private static String sha(byte[] argument) {
        return Text.excerpt(argument).toLowerCase(Locale.ROOT);
    }
}
