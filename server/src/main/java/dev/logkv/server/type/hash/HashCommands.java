package dev.logkv.server.type.hash;

import static dev.logkv.server.command.Flag.FAST;
import static dev.logkv.server.command.Permission.ANY;
import static dev.logkv.server.command.Permission.READ;
import static dev.logkv.server.command.Permission.READ_WRITE;
import static dev.logkv.server.command.Permission.WRITE;

import dev.logkv.server.command.Call;
import dev.logkv.server.command.CommandTable;
import dev.logkv.server.command.Group;
import dev.logkv.server.command.Rows;
import dev.logkv.server.command.ScanOptions;
import dev.logkv.server.keyspace.Type;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.LongDouble;
import dev.logkv.server.resp.Numbers;
import dev.logkv.server.type.member.MemberCommands;
import dev.logkv.server.type.member.MemberElements;
import dev.logkv.server.type.member.MemberTable;
import dev.logkv.server.type.member.RandomMembers;
import java.util.function.Function;

/** The commands on hashes. */
public final class HashCommands {
    private HashCommands() {}

    public static void declare(CommandTable table) {
        Rows group = table.group(Group.HASH);
        String pairs = "key field value [field value ...]";
        group.read("hget", 3, "key field")
                .key(READ)
                .ordinary(FAST)
                .reads(MemberElements.named(2, 2, 1))
                .runs(call -> call.reply().bulk(hash(call).get(call.argument(2))));
        group.read("hmget", -3, "key field [field ...]")
                .key(READ)
                .ordinary(FAST)
                .reads(MemberElements.named(2, -1, 1))
                .runs(HashCommands::hmget);
        group.read("hgetall", 2, "key").key(READ).ordinary().runs(HashCommands::hgetall);
        group.read("hkeys", 2, "key")
                .key(READ)
                .ordinary()
                .runs(call -> list(call, MemberTable.Entry::member));
        group.read("hvals", 2, "key")
                .key(READ)
                .ordinary()
                .runs(call -> list(call, MemberTable.Entry::value));
        group.read("hlen", 2, "key").key(ANY).ordinary(FAST).runs(HashCommands::hlen);
        group.read("hexists", 3, "key field")
                .key(ANY)
                .ordinary(FAST)
                .reads(MemberElements.named(2, 2, 1))
                .runs(call -> call.reply().integer(hash(call).contains(call.argument(2))));
        group.read("hstrlen", 3, "key field")
                .key(ANY)
                .ordinary(FAST)
                .reads(MemberElements.named(2, 2, 1))
                .runs(HashCommands::hstrlen);
        group.read("hrandfield", -2, "key [count [WITHVALUES]]")
                .key(READ)
                .ordinary()
                .runs(HashCommands::hrandfield);
        group.read("hscan", -3, MemberCommands.SCAN_SYNTAX + " [NOVALUES]")
                .key(READ)
                .ordinary()
                .runs(call ->
                        MemberCommands.scan(
                                call,
                                HashCommands::hash,
                                ScanOptions.Extra.NOVALUES,
                                MemberTable.Entry::value));
        group.grow("hset", -4, pairs)
                .key(WRITE)
                .ordinary(FAST)
                .reads(MemberElements.named(2, -2, 2))
                .runs(call -> call.reply().integer(setAll(call)));
        group.grow("hmset", -4, pairs)
                .key(WRITE)
                .ordinary(FAST)
                .reads(MemberElements.named(2, -2, 2))
                .runs(HashCommands::hmset);
        group.grow("hsetnx", 4, "key field value")
                .key(WRITE)
                .ordinary(FAST)
                .reads(MemberElements.named(2, 2, 1))
                .runs(HashCommands::hsetnx);
        group.grow("hincrby", 4, "key field increment")
                .key(READ_WRITE)
                .ordinary(FAST)
                .reads(MemberElements.named(2, 2, 1))
                .runs(HashCommands::hincrby);
        group.grow("hincrbyfloat", 4, "key field increment")
                .key(READ_WRITE)
                .ordinary(FAST)
                .reads(MemberElements.named(2, 2, 1))
                .runs(HashCommands::hincrbyfloat);
        group.write("hdel", -3, "key field [field ...]")
                .key(WRITE)
                .ordinary(FAST)
                .reads(MemberElements.named(2, -1, 1))
                .runs(call -> MemberCommands.remove(call, hash(call)));
        FieldExpiryCommands.declare(group);
    }

    private static void hlen(Call call) {
        call.reply().integer(new HashValue(call.header(1).require(Type.HASH)).size());
    }

    private static void hmget(Call call) {
        HashValue hash = hash(call);
        call.reply().array(call.count() - 2L);
        for (byte[] field : call.arguments(2)) {
            call.reply().bulk(hash.get(field));
        }
    }

    private static void hgetall(Call call) {
        HashValue hash = hash(call);
        call.reply().map(hash.size());
        hash.forEach(entry -> {
            call.reply().bulk(entry.member());
            call.reply().bulk(entry.value());
        });
    }

    private static void list(Call call, Function<MemberTable.Entry, byte[]> part) {
        HashValue hash = hash(call);
        call.reply().array(hash.size());
        hash.forEach(entry -> call.reply().bulk(part.apply(entry)));
    }

    private static void hstrlen(Call call) {
        call.reply().integer(Math.max(0, hash(call).valueLength(call.argument(2))));
    }

    private static void hrandfield(Call call) {
        RandomMembers.run(
                call, HashCommands::hash, "WITHVALUES", entry -> call.reply().bulk(entry.value()));
    }

    private static void hmset(Call call) {
        setAll(call);
        call.reply().ok();
    }

    /**
     * Sets the request's fields, and returns how many are new. As in Redis, setting a field to the
     * value that it has counts as a change.
     */
    private static long setAll(Call call) {
        if (call.count() % 2 != 0) {
            throw CommandException.wrongArity(call.command().name());
        }
        HashValue hash = hash(call);
        long added = 0;
        for (int i = 2; i < call.count(); i += 2) {
            added += hash.put(call.argument(i), call.argument(i + 1)) ? 1 : 0;
        }
        hash.item().save("hset");
        return added;
    }

    private static void hsetnx(Call call) {
        HashValue hash = hash(call);
        boolean absent = !hash.contains(call.argument(2));
        if (absent) {
            hash.put(call.argument(2), call.argument(3));
            hash.item().save("hset");
        }
        call.reply().integer(absent);
    }

    private static void hincrby(Call call) {
        long increment = call.integer(3);
        HashValue hash = hash(call);
        long old = Numbers.parseInteger(digits(call, hash), "ERR hash value is not an integer");
        long sum = Numbers.add(old, increment);
        hash.putKeepingDeadline(call.argument(2), Numbers.digits(sum));
        hash.item().save("hincrby");
        call.reply().integer(sum);
    }

    private static void hincrbyfloat(Call call) {
        LongDouble increment = LongDouble.parse(call.argument(3), Numbers.NOT_A_FLOAT);
        if (increment.isInfinite()) {
            throw new CommandException("ERR value is NaN or Infinity");
        }
        HashValue hash = hash(call);
        byte[] sum =
                LongDouble.parse(digits(call, hash), "ERR hash value is not a float")
                        .plus(increment);
        hash.putKeepingDeadline(call.argument(2), sum);
        hash.item().save("hincrbyfloat");
        call.reply().bulk(sum);
    }

    private static byte[] digits(Call call, HashValue hash) {
        byte[] value = hash.get(call.argument(2));
        return value == null ? Numbers.digits(0) : value;
    }

    static HashValue hash(Call call) {
        return new HashValue(call.item(1, Type.HASH));
    }
}
