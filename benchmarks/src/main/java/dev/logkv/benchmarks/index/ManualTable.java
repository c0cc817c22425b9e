package dev.logkv.benchmarks.index;

import static java.util.Objects.requireNonNull;

import dev.logkv.Bucket;
import dev.logkv.Cursor;
import dev.logkv.KeyCodec;
import dev.logkv.LogKV;
import dev.logkv.Range;
import dev.logkv.Snapshot;
import dev.logkv.Transaction;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The trades in three buckets of bytes, with the least upkeep that stays correct under concurrent
 * writers. It uses the same codec for the records as {@link TypedTable}.
 */
final class ManualTable implements Table {

    private static final KeyCodec<Long> LONGS = KeyCodec.ofLong();
    private static final KeyCodec<String> STRINGS = KeyCodec.ofString();

    private final LogKV db;
    private final Bucket trades;
    private final Bucket references;
    private final Bucket prices;

    ManualTable(Path directory) {
        db = LogKV.open(directory);
        trades = db.bucket("trades");
        references = db.bucket("references");
        prices = db.bucket("prices");
    }

    @Override
    public void insert(long first, List<Trade> all) {
        db.transact(transaction -> {
            for (int i = 0; i < all.size(); i++) {
                put(transaction, LONGS.encode(first + i), all.get(i));
            }
            return true;
        });
    }

    @Override
    public void update(long number, Trade trade) {
        insert(number, List.of(trade));
    }

    private void put(Transaction transaction, byte[] key, Trade trade) {
        byte[] stored = transaction.get(trades, key);
        Trade old = stored == null ? null : TRADES.decode(stored);
        if (old == null || !old.reference().equals(trade.reference())) {
            byte[] reference = STRINGS.encode(trade.reference());
            if (transaction.get(references, reference) != null) {
                throw new IllegalStateException("duplicate reference " + trade.reference());
            }
            if (old != null) {
                transaction.delete(references, STRINGS.encode(old.reference()));
            }
            transaction.put(references, reference, key);
        }
        if (old == null || old.price() != trade.price()) {
            if (old != null) {
                transaction.delete(prices, priceKey(old.price(), key));
            }
            transaction.put(prices, priceKey(trade.price(), key), new byte[0]);
        }
        transaction.put(trades, key, TRADES.encode(trade));
    }

    private static byte[] priceKey(long price, byte[] key) {
        return ByteBuffer.allocate(2 * Long.BYTES).put(LONGS.encode(price)).put(key).array();
    }

    @Override
    public @Nullable Trade byReference(String reference) {
        byte[] encoded = STRINGS.encode(reference);
        for (byte[] key = references.get(encoded); key != null; key = references.get(encoded)) {
            byte[] stored = trades.get(key);
            Trade trade = stored == null ? null : TRADES.decode(stored);
            if (trade != null && trade.reference().equals(reference)) {
                return trade;
            }
        }
        return null;
    }

    @Override
    public List<Trade> byPrice(long price) {
        var found = new ArrayList<Trade>();
        try (Snapshot snapshot = db.snapshot();
                Cursor cursor = snapshot.scan(prices, Range.prefix(LONGS.encode(price)))) {
            while (cursor.next()) {
                byte[] key = Arrays.copyOfRange(cursor.key(), Long.BYTES, 2 * Long.BYTES);
                found.add(TRADES.decode(requireNonNull(snapshot.get(trades, key))));
            }
        }
        return found;
    }

    @Override
    public long count(long from, long to) {
        long count = 0;
        try (Cursor cursor = prices.scan(Range.of(LONGS.encode(from), LONGS.encode(to)))) {
            while (cursor.next()) {
                count++;
            }
        }
        return count;
    }

    @Override
    public void close() {
        db.close();
    }
}
