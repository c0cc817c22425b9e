package dev.logkv.server.type.zset;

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
import dev.logkv.server.resp.Numbers;
import dev.logkv.server.resp.Text;
import dev.logkv.server.type.member.MemberCommands;
import dev.logkv.server.type.member.MemberElements;
import dev.logkv.server.type.member.RandomMembers;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The commands on sorted sets. This class implements the commands on single members. */
public final class SortedSetCommands {

    private enum Option {
        NX,
        XX,
        GT,
        LT,
        CH,
        INCR
    }

    private static final Map<String, Option> OPTIONS =
            Stream.of(Option.values())
                    .collect(Collectors.toUnmodifiableMap(Option::name, option -> option));

    private SortedSetCommands() {}

    /** Declares all commands of this package. */
    public static void declare(CommandTable table) {
        Rows group = table.group(Group.SORTED_SET);
        String members = "key member [member ...]";
        group.grow(
                        "zadd",
                        -4,
                        "key [NX | XX] [GT | LT] [CH] [INCR] score member [score member ...]")
                .key(WRITE)
                .ordinary(FAST)
                .reads(MemberElements.named(3, -1, 2))
                .runs(call -> zadd(call, EnumSet.noneOf(Option.class)));
        group.grow("zincrby", 4, "key increment member")
                .key(READ_WRITE)
                .ordinary(FAST)
                .reads(MemberElements.named(3, -1, 2))
                .runs(call -> zadd(call, EnumSet.of(Option.INCR)));
        group.write("zrem", -3, members)
                .key(WRITE)
                .ordinary(FAST)
                .reads(MemberElements.named(2, -1, 1))
                .runs(call -> MemberCommands.remove(call, sortedSet(call)));
        group.read("zcard", 2, "key")
                .key(ANY)
                .ordinary(FAST)
                .runs(call -> call.reply().integer(call.header(1).require(Type.ZSET).size()));
        group.read("zscore", 3, "key member")
                .key(READ)
                .ordinary(FAST)
                .reads(MemberElements.named(2, -1, 1))
                .runs(call -> replyScore(call, sortedSet(call).score(call.argument(2))));
        group.read("zmscore", -3, members)
                .key(READ)
                .ordinary(FAST)
                .reads(MemberElements.named(2, -1, 1))
                .runs(SortedSetCommands::zmscore);
        group.read("zrank", -3, "key member [WITHSCORE]")
                .key(READ)
                .ordinary(FAST)
                .ranksIf(_ -> true)
                .reads(MemberElements.named(2, 2, 1))
                .runs(call -> zrank(call, false));
        group.read("zrevrank", -3, "key member [WITHSCORE]")
                .key(READ)
                .ordinary(FAST)
                .ranksIf(_ -> true)
                .reads(MemberElements.named(2, 2, 1))
                .runs(call -> zrank(call, true));
        group.read("zrandmember", -2, "key [count [WITHSCORES]]")
                .key(READ)
                .ordinary()
                .runs(SortedSetCommands::zrandmember);
        group.read("zscan", -3, MemberCommands.SCAN_SYNTAX + " [NOSCORES]")
                .key(READ)
                .ordinary()
                .runs(SortedSetCommands::zscan);
        SortedSetRanges.declare(group);
        SortedSetPops.declare(group);
        SortedSetAlgebra.declare(group);
    }

    static SortedSetValue sortedSet(Call call) {
        return new SortedSetValue(call.item(1, Type.ZSET));
    }

    private static void zadd(Call call, Set<Option> options) {
        int first = parseOptions(call, options);
        double[] scores = new double[(call.count() - first) / 2];
        Arrays.setAll(scores, i -> call.real(first + 2 * i));
        SortedSetValue set = sortedSet(call);
        long added = 0;
        long moved = 0;
        double score = Double.NaN;
        for (int i = 0; i < scores.length; i++) {
            byte[] member = call.argument(first + 2 * i + 1);
            double old = set.score(member);
            score = newScore(old, scores[i], options);
            if (Double.isNaN(score) || score == old) {
                continue;
            }
            set.put(member, old, score);
            if (Double.isNaN(old)) {
                added++;
            } else {
                moved++;
            }
        }
        if (added + moved > 0) {
            set.item().save(options.contains(Option.INCR) ? "zincr" : "zadd");
        }
        if (options.contains(Option.INCR)) {
            replyScore(call, score);
        } else {
            call.reply().integer(options.contains(Option.CH) ? added + moved : added);
        }
    }

