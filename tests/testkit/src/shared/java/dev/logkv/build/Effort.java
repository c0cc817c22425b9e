package dev.logkv.build;

import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The settings that all randomized and sized tests share. An ordinary build sets none of them, so
 * it is the same on every run. {@code ./dev gate} and {@code ./dev soak} set them, along with a
 * {@link Budget}.
 */
public final class Effort {

    private static final String EFFORT = "logkv.effort";
    private static final String SEED = "logkv.seed";
    private static final String ONLY = "logkv.only";

    private static final boolean IS_FULL = "full".equals(System.getProperty(EFFORT));

    private Effort() {}

    /** Returns a size or stride: {@code full} with {@code -Dlogkv.effort=full}. */
    public static int of(int ordinary, int full) {
        return IS_FULL ? full : ordinary;
    }

    /** Returns the value of {@code -Dlogkv.seed}, or else the test's fixed seed. */
    public static long seed(long ordinary) {
        String seed = System.getProperty(SEED);
        return seed == null ? ordinary : Long.parseLong(seed);
    }

    /**
     * Returns whether to run the named case, such as a workload or a kind of fault: always, unless
     * {@code -Dlogkv.only} is a regular expression that does not match the whole name.
     */
    public static boolean selects(String name) {
        String only = only();
        return only == null || Pattern.matches(only, name);
    }

    /** Returns the value of {@code -Dlogkv.only}, or null if all cases run. */
    public static @Nullable String only() {
        return System.getProperty(ONLY);
    }

    /** Returns the JVM options that give a child process the same settings. */
    public static List<String> options() {
        return List.of(EFFORT, SEED, ONLY, Budget.PROPERTY).stream()
                .filter(name -> System.getProperty(name) != null)
                .map(name -> "-D" + name + "=" + System.getProperty(name))
                .toList();
    }
}
