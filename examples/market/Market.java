import dev.logkv.Codec;
import dev.logkv.KeyCodec;
import dev.logkv.LogKV;
import dev.logkv.TypedBucket;
import dev.logkv.TypedEntry;
import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.stream.Stream;

/** A time series of trades, with candles and retention. docs/start/market.md explains it. */
public final class Market {
    record Key(String symbol, Instant time, long id) {}

    record Trade(Key key, BigDecimal price, BigDecimal amount) {}

    record Minute(String symbol, Instant start) {}

    /** Keeps the trades that open and close the minute, so that a late trade can replace them. */
    record Candle(Trade open, BigDecimal high, BigDecimal low, Trade close, BigDecimal volume) {
        static Candle of(Trade trade) {
            return new Candle(trade, trade.price(), trade.price(), trade, trade.amount());
        }

        Candle with(Trade trade) {
            return new Candle(
                    BY_TIME.compare(trade.key(), open.key()) < 0 ? trade : open,
                    high.max(trade.price()),
                    low.min(trade.price()),
                    BY_TIME.compare(trade.key(), close.key()) > 0 ? trade : close,
                    volume.add(trade.amount()));
        }
    }

    static final Comparator<Key> BY_TIME =
            Comparator.comparing(Key::time).thenComparingLong(Key::id);

    static final MethodHandles.Lookup LOOKUP = MethodHandles.lookup();

    private final LogKV db;
    private final TypedBucket<Key, Trade> trades;
    private final TypedBucket<Minute, Candle> candles;

    /** For each symbol, the time before which its trades have been deleted. */
    private final TypedBucket<String, Instant> cutoffs;

    Market(LogKV db) {
        this.db = db;
        trades =
                db.bucket(
                        "trades",
                        KeyCodec.ofRecord(LOOKUP, Key.class),
                        Codec.ofNamedRecord(LOOKUP, Trade.class));
        candles =
                db.bucket(
                        "candles",
                        KeyCodec.ofRecord(LOOKUP, Minute.class),
                        Codec.ofNamedRecord(LOOKUP, Candle.class));
        cutoffs = db.bucket("cutoffs", KeyCodec.ofString(), KeyCodec.ofInstant());
    }

    public static void main(String[] args) throws IOException {
        try (LogKV db = LogKV.open(Path.of("market-data"))) {
            new Market(db).run(args);
        }
    }

    void run(String[] args) throws IOException {
        switch (args.length == 0 ? "" : args[0]) {
            case "load" -> load(Path.of(args[1]));
            case "add" -> System.out.println(add(parse(args[1])) ? "added" : "ignored");
            case "price" -> price(args[1]);
            case "last" -> last(args[1], Integer.parseInt(args[2]));
            case "candles" -> candles(args[1], Instant.parse(args[2]), Instant.parse(args[3]));
            case "trim" -> trim(args[1], Instant.parse(args[2]));
            default -> {
                System.out.println("load FILE | add LINE | price SYMBOL | last SYMBOL COUNT");
                System.out.println("candles SYMBOL FROM TO | trim SYMBOL CUTOFF");
            }
        }
    }

    void load(Path file) throws IOException {
        try (Stream<String> lines = Files.lines(file)) {
            int added = lines.skip(1).map(Market::parse).mapToInt(t -> add(t) ? 1 : 0).sum();
            System.out.println(added + " added");
        }
    }

    /** Returns false, and changes nothing, if the trade is a repeat or is before the cutoff. */
    boolean add(Trade trade) {
        Key key = trade.key();
        Minute minute = new Minute(key.symbol(), key.time().truncatedTo(ChronoUnit.MINUTES));
        return db.transact(tx -> {
            Instant cutoff = cutoffs.in(tx).get(key.symbol());
            boolean isTooOld = cutoff != null && key.time().isBefore(cutoff);
            if (isTooOld || trades.in(tx).putIfAbsent(key, trade) != null) {
                return false;
            }
            candles.in(tx).compute(minute, old -> old == null ? Candle.of(trade) : old.with(trade));
            return true;
        });
    }

    void price(String symbol) {
        var newest = candles.query().prefix(symbol).reversed().first();
        System.out.println(newest == null ? "none" : newest.value().close().price());
    }

    void last(String symbol, int count) {
        trades.query().prefix(symbol).reversed().limit(count).values().forEach(Market::print);
    }

    void candles(String symbol, Instant from, Instant to) {
        candles.query().fromPrefix(symbol, from).toPrefix(symbol, to).stream().forEach(Market::print);
    }

    void trim(String symbol, Instant cutoff) {
        db.update(tx -> {
            cutoffs.in(tx).compute(symbol, old -> old == null || old.isBefore(cutoff) ? cutoff : old);
            trades.in(tx).query().prefix(symbol).toPrefix(symbol, cutoff).delete();
        });
    }

    /** Parses a line with the columns timestamp_ms, symbol, trade_id, side, price and amount. */
    static Trade parse(String line) {
        String[] cells = line.split(",", -1);
        Instant time = Instant.ofEpochMilli(Long.parseLong(cells[0]));
        Key key = new Key(cells[1], time, Long.parseLong(cells[2]));
        return new Trade(key, new BigDecimal(cells[4]), new BigDecimal(cells[5]));
    }

    static void print(Trade trade) {
        System.out.println(trade.key().time() + " " + trade.amount() + " at " + trade.price());
    }

    static void print(TypedEntry<Minute, Candle> entry) {
        Candle candle = entry.value();
        System.out.printf(
                "%s open %s high %s low %s close %s volume %s%n",
                entry.key().start(),
                candle.open().price(),
                candle.high(),
                candle.low(),
                candle.close().price(),
                candle.volume());
    }
}
