package dev.logkv.lua;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.logkv.server.spi.Interpreter;
import dev.logkv.server.spi.ReplyReader;
import java.lang.System.Logger.Level;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Implements the Lua library {@code redis}, with which scripts run commands, build replies and log.
 * Valkey's scripts know the same table as {@code server}.
 */
final class RedisLibrary {
    private static final System.Logger LOG = System.getLogger(RedisLibrary.class.getName());

    /** The levels of {@code redis.log}, by their numbers. */
    private static final List<Level> LEVELS =
            List.of(Level.TRACE, Level.DEBUG, Level.INFO, Level.WARNING);

    private static final int LOG_BYTES_MAX = 1024;
    private static final int REPLICATE_ALL = 3;

    private final Interpreter.Limits limits;
    private Interpreter.@Nullable Invocation invocation;
    private boolean usesResp3;

    RedisLibrary(Interpreter.Limits limits) {
        this.limits = limits;
    }

    void define(Machine machine) {
        machine.define("call", lua -> call(lua, true));
        machine.define("pcall", lua -> call(lua, false));
        machine.define("acl_check_cmd", this::checkPermission);
        machine.define("setresp", this::setProtocol);
        machine.define("error_reply", RedisLibrary::errorReply);
        machine.define("status_reply", RedisLibrary::statusReply);
        machine.define("sha1hex", RedisLibrary::sha1);
        machine.define("set_repl", RedisLibrary::setReplication);
        machine.define("replicate_commands", lua -> result(lua, true));
        machine.define("breakpoint", lua -> result(lua, false));
        machine.define("debug", _ -> 0);

        Stack lua = machine.main();
        number(lua, "REPL_NONE", "REPL_AOF", "REPL_REPLICA", "REPL_ALL");
        lua.getField("REPL_REPLICA");
        lua.setField("REPL_SLAVE");
        defineCommon(machine);
    }

    /**
     * Defines the members of {@code redis} that are also available during {@code FUNCTION LOAD}:
     * logging and the version constants.
     */
    static void defineCommon(Machine machine) {
        machine.define("log", RedisLibrary::log);
        Stack lua = machine.main();
        number(lua, "LOG_DEBUG", "LOG_VERBOSE", "LOG_NOTICE", "LOG_WARNING");
        lua.push("logkv");
        lua.setField("SERVER_NAME");
        // Valkey 7.2 has the commands of Redis 7.2, so a script can rely on either version.
        for (String name : List.of("REDIS_VERSION", "VALKEY_VERSION")) {
            lua.push("7.2.11");
            lua.setField(name);
            lua.push(0x07_02_0b);
            lua.setField(name + "_NUM");
        }
    }

    /** Pops the library's table, and stores it under both of its names in the table below it. */
    static void install(Stack lua) {
        lua.setField("redis");
        lua.getField("redis");
        lua.setField("server");
    }

    void reset(Interpreter.@Nullable Invocation invocation) {
        this.invocation = invocation;
        usesResp3 = false;
    }

    boolean usesResp3() {
        return usesResp3;
    }

    /**
     * Defines the named constants, with the values 0, 1, 2 and so on, in the table on top of the
     * stack.
     */
    private static void number(Stack lua, String... names) {
        for (int i = 0; i < names.length; i++) {
            lua.push(i);
            lua.setField(names[i]);
        }
    }

    private int call(Stack lua, boolean raises) {
        byte[][] request = takeRequest(lua);
        boolean failed = request == null;
        if (request != null) {
            ByteBuffer reply = Objects.requireNonNull(invocation).call(request, usesResp3);
            failed = new ReplyToLua(lua, reply).push() == ReplyReader.Type.ERROR;
        }
        if (failed && raises) {
            throw LuaError.ofTop();
        }
        return 1;
    }

    private int checkPermission(Stack lua) {
        byte[][] request = takeRequest(lua);
        if (request == null) {
            throw LuaError.ofTop();
        }
        ByteBuffer reply = Objects.requireNonNull(invocation).mayCall(request);
        if (reply.get(reply.position()) == '-') {
            throw error(lua, "Invalid command passed to redis.acl_check_cmd()");
        }
        return result(lua, reply.get(reply.position() + 1) == '1');
    }

