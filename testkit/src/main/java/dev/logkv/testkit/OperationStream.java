package dev.logkv.testkit;

/**
 * An endless stream of operations on a store. Operation n depends only on the seed and n, so a
 * failure is described by the seed and the numbers of the operations that cause it.
 */
public interface OperationStream {

    long seed();

    /** Returns the keys that the operations refer to by index. */
    RandomKeys keys();

    /** Returns the operation with a number. */
    StoreOperation at(int index);
}
