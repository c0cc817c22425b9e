package dev.logkv.server.script;

import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.Text;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * What the optional first line of a script declares, as in {@code #!lua flags=no-writes}.
 *
 * @param length the length of that line without its line break; 0 if the script has none
 */
record ScriptHeader(int length, boolean noWrites, boolean noCluster) {
    private static final String FLAGS = "flags=";

    /** The flags that Redis knows. Those that lift its restrictions have no effect here. */
    private static final Set<String> KNOWN =
            Set.of("no-writes", "no-cluster", "allow-oom", "allow-stale", "allow-cross-slot-keys");

    static ScriptHeader of(byte[] source) {
        if (source.length < 2 || source[0] != '#' || source[1] != '!') {
            return new ScriptHeader(0, false, false);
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
                if (!flag.isEmpty() && !KNOWN.contains(flag)) {
                    throw unknown("Unexpected flag in script shebang", flag);
                }
                flags.add(flag);
            }
        }
        return new ScriptHeader(length, flags.contains("no-writes"), flags.contains("no-cluster"));
    }

    /** Returns the source without this line. Its line break stays, and so do line numbers. */
    byte[] code(byte[] source) {
        return length == 0 ? source : Arrays.copyOfRange(source, length, source.length);
    }

    /** Returns whether the script has the line, and has thereby declared that it may write. */
    boolean declaresWrites() {
        return length > 0 && !noWrites;
    }

    private static CommandException unknown(String problem, String word) {
        return new CommandException("ERR " + problem + ": " + Text.excerpt(Text.bytes(word)));
    }
}
