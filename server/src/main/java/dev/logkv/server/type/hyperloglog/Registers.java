package dev.logkv.server.type.hyperloglog;

/**
 * The registers of a sketch in one encoding. Each holds the highest <i>rank</i> of the elements
 * that hash to it, or 0. A rank is 1 plus the number of trailing zeros in the hash, without its
 * index bits. Not thread-safe.
 */
sealed interface Registers permits DenseRegisters, SparseRegisters {
    /** The bits of a hash that select a register. On disk: never change. */
    int INDEX_BITS = 14;

    int COUNT = 1 << INDEX_BITS;

    /** The rank of a hash whose non-index bits are all zero. */
    int RANK_MAX = Long.SIZE - INDEX_BITS + 1;

    enum Outcome {
        UNCHANGED,
        RAISED,
        /** Nothing has changed, because the result would not fit this encoding. */
        FULL
    }

    /** Sets a register to a rank, if that is higher. */
    Outcome raise(int index, int rank);

    /**
     * Sets each element of {@code ranks} to the maximum of itself and the corresponding register.
     */
    void mergeInto(byte[] ranks);

    /** Returns the encoding, which the caller must not modify. */
    byte[] bytes();
}
