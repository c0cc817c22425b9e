package dev.logkv.server.type.set;

import static dev.logkv.server.command.Flag.FAST;
import static dev.logkv.server.command.Permission.ANY;
import static dev.logkv.server.command.Permission.READ;
import static dev.logkv.server.command.Permission.READ_WRITE;
import static dev.logkv.server.command.Permission.WRITE;

import dev.logkv.server.command.Call;
import dev.logkv.server.command.CommandTable;
import dev.logkv.server.command.Flag;
import dev.logkv.server.command.Group;
import dev.logkv.server.command.KeyPositions;
import dev.logkv.server.command.Rows;
import dev.logkv.server.command.ScanOptions;
import dev.logkv.server.keyspace.Type;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.type.member.MemberCommands;
import dev.logkv.server.type.member.MemberElements;
import dev.logkv.server.type.member.MemberTable;
import dev.logkv.server.type.member.RandomMembers;
import dev.logkv.server.type.member.SetAlgebra;
import dev.logkv.server.type.member.Union;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;

/** The commands on sets. */
public final class SetCommands {

    /** An operation that visits each member of its result once. */
    private interface Operation {
        void apply(Call call, List<MemberTable> inputs, Consumer<byte[]> visitor);
    }

    private SetCommands() {}

    public static void declare(CommandTable table) {
        Rows group = table.group(Group.SET);
        String keys = "key [key ...]";
        String members = "key member [member ...]";
        group.read("smembers", 2, "key")
                .key(READ)
                .ordinary()
                .runs(call -> replyAll(call, set(call)));
        group.read("scard", 2, "key")
                .key(ANY)
                .ordinary(FAST)
                .runs(call -> call.reply().integer(call.header(1).require(Type.SET).size()));
        group.read("sismember", 3, "key member")
                .key(ANY)
                .ordinary(FAST)
                .reads(MemberElements.named(2, -1, 1))
                .runs(call -> call.reply().integer(set(call).contains(call.argument(2))));
        group.read("smismember", -3, members)
                .key(READ)
                .ordinary(FAST)
                .reads(MemberElements.named(2, -1, 1))
                .runs(SetCommands::smismember);
        group.read("srandmember", -2, "key [count]")
                .key(READ)
                .ordinary()
                .runs(call -> RandomMembers.run(call, SetCommands::set));
        group.read("sscan", -3, MemberCommands.SCAN_SYNTAX)
                .key(READ)
                .ordinary()
                .runs(call ->
                        MemberCommands.scan(call, SetCommands::set, ScanOptions.Extra.NONE, null));
        group.grow("sadd", -3, members)
                .key(WRITE)
                .ordinary(FAST)
                .reads(MemberElements.named(2, -1, 1))
                .runs(SetCommands::sadd);
        group.write("srem", -3, members)
                .key(WRITE)
                .ordinary(FAST)
                .reads(MemberElements.named(2, -1, 1))
                .runs(call -> MemberCommands.remove(call, set(call)));
        group.write("spop", -2, "key [count]")
                .key(READ_WRITE)
                .ordinary(FAST)
                .runs(SetCommands::spop);
        group.grow("smove", 4, "source destination member")
                .keys(KeyPositions.FIRST_TWO, READ_WRITE, WRITE)
                .ordinary(FAST, Flag.MOVES)
                .runs(SetCommands::smove);
        group.read("sunion", -2, keys)
                .keys(KeyPositions.ALL, READ)
                .ordinary()
                .runs(call -> reply(call, SetCommands::largestFirst));
        group.grow("sunionstore", -3, "destination " + keys)
                .keys(KeyPositions.ALL, WRITE, READ)
                .ordinary()
                .runs(call -> store(call, SetCommands::storedUnion));
        group.read("sdiff", -2, keys)
                .keys(KeyPositions.ALL, READ)
                .ordinary()
                .runs(call -> reply(call, SetCommands::difference));
        group.grow("sdiffstore", -3, "destination " + keys)
                .keys(KeyPositions.ALL, WRITE, READ)
                .ordinary()
                .runs(call -> store(call, SetCommands::difference));
        group.read("sinter", -2, keys)
                .keys(KeyPositions.ALL, READ)
                .ordinary()
                .runs(call -> reply(call, SetCommands::intersection));
        group.grow("sinterstore", -3, "destination " + keys)
                .keys(KeyPositions.ALL, WRITE, READ)
                .ordinary()
                .runs(call -> store(call, SetCommands::intersection));
        group.read("sintercard", -3, "numkeys key [key ...] [LIMIT limit]")
                .keys(KeyPositions.counted(1), READ)
                .ordinary()
                .runs(SetCommands::sintercard);
    }

    private static void union(List<MemberTable> inputs, Consumer<byte[]> visitor) {
        Union.forEach(
                inputs.stream().map(input -> new Union.Input(input, _ -> 0)).toList(),
                Double::sum,
                (member, _) -> visitor.accept(member));
    }

