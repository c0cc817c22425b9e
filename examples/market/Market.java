import dev.logkv.Codec;
import dev.logkv.KeyCodec;
import dev.logkv.LogKV;
import dev.logkv.Transaction;
import dev.logkv.TypedBucket;
import java.lang.invoke.MethodHandles;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.TreeMap;

/** A time series of trades, with candles and retention. docs/start/market.md explains it. */
public final class Market {
    record Key(String symbol, Instant time, long id) {}

    record Trade(BigDecimal price, BigDecimal amount) {}

    record Minute(String symbol, Instant start) {}

    record Candle(BigDecimal open, BigDecimal high, BigDecimal low, BigDecimal close, BigDecimal volume) {
        static Candle of(Trade trade) {
            return new Candle(trade.price(), trade.price(), trade.price(), trade.price(), trade.amount());
        }

        Candle then(Candle later) {
            return new Candle(open, high.max(later.high), low.min(later.low), later.close, volume.add(later.volume));
        }
    }

    static final MethodHandles.Lookup LOOKUP = MethodHandles.lookup();

    private final LogKV db;
    private final TypedBucket<Key, Trade> trades;

    /** The candles of the deleted trades. */
    private final TypedBucket<Minute, Candle> candles;

    /** For each symbol, the time before which its trades have been deleted. */
    private final TypedBucket<String, Instant> cutoffs;

    Market(LogKV db) {
        this.db = db;
        trades = db.bucket("trades", KeyCodec.ofRecord(LOOKUP, Key.class), Codec.ofNamedRecord(LOOKUP, Trade.class));
        candles = db.bucket(
                "candles", KeyCodec.ofRecord(LOOKUP, Minute.class), Codec.ofNamedRecord(LOOKUP, Candle.class));
        cutoffs = db.bucket("cutoffs", KeyCodec.ofString(), KeyCodec.ofInstant());
    }

    public static void main(String[] args) {
        try (LogKV db = LogKV.open(Path.of("market-data"))) {
            new Market(db).run(args);
        }
    }

    void run(String[] args) {
        switch (args.length == 0 ? "" : args[0]) {
            case "add" -> System.out.println(add(args[1].split(",", -1)) ? "added" : "ignored");
            case "price" -> price(args[1]);
            case "last" -> last(args[1], Integer.parseInt(args[2]));
            case "candles" -> candles(args[1], Instant.parse(args[2]), Instant.parse(args[3]));
            case "trim" -> trim(args[1], Instant.parse(args[2]));
            default -> {
                System.out.println("add LINE | price SYMBOL | last SYMBOL COUNT");
                System.out.println("candles SYMBOL FROM TO | trim SYMBOL CUTOFF");
            }
        }
    }

    /**
     * Adds a row with the columns timestamp_ms, symbol, trade_id, side, price and amount. Returns false, and
     * changes nothing, if the trade is a repeat or is before the cutoff.
     */
    boolean add(String[] cells) {
        Key key = new Key(cells[1], Instant.ofEpochMilli(Long.parseLong(cells[0])), Long.parseLong(cells[2]));
        Trade trade = new Trade(new BigDecimal(cells[4]), new BigDecimal(cells[5]));
        return db.transact(tx -> !key.time().isBefore(cutoff(tx, key.symbol()))
                && trades.in(tx).putIfAbsent(key, trade) == null);
    }

    void price(String symbol) {
        BigDecimal price = db.transact(tx -> {
            var newest = trades.in(tx).query().prefix(symbol).reversed().first();
            if (newest != null && !newest.key().time().isBefore(cutoff(tx, symbol))) {
                return newest.value().price();
            }
            var candle = candles.in(tx).query().prefix(symbol).reversed().first();
            return candle == null ? null : candle.value().close();
        });
        System.out.println(price == null ? "none" : price);
    }

    void last(String symbol, int count) {
        trades.query().prefix(symbol).reversed().limit(count).stream().forEach(trade -> print(trade.key(), trade.value()));
    }

    /** Prints the candles from the minute of {@code from}, up to that of {@code to}. */
    void candles(String symbol, Instant from, Instant to) {
        db.transact(tx -> candles(tx, symbol, minute(from), minute(to))).forEach(Market::print);
    }

    /** Returns the stored candles of a period, continued by its trades from the cutoff on. */
    Map<Instant, Candle> candles(Transaction tx, String symbol, Instant from, Instant to) {
        var all = new TreeMap<Instant, Candle>();
        candles.in(tx).query().fromPrefix(symbol, from).toPrefix(symbol, to).stream()
                .forEach(stored -> all.put(stored.key().start(), stored.value()));
        Instant cutoff = cutoff(tx, symbol);
        trades.in(tx).query().fromPrefix(symbol, from).toPrefix(symbol, to).stream()
                .filter(trade -> !trade.key().time().isBefore(cutoff))
                .forEach(trade -> all.merge(minute(trade.key().time()), Candle.of(trade.value()), Candle::then));
        return all;
    }

    void trim(String symbol, Instant cutoff) {
        db.update(tx -> {
            Instant old = cutoff(tx, symbol);
            if (old.isBefore(cutoff)) {
                candles(tx, symbol, minute(old), cutoff)
                        .forEach((start, candle) -> candles.in(tx).put(new Minute(symbol, start), candle));
                cutoffs.in(tx).put(symbol, cutoff);
            }
            trades.in(tx).query().prefix(symbol).toPrefix(symbol, cutoff).delete();
        });
    }

    Instant cutoff(Transaction tx, String symbol) {
        Instant cutoff = cutoffs.in(tx).get(symbol);
        return cutoff == null ? Instant.EPOCH : cutoff;
    }

    static Instant minute(Instant time) {
        return time.truncatedTo(ChronoUnit.MINUTES);
    }

    static void print(Key key, Trade trade) {
        System.out.println(key.time() + " " + trade.amount() + " at " + trade.price());
    }

    static void print(Instant start, Candle candle) {
        System.out.printf(
                "%s open %s high %s low %s close %s volume %s%n",
                start,
                candle.open(),
                candle.high(),
                candle.low(),
                candle.close(),
                candle.volume());
    }
}
