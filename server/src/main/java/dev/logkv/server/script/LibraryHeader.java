package dev.logkv.server.script;

import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.InlineRequest;
import dev.logkv.server.resp.ProtocolException;
import dev.logkv.server.resp.Text;
import dev.logkv.server.spi.Interpreter;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/**
 * The first line of a library, as in {@code #!lua name=mylib}.
 *
 * @param length the length of that line without its line break
 */
record LibraryHeader(String name, int length) {
    private static final String NAME = "name=";
    private static final String INVALID = "ERR Invalid library metadata";

    /** The maximum length of the header line, which bounds the memory for parsing it. */
    private static final int LINE_BYTES_MAX = 64 << 10;

    static LibraryHeader of(byte[] source) {
        String start = Text.of(Arrays.copyOf(source, Math.min(source.length, LINE_BYTES_MAX)));
        if (!start.startsWith("#!")) {
            throw new CommandException("ERR Missing library metadata");
        }
        int length = start.indexOf('\n');
        if (length < 0) {
            throw new CommandException(INVALID);
        }
        List<byte[]> words = words(start.substring(0, length));
        String name = nameIn(words.subList(1, words.size()));
        String engine = Text.excerpt(words.getFirst()).substring(2);
        if (!engine.equalsIgnoreCase("lua")) {
            throw new CommandException("ERR Engine '" + engine + "' not found");
        }
        return new LibraryHeader(name, length);
    }

    private static List<byte[]> words(String line) {
        try {
            return List.of(InlineRequest.split(line));
        } catch (ProtocolException _) {
            throw new CommandException(INVALID);
        }
    }

    private static String nameIn(List<byte[]> options) {
        String name = null;
        for (byte[] option : options) {
            if (!Text.excerpt(option).toLowerCase(Locale.ROOT).startsWith(NAME)) {
                throw new CommandException(
                        "ERR Invalid metadata value given: " + Text.excerpt(option));
            }
            if (name != null) {
                throw new CommandException(
                        "ERR Invalid metadata value, name argument was given multiple times");
            }
            name = Text.of(option).substring(NAME.length());
        }
        if (name == null) {
            throw new CommandException("ERR Library name was not given");
        }
        if (!Interpreter.NAME.matcher(name).matches()) {
            throw new CommandException("ERR " + Interpreter.INVALID_NAME);
        }
        return name;
    }
}
