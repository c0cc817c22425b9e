package dev.logkv.engine.table.format;

/** Makes a checksum depend on its position, so that intact bytes from elsewhere do not pass. */
public final class Salt {
    // On disk: never change.
    private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;
    private static final int TABLE_SHIFT = 40;

    private Salt() {}

    /** Returns what the checksum at a position of the table with some number is combined with. */
    public static int of(long table, long position) {
        return (int) ((((table << TABLE_SHIFT) + position) * MULTIPLIER) >>> Integer.SIZE);
    }
}
