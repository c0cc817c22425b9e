package dev.logkv.server.control.table;

import dev.logkv.server.command.Command;
import dev.logkv.server.command.Permission;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Derives Redis's key flags, which say what a command does to a key, from the permission that the
 * key needs. A written key gets {@code update}, unless this class's tables list other flags for the
 * command. Only {@code COMMAND} reports the flags; the server itself uses the permissions.
 */
final class KeyFlags {
    /** The flags of the keys that are only written, by command. */
    private static final Map<String, String> WRITTEN =
            byCommand(
                    Map.of(
                            "OW insert",
                            "msetnx renamenx setnx",
                            "OW update",
                            "bitop copy georadius georadiusbymember geosearchstore mset msetex psetex rename restore sdiffstore set setex sinterstore sort sunionstore zdiffstore zinterstore zrangestore zunionstore",
                            "RM delete",
                            "del delifeq unlink",
                            "RW delete",
                            "delex hdel kv.del kv.delrange lrem ltrim srem xautoclaim xdel xdelex xgroup|delconsumer xgroup|destroy xtrim zrem zremrangebylex zremrangebyrank zremrangebyscore",
                            "RW insert",
                            "append blmove brpoplpush hsetnx linsert lmove lpush lpushx pfadd rpoplpush rpush rpushx sadd smove xgroup|create xgroup|createconsumer",
                            "RW update delete",
                            "xackdel"));

    /** The flags of the keys that are read and written, by command. */
    private static final Map<String, String> READ_AND_WRITTEN =
            byCommand(
                    Map.of(
                            "RW access delete",
                            "blmove blmpop blpop brpop brpoplpush bzmpop bzpopmax bzpopmin getdel hgetdel lmove lmpop lpop rename renamenx rpop rpoplpush smove spop zmpop zpopmax zpopmin",
                            "RW access insert",
                            "pfmerge"));

    private KeyFlags() {}

    /** Returns the flags of one key of a request. The index counts keys, not arguments. */
    static List<String> of(Command command, byte[][] request, int index) {
        String name = command.name();
        Permission permission = command.access().permissions().of(request, index);
        return words(
                switch (permission) {
                    case ANY -> "RO";
                    // As in Redis, the reads of a HyperLogLog may change its encoding or its cache.
                    case READ -> name.matches("pfcount|pfdebug") ? "RW access" : "RO access";
                    case WRITE -> WRITTEN.getOrDefault(name, "RW update");
                    case READ_WRITE -> READ_AND_WRITTEN.getOrDefault(name, "RW access update");
                });
    }

    /**
     * Returns the flags of a command's key at an index, for {@code COMMAND INFO}. Where the flags
     * depend on the request's options, it returns all that are possible.
     */
    static List<String> of(Command command, int index) {
        return switch (command.name()) {
            case "set", "bitfield" -> words("RW access update variable_flags");
            default -> of(command, new byte[0][], index);
        };
    }

    private static Map<String, String> byCommand(Map<String, String> commandsByFlags) {
        var table = new HashMap<String, String>();
        commandsByFlags.forEach(
                (flags, names) -> words(names).forEach(name -> table.put(name, flags)));
        return table;
    }

    private static List<String> words(String text) {
        return List.of(text.split(" ", -1));
    }
}
