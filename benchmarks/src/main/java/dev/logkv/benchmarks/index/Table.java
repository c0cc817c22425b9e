package dev.logkv.benchmarks.index;

import dev.logkv.Codec;
import java.lang.invoke.MethodHandles;
import java.sql.SQLException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Trades by number, with a unique index by reference and another by price. A commit survives a
 * crash of the process, but is not fsynced. Not thread-safe.
 */
interface Table extends AutoCloseable {

    /** A trade. Its price is in cents. */
    record Trade(String reference, String symbol, long price, long amount, long time) {}

    Codec<Trade> TRADES = Codec.ofNamedRecord(MethodHandles.lookup(), Trade.class);

    /** Inserts trades with consecutive numbers, in one commit. */
    void insert(long first, List<Trade> trades) throws SQLException;

    /** Replaces a trade, in one commit. */
    void update(long number, Trade trade) throws SQLException;

    @Nullable Trade byReference(String reference) throws SQLException;

    List<Trade> byPrice(long price) throws SQLException;

    /** Counts the trades with a price from the first to before the second. */
    long count(long from, long to) throws SQLException;

    @Override
    void close() throws SQLException;
}
