package dev.logkv.server.search.aggregate;

import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.Text;
import dev.logkv.server.search.index.Arguments;
import dev.logkv.server.search.index.Kind;
import dev.logkv.server.search.value.Value;
import dev.logkv.server.type.geo.Point;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.StringTokenizer;
import java.util.function.DoubleUnaryOperator;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Redis's functions for expressions. Texts are bytes, and times are seconds since 1970 in UTC. */
final class Functions {
    private record Definition(
            int argumentsMin, int argumentsMax, Function<List<Value>, Value> body) {}

    /** The limit for the result of {@code format}. */
    private static final int TEXT_BYTES_MAX = 1 << 20;

    /** The limit for the result of {@code split}. */
    private static final int PARTS_MAX = 25_000;

    /** The limit for a text that a function looks for, which takes time for each of its bytes. */
    private static final int SOUGHT_BYTES_MAX = 1024;

    /** Later times are beyond the calendar of {@link LocalDateTime}. */
    private static final double SECONDS_MAX = 1e16;

    private Functions() {}

    /**
     * Returns the function that an expression calls by this name. Throws if there is none, or if it
     * takes another number of arguments.
     */
    static Function<List<Value>, Value> named(String name, int arguments) {
        Definition definition =
                switch (name) {
                    case "abs" -> numeric(Math::abs);
                    case "ceil" -> numeric(Math::ceil);
                    case "floor" -> numeric(Math::floor);
                    case "exp" -> numeric(Math::exp);
                    case "log" -> numeric(Math::log);
                    case "log2" -> numeric(Functions::log2);
                    case "sqrt" -> numeric(Math::sqrt);
                    case "to_number" ->
                            new Definition(
                                    1,
                                    1,
                                    values -> new Value.Num(requireNumber(values.getFirst())));
                    case "to_str" ->
                            new Definition(1, 1, values -> new Value.Str(values.getFirst().text()));
                    case "upper" -> letterCase('a', 'A');
                    case "lower" -> letterCase('A', 'a');
                    case "strlen" ->
                            new Definition(1, 1, values -> new Value.Num(text(values, 0).length()));
                    case "startswith" ->
                            new Definition(
                                    2,
                                    2,
                                    values ->
                                            Value.of(text(values, 0).startsWith(text(values, 1))));
                    case "contains" -> new Definition(2, 2, Functions::contains);
                    case "substr" -> new Definition(3, 3, Functions::substring);
                    case "split" -> new Definition(1, 3, Functions::split);
                    case "format" -> new Definition(1, Integer.MAX_VALUE, Functions::format);
                    case "minute" -> roundedTime(time -> time.truncatedTo(ChronoUnit.MINUTES));
                    case "hour" -> roundedTime(time -> time.truncatedTo(ChronoUnit.HOURS));
                    case "day" -> roundedTime(time -> time.truncatedTo(ChronoUnit.DAYS));
                    case "month" ->
                            roundedTime(
                                    time -> time.truncatedTo(ChronoUnit.DAYS).withDayOfMonth(1));
                    case "dayofweek" -> ofTime(time -> time.getDayOfWeek().getValue() % 7);
                    case "dayofmonth" -> ofTime(LocalDateTime::getDayOfMonth);
                    case "dayofyear" -> ofTime(time -> time.getDayOfYear() - 1);
                    case "monthofyear" -> ofTime(time -> time.getMonthValue() - 1);
                    case "year" -> ofTime(LocalDateTime::getYear);
                    case "timefmt" -> new Definition(1, 2, Functions::formatTime);
                    case "parsetime" ->
                            new Definition(
                                    2,
                                    2,
                                    values -> TimeFormat.parse(text(values, 0), text(values, 1)));
                    case "geodistance" -> new Definition(2, 4, Functions::distance);
                    default -> throw Arguments.unsupported("the function " + Arguments.quote(name));
                };
        checkCount(name, arguments, definition.argumentsMin(), definition.argumentsMax());
        return definition.body();
    }

    static void checkCount(String name, int arguments, int min, int max) {
        if (arguments < min || arguments > max) {
            throw new CommandException(
                    "ERR wrong number of arguments for the function " + Arguments.quote(name));
        }
    }

    static double requireNumber(Value value) {
        double number = value.number();
        if (Double.isNaN(number) && !(value instanceof Value.Num)) {
            throw new CommandException(
                    "ERR Could not convert value to a number: " + Arguments.quote(value.text()));
        }
        return number;
    }

    private static String text(List<Value> values, int position) {
        if (values.get(position) instanceof Value.Str(String text)) {
            return text;
        }
        throw new CommandException(
                "ERR Invalid type for argument " + position + " of a function: expected a string");
    }

    private static String sought(List<Value> values, int position) {
        String text = text(values, position);
        if (text.length() > SOUGHT_BYTES_MAX) {
            throw new CommandException(
                    "ERR a function can look for at most " + SOUGHT_BYTES_MAX + " bytes");
        }
        return text;
    }

    private static Definition numeric(DoubleUnaryOperator operator) {
        return new Definition(
                1, 1, values -> new Value.Num(operator.applyAsDouble(values.getFirst().number())));
    }

