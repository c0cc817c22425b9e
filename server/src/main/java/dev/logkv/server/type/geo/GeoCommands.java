package dev.logkv.server.type.geo;

import static dev.logkv.server.command.Permission.READ;
import static dev.logkv.server.command.Permission.WRITE;

import dev.logkv.server.command.Call;
import dev.logkv.server.command.CommandTable;
import dev.logkv.server.command.Group;
import dev.logkv.server.command.Rows;
import dev.logkv.server.keyspace.Item;
import dev.logkv.server.keyspace.Type;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.type.zset.SortedSetValue;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The geospatial commands. This class implements the commands on single members, and {@link
 * SearchCommands} the searches.
 */
public final class GeoCommands {
    private static final Set<String> ADD_WORDS = Set.of("NX", "XX", "CH");

    private GeoCommands() {}

    /** Declares all commands of this package. */
    public static void declare(CommandTable table) {
        Rows group = table.group(Group.GEO);
        group.grow(
                        "geoadd",
                        -5,
                        "key [NX | XX] [CH] longitude latitude member [longitude latitude member ...]")
                .key(WRITE)
                .ordinary()
                .runs(GeoCommands::geoadd);
        group.read("geopos", -2, "key [member ...]").key(READ).ordinary().runs(GeoCommands::geopos);
        group.read("geohash", -2, "key [member ...]")
                .key(READ)
                .ordinary()
                .runs(GeoCommands::geohash);
        group.read("geodist", -4, "key member1 member2 [" + Unit.SYNTAX + "]")
                .key(READ)
                .ordinary()
                .runs(GeoCommands::geodist);
        SearchCommands.declare(group);
    }

    private static void geoadd(Call call) {
        var words = new HashSet<String>();
        int first = parseWords(call, words);
        double[] scores = new double[(call.count() - first) / 3];
        Arrays.setAll(scores, i -> Geohash.score(Point.parse(call, first + 3 * i)));
        Item item = call.item(1, Type.ZSET);
        var index = new SortedSetValue(item);
        long before = index.size();
        long changed = 0;
        for (int i = 0; i < scores.length; i++) {
            byte[] member = call.argument(first + 3 * i + 2);
            double old = index.score(member);
            if (old == scores[i] || words.contains(Double.isNaN(old) ? "XX" : "NX")) {
                continue;
            }
            index.put(member, old, scores[i]);
            changed++;
        }
        if (changed > 0) {
            item.save("zadd");
        }
        call.reply().integer(words.contains("CH") ? changed : index.size() - before);
    }

    /**
     * Adds the options of {@code GEOADD} to a set, and returns the index of the first longitude.
     */
    private static int parseWords(Call call, Set<String> words) {
        int index = 2;
        while (ADD_WORDS.contains(call.keyword(index))) {
            words.add(call.keyword(index++));
        }
        if ((call.count() - index) % 3 != 0 || (words.contains("NX") && words.contains("XX"))) {
            throw CommandException.syntax();
        }
        return index;
    }

    private static void geopos(Call call) {
        replyEach(call, point -> point.writeTo(call.reply()), call.reply()::nilArray);
    }

    private static void geohash(Call call) {
        replyEach(call, point -> call.reply().bulk(Geohash.text(point)), call.reply()::nil);
    }

    private static void replyEach(Call call, Consumer<Point> present, Runnable absent) {
        var index = new SortedSetValue(call.item(1, Type.ZSET));
        call.reply().array(call.count() - 2L);
        for (byte[] member : call.arguments(2)) {
            double score = index.score(member);
            if (Double.isNaN(score)) {
                absent.run();
            } else {
                present.accept(Geohash.point(score));
            }
        }
    }

    private static void geodist(Call call) {
        if (call.count() > 5) {
            throw CommandException.syntax();
        }
        Unit unit = call.count() == 5 ? Unit.parse(call, 4) : Unit.M;
        var index = new SortedSetValue(call.item(1, Type.ZSET));
        double from = index.score(call.argument(2));
        double to = index.score(call.argument(3));
        if (Double.isNaN(from) || Double.isNaN(to)) {
            call.reply().nil();
        } else {
            call.reply().bulk(unit.format(Geohash.point(from).metersTo(Geohash.point(to))));
        }
    }
}
