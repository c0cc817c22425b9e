package dev.logkv;

/**
 * The compression algorithm for table blocks.
 *
 * @see Options.Builder#compression
 */
public enum Compression {

    /** No compression. Blocks are read without copying. */
    NONE(0),

    /**
     * LZ4 compression. JSON and similar records take about a quarter of the space, and a get takes
     * a few microseconds, because it decompresses a small block.
     *
     * <p>Writing or reading such tables needs {@code dev.logkv:logkv-lz4} on the class path or
     * module path.
     */
    LZ4(1),

    /**
     * Zstandard compression, with dictionaries that each table trains on its own entries. JSON and
     * similar records take about three fifths of the space that they take with {@link #LZ4}, and a
     * get takes a few microseconds longer.
     *
     * <p>Writing or reading such tables needs {@code dev.logkv:logkv-zstd}, which uses a native
     * library. Releases before 0.7.0 cannot read them.
     */
    ZSTD(2);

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
