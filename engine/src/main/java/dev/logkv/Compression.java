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
     * LZ4 compression. Text takes about half the space, and reading a block takes a few
     * microseconds longer.
     *
     * <p>Writing or reading such tables needs {@code dev.logkv:logkv-lz4} on the class path or
     * module path. Recently read blocks are cached off-heap in decompressed form. All stores of the
     * process share this cache, which usually takes up to 4 MiB and never more than 64 MiB.
     */
    LZ4(1);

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
