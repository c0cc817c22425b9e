package dev.logkv.server.type.geo;

import dev.logkv.server.command.Call;
import dev.logkv.server.command.Flag;
import dev.logkv.server.keyspace.Type;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.Numbers;
import dev.logkv.server.resp.Text;
import dev.logkv.server.type.geo.Search.Order;
import dev.logkv.server.type.zset.SortedSetValue;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The arguments of a search command, which are checked in the same order as in Redis. */
final class SearchOptions {
    /**
     * How a command takes its center and shape: by position, as {@code GEORADIUS} does, or by
     * keywords.
     */
    enum Form {
        AROUND_POINT,
        AROUND_MEMBER,
        KEYWORDS
    }

    /** What a reply has besides each member, in this order. */
    enum Detail {
        WITHDIST,
        WITHHASH,
        WITHCOORD
    }

    private final Call call;
    private final SortedSetValue index;
    private final Set<Detail> details = EnumSet.noneOf(Detail.class);

    /** The keywords that have given the center and the shape. */
    private final Set<String> clauses = new HashSet<>();

    // Placeholders, which may remain in use if the key is absent.
    private Point center = new Point(0, 0);
    private Shape shape = new Shape.Circle(0);

    private Unit unit = Unit.M;
    private @Nullable Order order;

    /** The {@code COUNT} argument, or 0 if there is none. */
    private long count;

    private boolean any;
    private int destination;
    private boolean storesDistances;

    /** The index of the next argument. */
    private int next;

    SearchOptions(Call call, Form form) {
        this.call = call;
        destination = form == Form.KEYWORDS && call.command().has(Flag.WRITE) ? 1 : 0;
        next = destination + 1;
        index = new SortedSetValue(call.item(take(1), Type.ZSET));
        if (form == Form.AROUND_MEMBER && index.size() == 0) {
            take(3);
        } else if (form != Form.KEYWORDS) {
            center = form == Form.AROUND_POINT ? Point.parse(call, take(2)) : member();
            shape = circle();
        }
        while (next < call.count()) {
            parseOption(call.keyword(take(1)), form);
        }
        check(form);
    }

    Search search() {
        return new Search(index, center, shape, any ? count : Long.MAX_VALUE);
    }

    /** Returns the order of the result, or null if it has none. */
    @Nullable Order order() {
        return order == null && count > 0 && !any ? Order.NEAREST : order;
    }

    long countMax() {
        return count > 0 ? count : Long.MAX_VALUE;
    }

    /**
     * Returns whether {@code COUNT} may truncate the sorted hits, so that the order decides which
     * are included.
     */
    boolean selects() {
        return !any && countMax() < index.size();
    }

    Set<Detail> details() {
        return details;
    }

    Unit unit() {
        return unit;
    }

    /**
     * Returns the position of the destination key in the command's arguments, or 0 if the result is
     * not stored.
     */
    int destination() {
        return destination;
    }

    boolean storesDistances() {
        return storesDistances;
    }

    private void parseOption(String word, Form form) {
        switch (word) {
            case "WITHDIST", "WITHHASH", "WITHCOORD" -> details.add(Detail.valueOf(word));
            case "ASC" -> order = Order.NEAREST;
            case "DESC" -> order = Order.FARTHEST;
            case "ANY" -> any = true;
            case "COUNT" -> {
                count = call.integer(take(1));
                require(count > 0, "COUNT must be > 0");
            }
            case "STORE", "STOREDIST" -> {
                storesDistances = word.equals("STOREDIST");
                requireSyntax(
                        call.command().has(Flag.WRITE)
                                && (storesDistances || form != Form.KEYWORDS));
                destination = form == Form.KEYWORDS ? destination : take(1);
            }
            default -> {
                requireSyntax(form == Form.KEYWORDS);
                parseClause(word);
            }
        }
    }

    private void parseClause(String word) {
        clauses.add(word);
        requireSyntax(centers() < 2 && shapes() < 2);
        switch (word) {
            case "FROMMEMBER" -> center = member();
            case "FROMLONLAT" -> center = Point.parse(call, take(2));
            case "BYRADIUS" -> shape = circle();
            case "BYBOX" -> shape = box();
            default -> throw CommandException.syntax();
        }
    }

    private void check(Form form) {
        require(
                destination == 0 || details.isEmpty(),
                (form == Form.KEYWORDS ? "GEOSEARCHSTORE" : "STORE option in GEORADIUS")
                        + " is not compatible with WITHDIST, WITHHASH and WITHCOORD options");
        if (form == Form.KEYWORDS && (centers() == 0 || shapes() == 0)) {
            throw new CommandException(
                    "ERR exactly one of "
                            + (centers() == 0 ? "FROMMEMBER or FROMLONLAT" : "BYRADIUS and BYBOX")
                            + " can be specified for "
                            + Text.excerpt(call.argument(0)));
        }
        require(!any || count > 0, "the ANY argument requires COUNT argument");
    }

    private int centers() {
        return (clauses.contains("FROMMEMBER") ? 1 : 0) + (clauses.contains("FROMLONLAT") ? 1 : 0);
    }

    private int shapes() {
        return clauses.size() - centers();
    }

    private Point member() {
        double score = index.score(call.argument(take(1)));
        require(
                !Double.isNaN(score) || index.size() == 0,
                "could not decode requested zset member");
        return Double.isNaN(score) ? center : Geohash.point(score);
    }

    private Shape circle() {
        int first = take(2);
        double radius = Numbers.parseDouble(call.argument(first), "ERR need numeric radius");
        require(radius >= 0, "radius cannot be negative");
        unit = Unit.parse(call, first + 1);
        return new Shape.Circle(unit.toMeters(radius));
    }

    private Shape box() {
        int first = take(3);
        double width = Numbers.parseDouble(call.argument(first), "ERR need numeric width");
        double height = Numbers.parseDouble(call.argument(first + 1), "ERR need numeric height");
        require(width >= 0 && height >= 0, "height or width cannot be negative");
        unit = Unit.parse(call, first + 2);
        return new Shape.Box(unit.toMeters(width), unit.toMeters(height));
    }

    /** Consumes some arguments, and returns the index of the first. */
    private int take(int arguments) {
        next += arguments;
        requireSyntax(next <= call.count());
        return next - arguments;
    }

    private static void requireSyntax(boolean condition) {
        if (!condition) {
            throw CommandException.syntax();
        }
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new CommandException("ERR " + message);
        }
    }
}
