package dev.logkv.server.script;

import dev.logkv.server.command.Call;
import dev.logkv.server.command.Flag;
import dev.logkv.server.lane.Execution;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.Text;
import dev.logkv.server.spi.Interpreter;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * What the optional first line of a script declares, as in {@code #!lua flags=no-writes}. For a
 * function, the length is that of its library's first line, and the flags are the function's own.
 *
 * @param length the length of that line without its line break; 0 if the script has none
 */
record ScriptHeader(int length, Collection<String> flags) {
    private static final String FLAGS = "flags=";

    static ScriptHeader of(byte[] source) {
        if (source.length < 2 || source[0] != '#' || source[1] != '!') {
            return new ScriptHeader(0, Set.of());
        }
        String text = Text.of(source);
        int length = text.indexOf('\n');
        if (length < 0) {
            throw new CommandException("ERR Invalid script shebang");
        }
        List<String> words = List.of(text.substring(0, length).split("\\s+"));
        if (!words.getFirst().equals("#!lua")) {
            throw unknown("Unexpected engine in script shebang", words.getFirst());
        }
        var flags = new HashSet<String>();
        for (String option : words.subList(1, words.size())) {
            if (!option.startsWith(FLAGS)) {
                throw unknown("Unknown lua shebang option", option);
            }
            for (String flag : option.substring(FLAGS.length()).split(",")) {
                if (!flag.isEmpty() && !Interpreter.FLAGS.contains(flag)) {
                    throw unknown("Unexpected flag in script shebang", flag);
                }
                flags.add(flag);
            }
        }
        return new ScriptHeader(length, flags);
    }

    /**
     * Returns the source without the header line. The line break is kept, to preserve line numbers.
     */
    byte[] code(byte[] source) {
        return length == 0 ? source : Arrays.copyOfRange(source, length, source.length);
    }

    /**
     * Fails unless a command may run the script, and returns whether the script must not write. A
     * script whose header line lacks {@code no-writes} counts as writing. Of the flags that lift
     * Redis's restrictions, only {@code allow-oom} has an effect.
     */
    boolean begin(Call call) {
        boolean readOnly = call.command().has(Flag.READONLY);
        boolean noWrites = flags.contains("no-writes");
        if (flags.contains("no-cluster") && call.keyspace().isClustered()) {
            throw new CommandException(
                    "ERR Can not run script on cluster, 'no-cluster' flag is set.");
        }
        if (readOnly && length > 0 && !noWrites) {
            throw new CommandException(
                    "ERR Can not execute a script with write flag using *_ro command.");
        }
        Execution.of(call).beginScript(flags.contains("allow-oom"));
        return readOnly || noWrites;
    }

    private static CommandException unknown(String problem, String word) {
        return new CommandException("ERR " + problem + ": " + Text.excerpt(Text.bytes(word)));
    }
}