    /**
     * Computes a union with the largest input first, so that a small result keeps that input's
     * member order.
     */
    private static void largestFirst(
            Call call, List<MemberTable> inputs, Consumer<byte[]> visitor) {
        var ordered = new ArrayList<>(inputs);
        MemberTable largest = Collections.max(inputs, Comparator.comparingLong(MemberTable::size));
        ordered.addFirst(ordered.remove(inputs.indexOf(largest)));
        union(ordered, visitor);
    }

    private static void storedUnion(Call call, List<MemberTable> inputs, Consumer<byte[]> visitor) {
        MemberCommands.expectUnion(call, inputs);
        union(inputs, visitor);
    }

    private static void difference(Call call, List<MemberTable> inputs, Consumer<byte[]> visitor) {
        SetAlgebra.difference(inputs, entry -> visitor.accept(entry.member()));
    }

    private static void intersection(
            Call call, List<MemberTable> inputs, Consumer<byte[]> visitor) {
        SetAlgebra.intersection(inputs, Long.MAX_VALUE, visitor);
    }

    private static void smismember(Call call) {
        SetValue set = set(call);
        call.reply().array(call.count() - 2L);
        for (byte[] member : call.arguments(2)) {
            call.reply().integer(set.contains(member));
        }
    }

    private static void sadd(Call call) {
        SetValue set = set(call);
        long added = 0;
        for (byte[] member : call.arguments(2)) {
            added += set.add(member) ? 1 : 0;
        }
        if (added > 0) {
            set.item().save("sadd");
        }
        call.reply().integer(added);
    }

    private static void spop(Call call) {
        if (call.count() > 3) {
            throw CommandException.syntax();
        }
        boolean counted = call.count() == 3;
        long wanted = counted ? call.nonNegative(2) : 1;
        SetValue set = set(call);
        long count = Math.min(wanted, set.size());
        if (!counted) {
            call.reply().bulk(count == 0 ? null : set.pop());
        } else if (count == set.size()) {
            replyAll(call, set);
            set.item().reset(Type.SET);
        } else {
            call.reply().set(count);
            for (long i = 0; i < count; i++) {
                call.reply().bulk(set.pop());
            }
        }
        if (count > 0) {
            set.item().save("spop");
        }
    }

    private static void smove(Call call) {
        SetValue source = set(call);
        if (source.size() == 0) {
            call.reply().integer(0);
            return;
        }
        var destination = new SetValue(call.item(2, Type.SET));
        byte[] member = call.argument(3);
        if (Arrays.equals(call.argument(1), call.argument(2))) {
            call.reply().integer(source.contains(member));
            return;
        }
        boolean removed = source.remove(member);
        if (removed) {
            source.item().save("srem");
            if (destination.add(member)) {
                destination.item().save("sadd");
            }
        }
        call.reply().integer(removed);
    }

    private static void sintercard(Call call) {
        long keys = call.integer(1, 1, Long.MAX_VALUE, "ERR numkeys should be greater than 0");
        if (keys > call.count() - 2) {
            throw new CommandException("ERR Number of keys can't be greater than number of args");
        }
        int end = 2 + (int) keys;
        long limit = Long.MAX_VALUE;
        for (int i = end; i < call.count(); i += 2) {
            if (!call.keyword(i).equals("LIMIT")) {
                throw CommandException.syntax();
            }
            limit = MemberCommands.limit(call, i + 1);
        }
        call.reply().integer(SetAlgebra.intersection(inputs(call, 2, end), limit, _ -> {}));
    }

    private static void reply(Call call, Operation operation) {
        List<MemberTable> inputs = inputs(call, 1, call.count());
        call.reply()
                .countedBulks(
                        reply ->
                                SetValue.inRedisOrder(
                                        members -> operation.apply(call, inputs, members), reply),
                        call.reply()::set);
    }

    private static void store(Call call, Operation operation) {
        List<MemberTable> inputs = inputs(call, 2, call.count());
        MemberCommands.store(
                call, draft -> operation.apply(call, inputs, new SetValue(draft)::addAbsent));
    }

    private static List<MemberTable> inputs(Call call, int from, int to) {
        var inputs = new ArrayList<MemberTable>();
        for (int i = from; i < to; i++) {
            inputs.add(new SetValue(SetAlgebra.retain(call, call.item(i, Type.SET))));
        }
        return inputs;
    }

    private static void replyAll(Call call, SetValue set) {
        call.reply().set(set.size());
        Consumer<Consumer<byte[]>> members =
                visitor -> set.forEach(entry -> visitor.accept(entry.member()));
        if (set.item().isInline()) {
            members.accept(call.reply()::bulk);
        } else {
            SetValue.inRedisOrder(members, call.reply()::bulk);
        }
    }

    private static SetValue set(Call call) {
        return new SetValue(call.item(1, Type.SET));
    }
}
