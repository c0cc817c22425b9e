package dev.logkv.server.script;

import static dev.logkv.server.command.Flag.CALLS_FUNCTION;
import static dev.logkv.server.command.Flag.NEEDS_SCRIPTS;
import static dev.logkv.server.command.Flag.ON_LIBRARIES;
import static dev.logkv.server.command.Flag.RUNS_SCRIPT;
import static dev.logkv.server.command.Flag.WHILE_BUSY;
import static dev.logkv.server.command.Route.EVERY_SHARD;

import dev.logkv.server.command.Call;
import dev.logkv.server.command.Caller;
import dev.logkv.server.command.CommandTable;
import dev.logkv.server.command.Group;
import dev.logkv.server.command.KeyPositions;
import dev.logkv.server.command.Permission;
import dev.logkv.server.command.Receiver;
import dev.logkv.server.command.Rows;
import dev.logkv.server.node.BusyScripts;
import dev.logkv.server.rdb.Payloads;
import dev.logkv.server.rdb.RdbException;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.Glob;
import dev.logkv.server.resp.Numbers;
import dev.logkv.server.resp.ReplyBuffer;
import dev.logkv.server.resp.Text;
import dev.logkv.server.spi.Interpreter.Declaration;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * {@code FUNCTION} and {@code FCALL}. Only the commands that run code need scripts to be enabled.
 */
public final class FunctionCommands {
    private static final String ENGINE = "LUA";

    private final @Nullable Functions functions;
    private final BusyScripts busyScripts;

    public FunctionCommands(@Nullable Functions functions, BusyScripts busyScripts) {
        this.busyScripts = busyScripts;
        this.functions = functions;
    }

    public static void declare(CommandTable table, Receiver<FunctionCommands> self) {
        Rows group = table.group(Group.SCRIPTING);
        KeyPositions keys = KeyPositions.counted(2);
        String input = "function" + ScriptCommands.INPUT;
        group.script("fcall", -3, input)
                .keys(keys, Permission.READ_WRITE)
                .ordinary(NEEDS_SCRIPTS, CALLS_FUNCTION)
                .runs(self, FunctionCommands::run);
        group.read("fcall_ro", -3, input)
                .keys(keys, Permission.READ)
                .ordinary(NEEDS_SCRIPTS, CALLS_FUNCTION, RUNS_SCRIPT)
                .runs(self, FunctionCommands::run);
        group.container("function");
        declareLibraries(table.group(Group.SCRIPTING, ON_LIBRARIES), self);
    }

    private static void declareLibraries(Rows group, Receiver<FunctionCommands> self) {
        group.grow("function|load", -3, "[REPLACE] function-code")
                .noKeys()
                .ordinary(NEEDS_SCRIPTS)
                .routed(EVERY_SHARD)
                .runs(self, FunctionCommands::load);
        group.grow("function|restore", -3, "serialized-value [FLUSH | APPEND | REPLACE]")
                .noKeys()
                .ordinary(NEEDS_SCRIPTS)
                .routed(EVERY_SHARD)
                .runs(self, FunctionCommands::restore);
        group.write("function|delete", 3, "library-name")
                .noKeys()
                .ordinary()
                .routed(EVERY_SHARD)
                .runs(self, FunctionCommands::delete);
        group.write("function|flush", -2, "[ASYNC | SYNC]")
                .noKeys()
                .ordinary()
                .routed(EVERY_SHARD)
                .runs(self, FunctionCommands::flush);
        group.read("function|list", -2, "[LIBRARYNAME library-name-pattern] [WITHCODE]")
                .noKeys()
                .ordinary()
                .routed(EVERY_SHARD)
                .runs(FunctionCommands::list);
        group.read("function|dump", 2, "")
                .noKeys()
                .ordinary()
                .routed(EVERY_SHARD)
                .runs(FunctionCommands::dump);
        group.read("function|stats", 2, "")
                .noKeys()
                .ordinary(WHILE_BUSY)
                .routed(EVERY_SHARD)
                .runs(self, FunctionCommands::stats);
    }

    private void run(Call call) {
        functions().run(call, () -> endOfKeys(call));
    }

    private static int endOfKeys(Call call) {
        return ScriptCommands.endOfKeys(
                call, Numbers.parseInteger(call.argument(2), "ERR Bad number of keys provided"));
    }

    private void load(Call call) {
        int last = call.count() - 1;
        for (int i = 2; i < last; i++) {
            if (!call.keyword(i).equals("REPLACE")) {
                throw new CommandException(
                        "ERR Unknown option given: " + Text.excerpt(call.argument(i)));
            }
        }
        call.reply().bulk(functions().load(call, call.argument(last), last > 2));
    }

