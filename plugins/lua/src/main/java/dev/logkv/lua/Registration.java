package dev.logkv.lua;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.logkv.server.spi.Interpreter;
import dev.logkv.server.spi.Interpreter.Declaration;
import java.util.HashSet;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** Parses the arguments of one call of {@code redis.register_function}. */
final class Registration {
    /** The Lua stack index at which {@link #parse} leaves the callback. */
    static final int CALLBACK = 2;

    private final Stack lua;
    private final LongConsumer charge;
    private final Set<String> flags = new HashSet<>();
    private @Nullable String name;
    private @Nullable String description;

    /**
     * Creates a parser for the arguments on a stack.
     *
     * @param charge called with the size of each string before it is copied to the Java heap; may
     *     throw to enforce a limit
     */
    Registration(Stack lua, LongConsumer charge) {
        this.lua = lua;
        this.charge = charge;
    }

    Declaration parse() {
        if (lua.size() == 2) {
            name = text(1, "first argument to %s must be a string");
            require(lua.type(2) == Type.FUNCTION, "second argument to %s must be a function");
        } else {
            require(lua.size() == 1, "wrong number of arguments to %s");
            parseTable();
        }
        require(name != null, "%s must get a function name argument");
        require(lua.type(CALLBACK) == Type.FUNCTION, "%s must get a callback argument");
        String given = Objects.requireNonNull(name);
        require(Interpreter.NAME.matcher(given).matches(), Interpreter.INVALID_NAME);
        return new Declaration(
                given, description, Interpreter.FLAGS.stream().filter(flags::contains).toList());
    }

    private void parseTable() {
        require(
                lua.type(1) == Type.TABLE,
                "calling %s with a single argument is only applicable to Lua table (representing named arguments).");
        // Reserve the stack slot for the callback.
        lua.pushNil();
        lua.pushCopy(1);
        for (lua.pushNil(); lua.next(); lua.pop(1)) {
            // Reading a numeric key as text converts it in place, which would break lua.next().
            // That is harmless, because such a key is rejected below.
            String key = text(-2, "named argument key given to %s is not a string");
            switch (key.toLowerCase(Locale.ROOT)) {
                case "function_name" ->
                        name = text(-1, "function_name argument given to %s must be a string");
                case "description" ->
                        description = text(-1, "description argument given to %s must be a string");
                case "callback" -> parseCallback();
                case "flags" -> parseFlags();
                default -> throw error("unknown argument given to %s");
            }
        }
    }

    private void parseCallback() {
        require(lua.type(-1) == Type.FUNCTION, "callback argument given to %s must be a function");
        lua.remove(CALLBACK);
        lua.pushCopy(-1);
        lua.insert(CALLBACK);
    }

    private void parseFlags() {
        require(
                lua.type(-1) == Type.TABLE,
                "flags argument to %s must be a table representing function flags");
        for (int i = 1; lua.getElement(-1, i) != Type.NIL; i++) {
            String flag = text(-1, "unknown flag given").toLowerCase(Locale.ROOT);
            require(Interpreter.FLAGS.contains(flag), "unknown flag given");
            flags.add(flag);
            lua.pop(1);
        }
        lua.pop(1);
    }

    private String text(int index, String problem) {
        require(lua.isText(index), problem);
        charge.accept(lua.toSegment(index).byteSize());
        return new String(lua.toBytes(index), ISO_8859_1);
    }

    private void require(boolean condition, String problem) {
        if (!condition) {
            throw error(problem);
        }
    }

    private LuaError error(String problem) {
        return RedisLibrary.error(lua, problem.replace("%s", "redis.register_function"));
    }
}
