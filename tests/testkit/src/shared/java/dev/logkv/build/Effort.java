package dev.logkv.build;

/**
 * Chooses between the small counts of an ordinary build and the large ones of {@code -Pcrash},
 * which sets {@code logkv.effort=full}.
 */
public final class Effort {

    private static final boolean IS_FULL = "full".equals(System.getProperty("logkv.effort"));

    private Effort() {}

    /** Returns the count, stride or size that applies to this run. */
    public static int of(int ordinary, int full) {
        return IS_FULL ? full : ordinary;
    }
}