    private void restore(Call call) {
        String policy =
                lastOption(
                        call,
                        3,
                        List.of("APPEND", "FLUSH", "REPLACE"),
                        "ERR Wrong restore policy given, value should be either FLUSH, APPEND or REPLACE.");
        MemorySegment payload = MemorySegment.ofArray(call.argument(2));
        if (!Payloads.isIntact(payload)) {
            throw new CommandException("ERR DUMP payload version or checksum are wrong");
        }
        var codes = new ArrayList<byte[]>();
        try {
            Payloads.libraries(
                    payload, bytes -> call.reserve(bytes + Caller.REGISTRATION_BYTES), codes::add);
        } catch (RdbException e) {
            throw new CommandException("ERR " + e.getMessage());
        }
        if (policy.equals("FLUSH")) {
            clear(call);
        }
        functions().restore(call, codes, policy.equals("REPLACE"));
        call.reply().ok();
    }

    private void delete(Call call) {
        String name = Text.of(call.argument(2));
        if (!new StoredLibraries(call.keyspace()).delete(name)) {
            throw new CommandException("ERR Library not found");
        }
        if (functions != null) {
            functions.release(call, name::equals);
        }
        call.reply().ok();
    }

    private void flush(Call call) {
        lastOption(
                call,
                2,
                List.of("SYNC", "ASYNC"),
                "ERR FUNCTION FLUSH only supports SYNC|ASYNC option");
        clear(call);
        call.reply().ok();
    }

    private void clear(Call call) {
        new StoredLibraries(call.keyspace()).clear();
        if (functions != null) {
            functions.release(call, _ -> true);
        }
    }

    private static void list(Call call) {
        boolean withCode = false;
        byte[] pattern = null;
        for (int i = 2; i < call.count(); i++) {
            if (!withCode && call.keyword(i).equals("WITHCODE")) {
                withCode = true;
            } else if (pattern != null || !call.keyword(i).equals("LIBRARYNAME")) {
                throw new CommandException(
                        "ERR Unknown argument " + Text.excerpt(call.argument(i)));
            } else if (++i == call.count()) {
                throw new CommandException("ERR library name argument was not given");
            } else {
                pattern = lowerCase(Text.of(call.argument(i)));
            }
        }
        writeLibraries(call, pattern, withCode);
    }

    private static void writeLibraries(Call call, byte @Nullable [] pattern, boolean withCode) {
        var stored = new StoredLibraries(call.keyspace());
        ReplyBuffer reply = call.reply();
        long start = reply.mark();
        long[] count = {0};
        stored.forEach(library -> {
            if (pattern == null || Glob.matches(pattern, lowerCase(library.name()))) {
                writeLibrary(reply, library, withCode ? stored.code(library.name()) : null);
                count[0]++;
            }
        });
        reply.insert(start, () -> reply.array(count[0]));
    }

    private static void writeLibrary(ReplyBuffer reply, Library library, byte @Nullable [] code) {
        reply.map(code == null ? 3 : 4);
        List.of("library_name", library.name(), "engine", ENGINE, "functions").forEach(reply::bulk);
        reply.array(library.functions().size());
        for (Declaration function : library.functions()) {
            String description = function.description();
            reply.map(3);
            List.of("name", function.name(), "description").forEach(reply::bulk);
            reply.bulk(description == null ? null : Text.bytes(description));
            reply.bulk("flags");
            reply.set(function.flags().size());
            function.flags().forEach(reply::status);
        }
        if (code != null) {
            reply.bulk("library_code");
            reply.bulk(code);
        }
    }

    private static void dump(Call call) {
        var stored = new StoredLibraries(call.keyspace());
        var codes = new ArrayList<byte[]>();
        stored.forEach(library -> {
            codes.add(stored.code(library.name()));
            call.reserve(codes.getLast().length);
        });
        call.reply().bulk(Payloads.ofLibraries(codes));
    }

    private void stats(Call call) {
        var sizes = new IntSummaryStatistics();
        new StoredLibraries(call.keyspace())
                .forEach(library -> sizes.accept(library.functions().size()));
        ReplyBuffer reply = call.reply();
        reply.map(2);
        reply.bulk("running_script");
        busyScripts.describeFunction(reply);
        reply.bulk("engines");
        reply.map(1);
        reply.bulk(ENGINE);
        reply.map(2);
        reply.bulk("libraries_count");
        reply.integer(sizes.getCount());
        reply.bulk("functions_count");
        reply.integer(sizes.getSum());
    }

    /** Parses an optional last keyword. The first choice is the default. */
    private static String lastOption(Call call, int index, List<String> choices, String error) {
        if (call.count() > index + 1) {
            throw CommandException.subcommandSyntax(call.request());
        }
        String option = call.count() > index ? call.keyword(index) : choices.getFirst();
        if (!choices.contains(option)) {
            throw new CommandException(error);
        }
        return option;
    }

    private static byte[] lowerCase(String text) {
        return Text.bytes(text.toLowerCase(Locale.ROOT));
    }

    private Functions functions() {
        return Objects.requireNonNull(functions, "admission has checked this");
    }
}
