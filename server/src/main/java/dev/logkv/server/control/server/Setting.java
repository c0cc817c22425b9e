package dev.logkv.server.control.server;

import dev.logkv.server.resp.Numbers;
import dev.logkv.server.resp.Text;
import java.util.List;
import java.util.Locale;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A parameter of {@code CONFIG}.
 *
 * @param names the name, followed by its aliases
 * @param setter throws {@link IllegalArgumentException} with the reason if it refuses a value
 */
public record Setting(List<String> names, Supplier<String> getter, Consumer<String> setter) {
    private static final Pattern MEMORY = Pattern.compile("(?i)(\\d{1,19})(?:([kmg])(b?)|b?)");

    /** Returns a read-only setting, which refuses any value but its current one. */
    static Setting fixed(String name, Supplier<String> value, String reason) {
        return new Setting(
                List.of(name),
                value,
                text -> {
                    if (!text.equalsIgnoreCase(value.get())) {
                        throw new IllegalArgumentException(reason);
                    }
                });
    }

    /** Returns a setting whose value is {@code yes} or {@code no}. */
    static Setting toggle(String name, BooleanSupplier getter, Consumer<Boolean> setter) {
        return new Setting(
                List.of(name),
                () -> getter.getAsBoolean() ? "yes" : "no",
                text -> setter.accept(isYes(text)));
    }

    static Setting integer(
            String name, long min, long max, LongSupplier getter, LongConsumer setter) {
        return number(name, Setting::parseInteger, min, max, getter, setter);
    }

    /** Returns a setting for a size in bytes, which may be given with a unit such as {@code mb}. */
    static Setting memory(
            String name, long min, long max, LongSupplier getter, LongConsumer setter) {
        return number(name, Setting::parseMemory, min, max, getter, setter);
    }

    Setting withAlias(String alias) {
        return new Setting(List.of(names.getFirst(), alias), getter, setter);
    }

    private static Setting number(
            String name,
            ToLongFunction<String> parser,
            long min,
            long max,
            LongSupplier getter,
            LongConsumer setter) {
        return new Setting(
                List.of(name),
                () -> Long.toString(getter.getAsLong()),
                text -> {
                    long value = parser.applyAsLong(text);
                    if (value < min || value > max) {
                        throw new IllegalArgumentException(
                                "argument must be between " + min + " and " + max + " inclusive");
                    }
                    setter.accept(value);
                });
    }

    private static boolean isYes(String text) {
        if (!text.equalsIgnoreCase("yes") && !text.equalsIgnoreCase("no")) {
            throw new IllegalArgumentException("argument must be 'yes' or 'no'");
        }
        return text.equalsIgnoreCase("yes");
    }

    private static long parseInteger(String text) {
        if (!Numbers.isInteger(Text.bytes(text))) {
            throw new IllegalArgumentException("argument couldn't be parsed into an integer");
        }
        return Long.parseLong(text);
    }

    /**
     * Parses a size with an optional unit: {@code k} is 1,000 and {@code kb} is 1,024; likewise
     * {@code m} and {@code g}.
     */
    private static long parseMemory(String text) {
        String problem = "argument must be a memory value";
        Matcher parts = MEMORY.matcher(text);
        if (!parts.matches()) {
            throw new IllegalArgumentException(problem);
        }
        long unit =
                parts.group(2) == null
                        ? 1
                        : (long)
                                Math.pow(
                                        parts.group(3).isEmpty() ? 1000 : 1024,
                                        1 + "kmg".indexOf(parts.group(2).toLowerCase(Locale.ROOT)));
        try {
            return Math.multiplyExact(Long.parseLong(parts.group(1)), unit);
        } catch (ArithmeticException | NumberFormatException e) {
            throw new IllegalArgumentException(problem, e);
        }
    }
}