    /** Adds the options of {@code ZADD} to a set, and returns the index of the first score. */
    private static int parseOptions(Call call, Set<Option> options) {
        int index = 2;
        for (Option option; (option = OPTIONS.get(call.keyword(index))) != null; index++) {
            options.add(option);
        }
        int rest = call.count() - index;
        if (rest % 2 != 0) {
            throw CommandException.syntax();
        }
        boolean nx = options.contains(Option.NX);
        if (nx && options.contains(Option.XX)) {
            throw new CommandException("ERR XX and NX options at the same time are not compatible");
        }
        boolean gt = options.contains(Option.GT);
        boolean lt = options.contains(Option.LT);
        if ((gt && lt) || (nx && (gt || lt))) {
            throw new CommandException(
                    "ERR GT, LT, and/or NX options at the same time are not compatible");
        }
        if (options.contains(Option.INCR) && rest > 2) {
            throw new CommandException("ERR INCR option supports a single increment-element pair");
        }
        return index;
    }

    /**
     * Returns a member's new score, or NaN if the options forbid it.
     *
     * @param old NaN if the member is absent
     */
    private static double newScore(double old, double argument, Set<Option> options) {
        if (Double.isNaN(old)) {
            return options.contains(Option.XX) ? Double.NaN : argument;
        }
        if (options.contains(Option.NX)) {
            return Double.NaN;
        }
        double score = options.contains(Option.INCR) ? old + argument : argument;
        if (Double.isNaN(score)) {
            throw new CommandException("ERR resulting score is not a number (NaN)");
        }
        boolean forbidden =
                (options.contains(Option.GT) && score <= old)
                        || (options.contains(Option.LT) && score >= old);
        return forbidden ? Double.NaN : score;
    }

    private static void zmscore(Call call) {
        SortedSetValue set = sortedSet(call);
        call.reply().array(call.count() - 2L);
        for (byte[] member : call.arguments(2)) {
            replyScore(call, set.score(member));
        }
    }

    private static void zrank(Call call, boolean reversed) {
        if (call.count() > 4) {
            throw CommandException.wrongArity(call.command().name());
        }
        boolean withScore = call.count() == 4;
        if (withScore && !call.keyword(3).equals("WITHSCORE")) {
            throw CommandException.syntax();
        }
        SortedSetValue set = sortedSet(call);
        double score = set.score(call.argument(2));
        if (Double.isNaN(score) && withScore) {
            call.reply().nilArray();
        } else if (Double.isNaN(score)) {
            call.reply().nil();
        } else {
            long rank = set.rank(new Scored(call.argument(2), score));
            if (withScore) {
                call.reply().array(2);
            }
            call.reply().integer(reversed ? set.size() - 1 - rank : rank);
            if (withScore) {
                call.reply().real(score);
            }
        }
    }

    private static void zrandmember(Call call) {
        RandomMembers.run(
                call,
                SortedSetCommands::sortedSet,
                "WITHSCORES",
                entry -> call.reply().real(SortedSetValue.scoreOf(entry)));
    }

    private static void zscan(Call call) {
        MemberCommands.scan(
                call,
                SortedSetCommands::sortedSet,
                ScanOptions.Extra.NOSCORES,
                entry -> Text.bytes(Numbers.formatDouble(SortedSetValue.scoreOf(entry))));
    }

    /** Replies with a score, or with null for NaN. */
    private static void replyScore(Call call, double score) {
        if (Double.isNaN(score)) {
            call.reply().nil();
        } else {
            call.reply().real(score);
        }
    }
}
