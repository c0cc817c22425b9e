package dev.logkv.benchmarks.index;

import dev.logkv.Index;
import dev.logkv.KeyCodec;
import dev.logkv.LogKV;
import dev.logkv.TypedBucket;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The trades in a typed bucket. */
final class TypedTable implements Table {

    static final Index<Trade, String> BY_REFERENCE =
            Index.of("reference", KeyCodec.ofString(), Trade::reference).unique();
    static final Index<Trade, Long> BY_PRICE = Index.of("price", KeyCodec.ofLong(), Trade::price);

    private final LogKV db;
    private final TypedBucket<Long, Trade> trades;

    TypedTable(Path directory) {
        db = LogKV.open(directory);
        trades = db.bucket("trades", KeyCodec.ofLong(), TRADES, List.of(BY_REFERENCE, BY_PRICE));
    }

    @Override
    public void insert(long first, List<Trade> all) {
        if (all.size() == 1) {
            trades.put(first, all.getFirst());
            return;
        }
        db.transact(transaction -> {
            TypedBucket<Long, Trade> view = trades.in(transaction);
            for (int i = 0; i < all.size(); i++) {
                view.put(first + i, all.get(i));
            }
            return true;
        });
    }

    @Override
    public void update(long number, Trade trade) {
        trades.put(number, trade);
    }

    @Override
    public @Nullable Trade byReference(String reference) {
        return trades.get(BY_REFERENCE, reference);
    }

    @Override
    public List<Trade> byPrice(long price) {
        return trades.query(BY_PRICE).equalTo(price).values().toList();
    }

    @Override
    public long count(long from, long to) {
        return trades.query(BY_PRICE).from(from).to(to).count();
    }

    @Override
    public void close() {
        db.close();
    }
}
