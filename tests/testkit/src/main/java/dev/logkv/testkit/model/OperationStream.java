package dev.logkv.testkit.model;

/**
 * An infinite stream of store operations. Operation n depends only on the seed and n, so the seed
 * and a list of indexes reproduce a failure.
 */
public interface OperationStream {

    long seed();

    /** Returns the keys that the operations refer to by index. */
    RandomKeys keys();

    /** Returns the operation at an index. */
    StoreOperation at(int index);
}
