package dev.logkv;

/**
 * The compression algorithm for table blocks.
 *
 * @see Options.Builder#compression
 */
public enum Compression {

    /** No compression. */
    NONE(0),

    /**
     * The built-in LZ4 compression, with dictionaries that each table samples from its own entries.
     * JSON and similar records take about a quarter to a half of the space. A get decompresses only
     * a few entries, and data that does not shrink is stored as it is.
     */
    LZ4(1),

    /**
     * Zstandard compression, with dictionaries that each table trains on its own entries. JSON and
     * similar records take about half of the space that they take with {@link #LZ4}, and a get
     * takes a few microseconds longer.
     *
     * <p>Writing or reading such tables needs {@code dev.logkv:logkv-zstd}, which uses a native
     * library. Releases before 0.7.0 cannot read them.
     */
    ZSTD(2),

    /**
     * The default: {@link #LZ4}, unless the store's newest table was written with another choice.
     * It is no algorithm, so its {@link #id} is negative.
     */
    AUTO(-1);

    private final byte id;

    Compression(int id) {
        this.id = (byte) id;
    }

    /**
     * Returns the id that identifies this algorithm in tables. It is stored on disk and never
     * changes.
     */
    public byte id() {
        return id;
    }
}