    /** Unlike a plain quotient of logarithms, this is exact for powers of two. */
    private static double log2(double number) {
        int exponent = Math.getExponent(number);
        return exponent + Math.log(Math.scalb(number, -exponent)) / Math.log(2);
    }

    /** As in Redis, only ASCII letters change. */
    private static Definition letterCase(char from, char to) {
        return new Definition(
                1,
                1,
                values -> {
                    if (!(values.getFirst() instanceof Value.Str(String text))) {
                        return new Value.Nil();
                    }
                    byte[] bytes = Text.bytes(text);
                    for (int i = 0; i < bytes.length; i++) {
                        bytes[i] =
                                (byte)
                                        (bytes[i] >= from && bytes[i] < from + 26
                                                ? bytes[i] - from + to
                                                : bytes[i]);
                    }
                    return new Value.Str(Text.of(bytes));
                });
    }

    /** Counts the occurrences of a part, which may overlap. */
    private static Value contains(List<Value> values) {
        String whole = text(values, 0);
        String part = sought(values, 1);
        int count = 0;
        for (int at = whole.indexOf(part);
                at >= 0;
                at = at < whole.length() ? whole.indexOf(part, at + 1) : -1) {
            count++;
        }
        return new Value.Num(count);
    }

    /**
     * A negative offset counts from the end, and a negative length omits that number of final
     * bytes.
     */
    private static Value substring(List<Value> values) {
        String whole = text(values, 0);
        long offset = (int) requireNumber(values.get(1));
        long length = (int) requireNumber(values.get(2));
        int from = Math.clamp(offset < 0 ? whole.length() + offset : offset, 0, whole.length());
        return new Value.Str(
                whole.substring(
                        from,
                        Math.clamp(
                                length + (length < 0 ? whole.length() : from),
                                from,
                                whole.length())));
    }

    /**
     * Splits at any of some separators, strips some bytes from each part, and drops empty parts.
     */
    private static Value split(List<Value> values) {
        String stripped = values.size() > 2 ? sought(values, 2) : " ";
        var parts = new ArrayList<Value>();
        for (var tokens =
                        new StringTokenizer(
                                text(values, 0), values.size() > 1 ? sought(values, 1) : ",");
                tokens.hasMoreTokens(); ) {
            String part = tokens.nextToken();
            int from = 0;
            int to = part.length();
            while (from < to && stripped.indexOf(part.charAt(from)) >= 0) {
                from++;
            }
            while (from < to && stripped.indexOf(part.charAt(to - 1)) >= 0) {
                to--;
            }
            if (from < to
                    && parts.add(new Value.Str(part.substring(from, to)))
                    && parts.size() > PARTS_MAX) {
                throw new CommandException("ERR split can return at most " + PARTS_MAX + " parts");
            }
        }
        return new Value.Several(parts);
    }

    private static Value format(List<Value> values) {
        String format = text(values, 0);
        var result = new StringBuilder();
        for (int i = 0, next = 1; i < format.length(); i++) {
            if (format.charAt(i) != '%' || format.startsWith("%", ++i)) {
                result.append(format.charAt(i));
            } else if (format.startsWith("s", i) && next < values.size()) {
                Value value = values.get(next++);
                result.append(value instanceof Value.Nil ? "(null)" : value.text());
            } else {
                throw new CommandException(
                        "ERR format needs an argument for each placeholder, and knows only those for strings");
            }
            if (result.length() > TEXT_BYTES_MAX) {
                throw new CommandException("ERR format can return at most 1 MiB");
            }
        }
        return new Value.Str(result.toString());
    }

    private static Definition roundedTime(UnaryOperator<LocalDateTime> rounding) {
        return ofTime(time -> rounding.apply(time).toEpochSecond(ZoneOffset.UTC));
    }

    private static Definition ofTime(ToLongFunction<LocalDateTime> part) {
        return new Definition(
                1,
                1,
                values -> {
                    double seconds = values.getFirst().number();
                    return seconds >= 0 && seconds < SECONDS_MAX
                            ? new Value.Num(
                                    (double)
                                            part.applyAsLong(
                                                    LocalDateTime.ofEpochSecond(
                                                            (long) seconds, 0, ZoneOffset.UTC)))
                            : new Value.Nil();
                });
    }

    private static Value formatTime(List<Value> values) {
        double seconds = values.getFirst().number();
        return Math.abs(seconds) < SECONDS_MAX
                ? TimeFormat.print((long) seconds, values.size() > 1 ? text(values, 1) : "%FT%TZ")
                : new Value.Nil();
    }

    /** Returns the meters between two points, each of which is a text or two numbers. */
    private static Value distance(List<Value> values) {
        int first =
                values.size() == 4
                                || (values.size() == 3 && !Double.isNaN(values.getFirst().number()))
                        ? 2
                        : 1;
        Point from = point(values.subList(0, first));
        Point to = point(values.subList(first, values.size()));
        return new Value.Num(
                from == null || to == null ? Double.NaN : Math.rint(from.metersTo(to) * 100) / 100);
    }

    private static @Nullable Point point(List<Value> values) {
        return values.size() == 1
                ? Kind.Geo.parse(values.getFirst().text())
                : new Point(values.getFirst().number(), values.getLast().number());
    }
}
