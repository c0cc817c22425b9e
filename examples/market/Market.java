import dev.logkv.ChangeBatch;
import dev.logkv.ChangeFeed;
import dev.logkv.Codec;
import dev.logkv.FeedStart;
import dev.logkv.Index;
import dev.logkv.KeyCodec;
import dev.logkv.LogKV;
import dev.logkv.Query;
import dev.logkv.TypedBucket;
import dev.logkv.TypedChange;
import dev.logkv.TypedEntry;
import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/** Trades by symbol and time, indexed by id and by price. docs/start/market.md explains it. */
public final class Market {
    record Key(String symbol, Instant time, long id) {}

    record Trade(Key key, String side, BigDecimal price, BigDecimal amount) {}

    record Id(String symbol, long id) {}

    record Price(String symbol, BigDecimal price) {}

    static final MethodHandles.Lookup LOOKUP = MethodHandles.lookup();

    static final Index<Trade, Id> BY_ID =
            Index.of(
                            "id",
                            KeyCodec.ofRecord(LOOKUP, Id.class),
                            (Trade trade) -> new Id(trade.key().symbol(), trade.key().id()))
                    .unique();
    static final Index<Trade, Price> BY_PRICE =
            Index.of(
                    "price",
                    KeyCodec.ofRecord(LOOKUP, Price.class),
                    trade -> new Price(trade.key().symbol(), trade.price()));

    private final LogKV db;
    private final TypedBucket<Key, Trade> trades;

    Market(LogKV db) {
        this.db = db;
        trades =
                db.bucket(
                        "trades",
                        KeyCodec.ofRecord(LOOKUP, Key.class),
                        Codec.ofRecord(LOOKUP, Trade.class),
                        List.of(BY_ID, BY_PRICE));
    }

    public static void main(String[] args) throws IOException {
        try (LogKV db = LogKV.open(Path.of("market-data"))) {
            new Market(db).run(args);
        }
    }

    void run(String[] args) throws IOException {
        switch (args.length == 0 ? "" : args[0]) {
            case "load" -> load(Path.of(args[1]));
            case "volume" -> volume(args[1], Instant.parse(args[2]), Instant.parse(args[3]));
            case "id" -> print(trades.get(BY_ID, new Id(args[1], Long.parseLong(args[2]))));
            case "highest" -> highest(args[1], args.length > 2 ? args[2] : null);
            case "add" -> add(parse(args[1]));
            case "tally" -> tally();
            default -> {
                System.out.println("load FILE | volume SYMBOL FROM TO | id SYMBOL ID");
                System.out.println("highest SYMBOL [POSITION] | add LINE | tally");
            }
        }
    }

    /** Parses a line with the columns timestamp_ms, symbol, trade_id, side, price and amount. */
    static Trade parse(String line) {
        String[] cells = line.split(",", -1);
        Instant time = Instant.ofEpochMilli(Long.parseLong(cells[0]));
        Key key = new Key(cells[1], time, Long.parseLong(cells[2]));
        return new Trade(key, cells[3], new BigDecimal(cells[4]), new BigDecimal(cells[5]));
    }

    static void print(Trade trade) {
        System.out.println(
                trade == null
                        ? "none"
                        : trade.key().time() + " " + trade.side() + " at " + trade.price());
    }

    void load(Path file) throws IOException {
        try (Stream<String> lines = Files.lines(file)) {
            Stream<Trade> parsed = lines.skip(1).map(Market::parse);
            long count = trades.load(parsed.map(trade -> new TypedEntry<>(trade.key(), trade)));
            System.out.println(count + " trades");
        }
    }

    void add(Trade trade) {
        trades.put(trade.key(), trade);
    }

    void volume(String symbol, Instant from, Instant to) {
        Stream<Trade> period =
                trades.query().fromPrefix(symbol, from).toPrefix(symbol, to).values();
        System.out.println(period.map(Trade::amount).reduce(BigDecimal.ZERO, BigDecimal::add));
    }

    void highest(String symbol, String position) {
        Query.Page<Key, Trade> page =
                trades.query(BY_PRICE).prefix(symbol).reversed().after(position).page(2);
        page.entries().forEach(entry -> print(entry.value()));
        System.out.println(page.next() == null ? "end" : page.next());
    }

    void tally() {
        TypedBucket<String, Long> counts = db.bucket("counts", KeyCodec.ofString(), Codec.ofLong());
        try (ChangeFeed feed = db.changes("tally", FeedStart.now()).only("trades")) {
            for (ChangeBatch batch = feed.next(); batch != null; batch = feed.next()) {
                for (TypedChange<Key, Trade> change : trades.changes(batch)) {
                    if (change instanceof TypedChange.Put<Key, Trade> put) {
                        counts.add(put.key().symbol(), 1);
                    }
                }
            }
            feed.acknowledge();
        }
        counts.query().stream().forEach(count -> System.out.println(count.key() + " " + count.value()));
    }
}
