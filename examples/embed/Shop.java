import dev.logkv.Bucket;
import dev.logkv.Codec;
import dev.logkv.Cursor;
import dev.logkv.KeyCodec;
import dev.logkv.LogKV;
import dev.logkv.Range;
import dev.logkv.TupleCodec;
import java.lang.invoke.MethodHandles;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;

/** The stock and the orders of a shop. docs/start/embed.md explains it step by step. */
public final class Shop {
    record OrderKey(String customer, Instant at, UUID id) {}

    record Order(String item, long count) {}

    static final TupleCodec<OrderKey> KEYS =
            KeyCodec.ofRecord(MethodHandles.lookup(), OrderKey.class);
    static final Codec<Order> ORDERS = Codec.ofNamedRecord(MethodHandles.lookup(), Order.class);

    private final LogKV db;
    private final Bucket stock;
    private final Bucket orders;

    Shop(LogKV db) {
        this.db = db;
        this.stock = db.bucket("stock");
        this.orders = db.bucket("orders");
    }

    public static void main(String[] args) {
        try (LogKV db = LogKV.open(Path.of("shop-data"))) {
            new Shop(db).run(args);
        }
    }

    void run(String[] args) {
        switch (args.length == 0 ? "" : args[0]) {
            case "deliver" -> deliver(args[1], Long.parseLong(args[2]));
            case "rush" -> rush(args[1]);
            case "history" -> history(args[1]);
            case "crash" -> crash();
            default -> IO.println("deliver ITEM COUNT | rush ITEM | history CUSTOMER | crash");
        }
    }

    void deliver(String item, long count) {
        Map<String, Long> counts = stock.asMap(KeyCodec.ofString(), Codec.ofLong());
        counts.merge(item, count, Long::sum);
        IO.println(counts);
    }

    boolean buy(String customer, Order order) {
        byte[] key = KEYS.encode(new OrderKey(customer, Instant.now(), UUID.randomUUID()));
        return db.transact(
                tx -> {
                    Map<String, Long> counts = tx.asMap(stock, KeyCodec.ofString(), Codec.ofLong());
                    long left = counts.getOrDefault(order.item(), 0L) - order.count();
                    if (left < 0) {
                        return false;
                    }
                    counts.put(order.item(), left);
                    tx.put(orders, key, ORDERS.encode(order));
                    return true;
                });
    }

    /** Lets 100 customers on four threads try to buy one item each. */
    void rush(String item) {
        var sold = new AtomicInteger();
        try (var threads = Executors.newFixedThreadPool(4)) {
            for (int i = 0; i < 100; i++) {
                String customer = "customer" + i;
                threads.execute(
                        () -> {
                            if (buy(customer, new Order(item, 1))) {
                                sold.incrementAndGet();
                            }
                        });
            }
        }
        IO.println("sold " + sold);
    }

    void history(String customer) {
        Range newestTen = Range.prefix(KEYS.prefix(customer)).reversed().limit(10);
        try (Cursor cursor = orders.scan(newestTen)) {
            while (cursor.next()) {
                IO.println(ORDERS.decode(cursor.value()));
            }
        }
    }

    void crash() {
        buy("ada", new Order("tea", 1));
        buy("ada", new Order("tea", 2));
        Runtime.getRuntime().halt(0); // no close, no shutdown hooks
    }
}
