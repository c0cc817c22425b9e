package dev.logkv.server.type.zset;

import static dev.logkv.server.command.Permission.READ;
import static dev.logkv.server.command.Permission.WRITE;

import dev.logkv.server.command.Call;
import dev.logkv.server.command.KeyPositions;
import dev.logkv.server.command.Rows;
import dev.logkv.server.keyspace.Item;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.Numbers;
import dev.logkv.server.type.member.MemberCommands;
import dev.logkv.server.type.member.MemberTable;
import dev.logkv.server.type.member.SetAlgebra;
import dev.logkv.server.type.member.Union;
import dev.logkv.server.type.set.SetValue;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.DoubleBinaryOperator;

/**
 * One union, intersection or difference of sorted sets. An input may also be a set, whose members
 * have the score 1.
 */
final class SortedSetAlgebra {

    private enum Operation {
        UNION,
        INTER,
        DIFF
    }

    private enum Output {
        REPLY,
        STORE,
        CARDINALITY
    }

    private record Input(MemberTable table, double weight) {

        /** Returns the weighted score of one of the table's entries, or 0 instead of NaN. */
        double scoreOf(MemberTable.Entry entry) {
            return zeroIfNaN(
                    weight * (table instanceof SortedSetValue ? SortedSetValue.scoreOf(entry) : 1));
        }

        /** Returns the unweighted score of a member, or NaN if it is absent. */
        double find(byte[] member) {
            if (table instanceof SortedSetValue set) {
                return set.score(member);
            }
            return table.contains(member) ? 1 : Double.NaN;
        }
    }

    private final Call call;
    private final Operation operation;
    private final List<Input> inputs = new ArrayList<>();
    private DoubleBinaryOperator aggregate = SortedSetAlgebra::sum;
    private boolean withScores;
    private long limit = Long.MAX_VALUE;

    private SortedSetAlgebra(Call call, Operation operation, Output output) {
        this.call = call;
        this.operation = operation;
        parseOptions(readInputs(output == Output.STORE ? 2 : 1), output);
        if (operation != Operation.DIFF) {
            // Redis also aggregates in this order, on which the rounding of a sum depends.
            inputs.sort(Comparator.comparingLong(input -> input.table().size()));
        }
    }

    static void declare(Rows group) {
        String keys = "numkeys key [key ...]";
        String weights = " [WEIGHTS weight [weight ...]] [AGGREGATE <SUM | MIN | MAX>]";
        KeyPositions counted = KeyPositions.counted(1);
        group.read("zunion", -3, keys + weights + " [WITHSCORES]")
                .keys(counted, READ)
                .ordinary()
                .runs(call -> new SortedSetAlgebra(call, Operation.UNION, Output.REPLY).reply());
        group.grow("zunionstore", -4, "destination " + keys + weights)
                .keys(KeyPositions.FIRST.andCounted(2), WRITE, READ)
                .ordinary()
                .runs(call -> new SortedSetAlgebra(call, Operation.UNION, Output.STORE).store());
        group.read("zinter", -3, keys + weights + " [WITHSCORES]")
                .keys(counted, READ)
                .ordinary()
                .runs(call -> new SortedSetAlgebra(call, Operation.INTER, Output.REPLY).reply());
        group.grow("zinterstore", -4, "destination " + keys + weights)
                .keys(KeyPositions.FIRST.andCounted(2), WRITE, READ)
                .ordinary()
                .runs(call -> new SortedSetAlgebra(call, Operation.INTER, Output.STORE).store());
        group.read("zdiff", -3, keys + " [WITHSCORES]")
                .keys(counted, READ)
                .ordinary()
                .runs(call -> new SortedSetAlgebra(call, Operation.DIFF, Output.REPLY).reply());
        group.grow("zdiffstore", -4, "destination " + keys)
                .keys(KeyPositions.FIRST.andCounted(2), WRITE, READ)
                .ordinary()
                .runs(call -> new SortedSetAlgebra(call, Operation.DIFF, Output.STORE).store());
        group.read("zintercard", -3, keys + " [LIMIT limit]")
                .keys(counted, READ)
                .ordinary()
                .runs(call ->
                        new SortedSetAlgebra(call, Operation.INTER, Output.CARDINALITY).count());
    }

    private void reply() {
        var result = new ArrayList<Scored>();
        compute(entry -> {
            MemberCommands.reserve(call, entry.member());
            result.add(entry);
        });
        result.sort(Scored.ORDER);
        ScoredReply.of(call, withScores)
                .write(writer -> {
                    result.forEach(writer);
                    return result.size();
                });
    }

