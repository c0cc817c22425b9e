package dev.logkv.server.type.geo;

import static dev.logkv.server.command.Permission.READ;
import static dev.logkv.server.command.Permission.WRITE;

import dev.logkv.server.command.Call;
import dev.logkv.server.command.KeyPositions;
import dev.logkv.server.command.Rows;
import dev.logkv.server.resp.ReplyBuffer;
import dev.logkv.server.resp.Text;
import dev.logkv.server.type.geo.Search.Hit;
import dev.logkv.server.type.geo.Search.Order;
import dev.logkv.server.type.geo.SearchOptions.Detail;
import dev.logkv.server.type.geo.SearchOptions.Form;
import dev.logkv.server.type.member.MemberCommands;
import dev.logkv.server.type.zset.SortedSetValue;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;

/**
 * {@code GEOSEARCH}, {@code GEOSEARCHSTORE}, and their predecessors of the {@code GEORADIUS}
 * family.
 */
final class SearchCommands {
    private static final String UNIT = " <" + Unit.SYNTAX + ">";
    private static final String ORDER = " [ASC | DESC] [COUNT count [ANY]]";
    private static final String DETAILS = " [WITHCOORD] [WITHDIST] [WITHHASH]";
    private static final String AREA =
            " <FROMMEMBER member | FROMLONLAT longitude latitude> <BYRADIUS radius | BYBOX width height>"
                    + UNIT;

    /** The lowest argument index at which a {@code GEORADIUS} command can have an option. */
    private static final int FIRST_OPTION = 5;

    /**
     * The largest {@code COUNT} for which a storing search selects its hits in memory. Above it,
     * the search scans several times instead.
     */
    private static final int RETAINED_HITS_MAX = 1000;

    private SearchCommands() {}

    static void declare(Rows group) {
        group.read("geosearch", -7, "key" + AREA + ORDER + DETAILS)
                .key(READ)
                .ordinary()
                .runs(call -> run(call, Form.KEYWORDS));
        group.grow("geosearchstore", -8, "destination source" + AREA + ORDER + " [STOREDIST]")
                .keys(KeyPositions.FIRST_TWO, WRITE, READ)
                .ordinary()
                .runs(call -> run(call, Form.KEYWORDS));
        declareRadius(group, "georadius", -6, "longitude latitude", Form.AROUND_POINT);
        declareRadius(group, "georadiusbymember", -5, "member", Form.AROUND_MEMBER);
    }

    private static void declareRadius(
            Rows group, String name, int arity, String center, Form form) {
        String syntax = "key " + center + " radius" + UNIT + ORDER + DETAILS;
        group.grow(name, arity, syntax + " [STORE key | STOREDIST key]")
                .keys(KeyPositions.FIRST.andOption(SearchCommands::destinationOf), READ, WRITE)
                .ordinary()
                .runs(call -> run(call, form));
        group.read(name + "_ro", arity, syntax).key(READ).ordinary().runs(call -> run(call, form));
    }

    /**
     * Returns the argument index of the last {@code STORE} or {@code STOREDIST} key, or 0 if there
     * is none.
     */
    private static int destinationOf(byte[][] request) {
        int destination = 0;
        for (int i = FIRST_OPTION; i + 1 < request.length; i++) {
            String word = Text.excerpt(request[i]).toUpperCase(Locale.ROOT);
            if (word.equals("STORE") || word.equals("STOREDIST")) {
                destination = ++i;
            }
        }
        return destination;
    }

    private static void run(Call call, Form form) {
        var options = new SearchOptions(call, form);
        ReplyBuffer reply = call.reply();
        Order order = options.order();
        if (options.destination() > 0) {
            MemberCommands.store(
                    call,
                    call.header(options.destination()),
                    form == Form.KEYWORDS ? "geosearchstore" : "georadiusstore",
                    draft -> fill(call, options, new SortedSetValue(draft)));
        } else if (order == null) {
            reply.countedArray(() -> options.search().forEach(hit -> write(reply, options, hit)));
        } else {
            List<Hit> hits = options.search().sorted(call, order, options.countMax());
            reply.array(hits.size());
            hits.forEach(hit -> write(reply, options, hit));
        }
    }

    private static void fill(Call call, SearchOptions options, SortedSetValue result) {
        Consumer<Hit> adder =
                hit ->
                        result.add(
                                hit.member(),
                                options.storesDistances()
                                        ? options.unit().fromMeters(hit.meters())
                                        : hit.score());
        Order order = options.order();
        if (order == null || !options.selects()) {
            options.search().forEach(adder);
        } else if (options.countMax() <= RETAINED_HITS_MAX) {
            options.search().sorted(call, order, options.countMax()).forEach(adder);
        } else {
            options.search().select(order, options.countMax(), adder);
        }
    }

    private static void write(ReplyBuffer reply, SearchOptions options, Hit hit) {
        if (!options.details().isEmpty()) {
            reply.array(1L + options.details().size());
        }
        reply.bulk(hit.member());
        for (Detail detail : options.details()) {
            switch (detail) {
                case WITHDIST -> reply.bulk(options.unit().format(hit.meters()));
                case WITHHASH -> reply.integer((long) hit.score());
                case WITHCOORD -> Geohash.point(hit.score()).writeTo(reply);
            }
        }
    }
}
