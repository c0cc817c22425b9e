package dev.logkv.server.control;

import dev.logkv.server.command.Call;
import dev.logkv.server.command.CommandTable;
import dev.logkv.server.command.Group;
import dev.logkv.server.command.KeyPositions;
import dev.logkv.server.executor.Executor;
import dev.logkv.server.executor.Scripts;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.Text;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;

/** The commands that run and manage Lua scripts. */
public final class ScriptCommands {
    private static final String INPUT = " numkeys [key [key ...]] [arg [arg ...]]";

    private final Executor executor;

    private ScriptCommands(Executor executor) {
        this.executor = executor;
    }

    public static void declare(Executor executor) {
        var commands = new ScriptCommands(executor);
        CommandTable.Declarations group = executor.commands().group(Group.SCRIPTING);
        KeyPositions keys = KeyPositions.NONE.andCounted(2);
        group.script("eval", -3, "script" + INPUT, commands::eval).with(keys);
        group.script("evalsha", -3, "sha1" + INPUT, commands::evalSha).with(keys);
        group.read("eval_ro", -3, "script" + INPUT, commands::eval).with(keys);
        group.read("evalsha_ro", -3, "sha1" + INPUT, commands::evalSha).with(keys);
        group.node("script|load", 3, "script", commands::load);
        group.node("script|exists", -3, "sha1 [sha1 ...]", commands::exists);
        group.node("script|flush", -2, "[ASYNC | SYNC]", commands::flush);
        group.node("script|kill", 2, "", ScriptCommands::kill);
    }

    private void eval(Call call) {
        int end = endOfKeys(call);
        String sha = scripts().add(call.argument(1));
        scripts().run(call, sha, call.arguments(3, end), call.arguments(end));
    }

    private void evalSha(Call call) {
        int end = endOfKeys(call);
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

    /** No command runs beside a script; the time limit ends it instead. */
    private static void kill(Call call) {
        throw new CommandException("NOTBUSY No scripts in execution right now.");
    }

    private Scripts scripts() {
        return Objects.requireNonNull(executor.scripts(), "the dispatcher has checked this");
    }

    private static int endOfKeys(Call call) {
        long count = call.integer(2);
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
