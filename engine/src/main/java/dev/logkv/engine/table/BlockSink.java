package dev.logkv.engine.table;

import java.io.IOException;

/** Takes the finished blocks of a table, in order. Confined to the table's writer. */
interface BlockSink extends AutoCloseable {

    void add(PlainBlock block) throws IOException;

    /** Passes on all blocks that it holds. */
    void drain() throws IOException;

    /** Estimates how many bytes the blocks that it holds will add to the file. */
    long expectedBytes();

    @Override
    void close();
}
