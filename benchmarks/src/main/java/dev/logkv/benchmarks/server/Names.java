package dev.logkv.benchmarks.server;

import java.util.List;
import java.util.Locale;

/** The names of enum constants on the command line. */
public final class Names {

    private Names() {}

    public static String of(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }

    /** Returns the choices that a comma-separated list or "all" selects, in declaration order. */
    public static <E extends Enum<E>> List<E> select(String noun, String list, List<E> choices) {
        if (list.equals("all")) {
            return choices;
        }
        List<String> known = choices.stream().map(Names::of).toList();
        List<String> names = List.of(list.split(",", -1));
        for (String name : names) {
            if (!known.contains(name)) {
                throw new IllegalArgumentException(
                        "unknown %s %s; must be one of %s".formatted(noun, name, known));
            }
        }
        return choices.stream().filter(choice -> names.contains(of(choice))).toList();
    }
}