    private void store() {
        if (operation == Operation.UNION) {
            MemberCommands.expectUnion(call, tables());
        }
        MemberCommands.store(
                call,
                draft -> {
                    var result = new SortedSetValue(draft);
                    compute(entry -> result.add(entry.member(), entry.score()));
                });
    }

    private void count() {
        call.reply().integer(SetAlgebra.intersection(tables(), limit, _ -> {}));
    }

    /** Visits each member of the result once, in any order. */
    private void compute(Consumer<Scored> visitor) {
        Input first = inputs.getFirst();
        switch (operation) {
            case UNION ->
                    Union.forEach(
                            inputs.stream()
                                    .map(input -> new Union.Input(input.table(), input::scoreOf))
                                    .toList(),
                            aggregate,
                            (member, score) -> visitor.accept(new Scored(member, score)));
            case INTER -> first.table().forEach(entry -> intersect(entry, visitor));
            case DIFF ->
                    SetAlgebra.difference(
                            tables(),
                            entry ->
                                    visitor.accept(
                                            new Scored(entry.member(), first.scoreOf(entry))));
        }
    }

    /** Visits an entry of the smallest input if all the others have its member. */
    private void intersect(MemberTable.Entry entry, Consumer<Scored> visitor) {
        double score = inputs.getFirst().scoreOf(entry);
        for (Input other : inputs.subList(1, inputs.size())) {
            double found = other.find(entry.member());
            if (Double.isNaN(found)) {
                return;
            }
            score = aggregate.applyAsDouble(score, other.weight() * found);
        }
        visitor.accept(new Scored(entry.member(), score));
    }

    private List<MemberTable> tables() {
        return inputs.stream().map(Input::table).toList();
    }

    /**
     * Looks up the input keys that follow the {@code numkeys} argument, and returns the argument
     * index after them.
     */
    private int readInputs(int countIndex) {
        long count = call.integer(countIndex);
        if (count < 1) {
            throw new CommandException(
                    "ERR at least 1 input key is needed for '"
                            + call.command().name()
                            + "' command");
        }
        if (count >= call.count() - countIndex) {
            throw CommandException.syntax();
        }
        for (int i = 1; i <= count; i++) {
            Item item = SetAlgebra.retain(call, call.item(countIndex + i));
            MemberTable table =
                    switch (item.type()) {
                        case SET -> new SetValue(item);
                        case ZSET, NONE -> new SortedSetValue(item);
                        case STRING, HASH, LIST, STREAM, JSON -> throw CommandException.wrongType();
                    };
            inputs.add(new Input(table, 1));
        }
        return countIndex + 1 + inputs.size();
    }

    private void parseOptions(int from, Output output) {
        boolean weighted = operation != Operation.DIFF && output != Output.CARDINALITY;
        for (int i = from; i < call.count(); i++) {
            String option = call.keyword(i);
            if (option.equals("WEIGHTS") && weighted && i + inputs.size() < call.count()) {
                for (int input = 0; input < inputs.size(); input++) {
                    double weight =
                            Numbers.parseDouble(
                                    call.argument(++i), "ERR weight value is not a float");
                    inputs.set(input, new Input(inputs.get(input).table(), weight));
                }
            } else if (option.equals("AGGREGATE") && weighted) {
                aggregate = aggregate(call.keyword(++i));
            } else if (option.equals("WITHSCORES") && output == Output.REPLY) {
                withScores = true;
            } else if (option.equals("LIMIT") && output == Output.CARDINALITY) {
                limit = MemberCommands.limit(call, ++i);
            } else {
                throw CommandException.syntax();
            }
        }
    }

    /**
     * Returns the function for an {@code AGGREGATE} option. Unlike {@link Math#min} and {@link
     * Math#max}, {@code MIN} and {@code MAX} ignore a second operand that is NaN.
     */
    private static DoubleBinaryOperator aggregate(String name) {
        return switch (name) {
            case "SUM" -> SortedSetAlgebra::sum;
            case "MIN" -> (current, next) -> next < current ? next : current;
            case "MAX" -> (current, next) -> next > current ? next : current;
            default -> throw CommandException.syntax();
        };
    }

    private static double sum(double current, double next) {
        return zeroIfNaN(current + next);
    }

    private static double zeroIfNaN(double score) {
        return Double.isNaN(score) ? 0 : score;
    }
}