    /**
     * Pops the arguments, and returns them as a Redis command. If they are invalid, pushes an error
     * and returns null.
     */
    private byte @Nullable [][] takeRequest(Stack lua) {
        byte[][] request = new byte[lua.size()][];
        if (request.length == 0) {
            pushError(lua, "ERR Please specify at least one argument for this redis lib call");
            return null;
        }
        long totalBytes = 0;
        for (int i = 1; i <= request.length; i++) {
            Type type = lua.type(i);
            if (type == Type.STRING) {
                totalBytes += lua.length(i);
                if (totalBytes > limits.transferBytes()) {
                    throw Guard.exceeded(
                            "limit of " + limits.transferBytes() + " bytes for a command");
                }
                request[i - 1] = lua.toBytes(i);
            } else if (type == Type.NUMBER) {
                request[i - 1] = Numbers.toShortText(lua.toNumber(i)).getBytes(ISO_8859_1);
            } else {
                pushError(lua, "ERR Lua redis lib command arguments must be strings or integers");
                return null;
            }
        }
        lua.resize(0);
        return request;
    }

    private int setProtocol(Stack lua) {
        if (lua.size() != 1) {
            throw error(lua, "redis.setresp() requires one argument.");
        }
        int version = (int) lua.toNumber(1);
        if (version != 2 && version != 3) {
            throw error(lua, "RESP version must be 2 or 3.");
        }
        usesResp3 = version == 3;
        return 0;
    }

    private static int errorReply(Stack lua) {
        if (hasOneString(lua)) {
            String text = lua.toText(1);
            pushError(lua, text.startsWith("-") ? text.substring(1) : text);
        }
        return 1;
    }

    private static int statusReply(Stack lua) {
        if (hasOneString(lua)) {
            lua.pushTable(0, 1);
            lua.pushCopy(1);
            lua.setField("ok");
        }
        return 1;
    }

    /**
     * Returns whether there is exactly one argument and it is a string. If not, also pushes an
     * error.
     */
    private static boolean hasOneString(Stack lua) {
        if (lua.size() == 1 && lua.type(1) == Type.STRING) {
            return true;
        }
        pushError(lua, "ERR wrong number or type of arguments");
        return false;
    }

    private static int sha1(Stack lua) {
        if (lua.size() != 1) {
            throw error(lua, "wrong number of arguments");
        }
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-1");
            digest.update(lua.toSegment(1).asByteBuffer());
            lua.push(HexFormat.of().formatHex(digest.digest()));
            return 1;
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-1", e);
        }
    }

    private static int log(Stack lua) {
        if (lua.size() < 2) {
            throw error(lua, "redis.log() requires two arguments or more.");
        } else if (!lua.isNumeric(1)) {
            throw error(lua, "First argument must be a number (log level).");
        }
        int level = (int) lua.toNumber(1);
        if (level < 0 || level >= LEVELS.size()) {
            throw error(lua, "Invalid debug level.");
        }
        LOG.log(LEVELS.get(level), () -> "script: " + logMessage(lua));
        return 0;
    }

    /** Joins the arguments into one line of bounded length. */
    private static String logMessage(Stack lua) {
        Output message = lua.guard().newOutput();
        for (int i = 2; i <= lua.size() && message.size() < LOG_BYTES_MAX; i++) {
            if (lua.isText(i)) {
                MemorySegment part = lua.toSegment(i);
                message.put(i == 2 ? "" : " ");
                message.put(part, 0, Math.min(part.byteSize(), LOG_BYTES_MAX - message.size()));
            }
        }
        return new String(message.toArray(), UTF_8).replaceAll("\\p{Cc}", " ");
    }

    /**
     * Implements {@code redis.set_repl}, which only validates its argument, because all effects of
     * a script are always replicated.
     */
    private static int setReplication(Stack lua) {
        if (lua.size() != 1) {
            throw error(lua, "redis.set_repl() requires two arguments.");
        } else if (((int) lua.toNumber(1) & ~REPLICATE_ALL) != 0) {
            throw error(
                    lua,
                    "Invalid replication flags. Use REPL_AOF, REPL_REPLICA, REPL_ALL or REPL_NONE.");
        }
        return 0;
    }

    private static int result(Stack lua, boolean value) {
        lua.push(value);
        return 1;
    }

    static LuaError error(Stack lua, String message) {
        pushError(lua, "ERR " + message);
        return LuaError.ofTop();
    }

    /**
     * Pushes an error table. The first word of the text is the error code, except that a text of
     * only one word is prefixed with the code {@code ERR}.
     */
    static void pushError(Stack lua, String text) {
        int space = text.indexOf(' ');
        String code = space < 0 ? "ERR" : text.substring(0, space);
        lua.pushTable(0, 0);
        lua.push(code + " " + ReplyEncoder.trimLineBreaks(text.substring(space + 1)));
        lua.setField("err");
    }
}
