package dev.logkv.server.type.zset;

import static dev.logkv.server.command.Flag.FAST;
import static dev.logkv.server.command.Permission.READ;
import static dev.logkv.server.command.Permission.WRITE;

import dev.logkv.server.command.Call;
import dev.logkv.server.command.KeyPositions;
import dev.logkv.server.command.Rows;
import dev.logkv.server.keyspace.Type;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.Text;
import dev.logkv.server.type.Span;
import dev.logkv.server.type.member.MemberCommands;
import java.util.Arrays;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The commands that read, count, store or remove a range of a sorted set. */
final class SortedSetRanges {
    private static final String LIMIT = " [LIMIT offset count]";

    /** A parsed range, which becomes a selection once the set is known. */
    private record Query(Function<SortedSetValue, Selection> selector, boolean withScores) {}

    private SortedSetRanges() {}

    static void declare(Rows group) {
        String general = " start stop [BYSCORE | BYLEX] [REV]" + LIMIT;
        group.read("zrange", -4, "key" + general + " [WITHSCORES]")
                .key(READ)
                .ordinary()
                .ranksIf(SortedSetRanges::startsFarIn)
                .runs(call -> reply(call, null, false));
        group.read("zrevrange", -4, "key start stop [WITHSCORES]")
                .key(READ)
                .ordinary()
                .ranksIf(SortedSetRanges::startsFarIn)
                .runs(call -> reply(call, RangeKind.RANK, true));
        group.read("zrangebyscore", -4, "key min max [WITHSCORES]" + LIMIT)
                .key(READ)
                .ordinary()
                .runs(call -> reply(call, RangeKind.SCORE, false));
        group.read("zrevrangebyscore", -4, "key max min [WITHSCORES]" + LIMIT)
                .key(READ)
                .ordinary()
                .runs(call -> reply(call, RangeKind.SCORE, true));
        group.read("zrangebylex", -4, "key min max" + LIMIT)
                .key(READ)
                .ordinary()
                .runs(call -> reply(call, RangeKind.LEX, false));
        group.read("zrevrangebylex", -4, "key max min" + LIMIT)
                .key(READ)
                .ordinary()
                .runs(call -> reply(call, RangeKind.LEX, true));
        group.grow("zrangestore", -5, "destination source" + general)
                .keys(KeyPositions.FIRST_TWO, WRITE, READ)
                .ordinary()
                .runs(SortedSetRanges::store);
        group.read("zcount", 4, "key min max")
                .key(READ)
                .ordinary(FAST)
                .ranksIf(_ -> true)
                .runs(call -> count(call, RangeKind.SCORE));
        group.read("zlexcount", 4, "key min max")
                .key(READ)
                .ordinary(FAST)
                .ranksIf(_ -> true)
                .runs(call -> count(call, RangeKind.LEX));
        group.write("zremrangebyrank", 4, "key start stop")
                .key(WRITE)
                .ordinary()
                .ranksIf(SortedSetRanges::startsFarIn)
                .runs(call -> remove(call, RangeKind.RANK));
        group.write("zremrangebyscore", 4, "key min max")
                .key(WRITE)
                .ordinary()
                .runs(call -> remove(call, RangeKind.SCORE));
        group.write("zremrangebylex", 4, "key min max")
                .key(WRITE)
                .ordinary()
                .runs(call -> remove(call, RangeKind.LEX));
    }

    /**
     * Guesses whether a request selects by rank and starts far enough into the set to need the rank
     * tree. It does so if the start index has five characters or more, such as 10000 or -1000.
     */
    private static boolean startsFarIn(byte[][] request) {
        return request.length > 3
                && request[2].length >= 5
                && Arrays.stream(request)
                        .skip(4)
                        .map(Text::excerpt)
                        .noneMatch(option -> option.regionMatches(true, 0, "BY", 0, 2));
    }

    private static void reply(Call call, @Nullable RangeKind kind, boolean reversed) {
        Query query = parse(call, 1, kind, reversed);
        SortedSetValue set = SortedSetCommands.sortedSet(call);
        Selection selection = query.selector().apply(set);
        ScoredReply.of(call, query.withScores()).write(writer -> set.forEach(selection, writer));
    }

    private static void store(Call call) {
        Query query = parse(call, 2, null, false);
        var source = new SortedSetValue(call.item(2, Type.ZSET));
        MemberCommands.store(
                call,
                draft -> {
                    var result = new SortedSetValue(draft);
                    source.forEach(
                            query.selector().apply(source),
                            entry -> result.add(entry.member(), entry.score()));
                });
    }

    private static void count(Call call, RangeKind kind) {
        Bound min = kind.bound(call.argument(2), false);
        Bound max = kind.bound(call.argument(3), true);
        call.reply().integer(SortedSetCommands.sortedSet(call).count(min, max));
    }

    private static void remove(Call call, RangeKind kind) {
        Query query = parse(call, 1, kind, false);
        SortedSetValue set = SortedSetCommands.sortedSet(call);
        long removed = set.removeAll(query.selector().apply(set), _ -> {});
        if (removed > 0) {
            set.item().save(call.command().name());
        }
        call.reply().integer(removed);
    }

    /**
     * Parses the range's two bounds and the options that follow a key.
     *
     * @param keyIndex the argument index of the source key: 1, or 2 if a destination precedes it
     * @param fixedKind null if options choose the kind and the direction
     */
    private static Query parse(
            Call call, int keyIndex, @Nullable RangeKind fixedKind, boolean fixedReversed) {
        RangeKind kind = fixedKind;
        boolean reversed = fixedReversed;
        boolean withScores = false;
        long offset = 0;
        long limit = -1;
        for (int i = keyIndex + 3; i < call.count(); i++) {
            String option = call.keyword(i);
            if (option.equals("WITHSCORES") && keyIndex == 1) {
                withScores = true;
            } else if (option.equals("LIMIT") && i + 2 < call.count()) {
                offset = call.integer(++i);
                limit = call.integer(++i);
            } else if (option.equals("REV") && fixedKind == null && !reversed) {
                reversed = true;
            } else if (option.equals("BYSCORE") && kind == null) {
                kind = RangeKind.SCORE;
            } else if (option.equals("BYLEX") && kind == null) {
                kind = RangeKind.LEX;
            } else {
                throw CommandException.syntax();
            }
        }
        if (kind == null || kind == RangeKind.RANK) {
            if (limit != -1) {
                throw new CommandException(
                        "ERR syntax error, LIMIT is only supported in combination with either BYSCORE or BYLEX");
            }
            return new Query(
                    ranks(call.integer(keyIndex + 1), call.integer(keyIndex + 2), reversed),
                    withScores);
        }
        if (kind == RangeKind.LEX && withScores) {
            throw new CommandException(
                    "ERR syntax error, WITHSCORES not supported in combination with BYLEX");
        }
        Bound min = kind.bound(call.argument(keyIndex + (reversed ? 2 : 1)), false);
        Bound max = kind.bound(call.argument(keyIndex + (reversed ? 1 : 2)), true);
        Selection between = Selection.between(min, max, reversed);
        Selection selection =
                offset < 0
                        ? between.slice(0, 0)
                        : between.slice(offset, limit < 0 ? Long.MAX_VALUE : limit);
        return new Query(_ -> selection, withScores);
    }

    private static Function<SortedSetValue, Selection> ranks(
            long start, long end, boolean reversed) {
        return set -> {
            Span span = Span.of(start, end, set.size());
            return Selection.all(reversed).slice(span.from(), span.count());
        };
    }
}
