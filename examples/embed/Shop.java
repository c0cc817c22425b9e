import dev.logkv.Codec;
import dev.logkv.Index;
import dev.logkv.KeyCodec;
import dev.logkv.LogKV;
import dev.logkv.TypedBucket;
import java.lang.invoke.MethodHandles;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;

/** The stock and the orders of a shop. docs/start/embed.md explains it step by step. */
public final class Shop {
    record Order(String customer, String item, long count) {}

    static final Codec<Order> ORDERS = Codec.ofNamedRecord(MethodHandles.lookup(), Order.class);
    static final Index<Order, String> BY_CUSTOMER =
            Index.of("customer", KeyCodec.ofString(), Order::customer);

    private final LogKV db;
    private final TypedBucket<String, Long> stock;
    private final TypedBucket<Long, Order> orders;

    Shop(LogKV db) {
        this.db = db;
        stock = db.bucket("stock", KeyCodec.ofString(), Codec.ofLong());
        orders = db.bucket("orders", KeyCodec.ofLong(), ORDERS, List.of(BY_CUSTOMER));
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
            default -> System.out.println("deliver ITEM COUNT | rush ITEM | history CUSTOMER | crash");
        }
    }

    void deliver(String item, long count) {
        System.out.println(stock.add(item, count) + " in stock");
    }

    boolean buy(Order order) {
        return db.transact(
                tx -> {
                    Long available = stock.in(tx).get(order.item());
                    if (available == null || available < order.count()) {
                        return false;
                    }
                    stock.in(tx).put(order.item(), available - order.count());
                    orders.in(tx).insert(order);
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
                            if (buy(new Order(customer, item, 1))) {
                                sold.incrementAndGet();
                            }
                        });
            }
        }
        System.out.println("sold " + sold);
    }

    void history(String customer) {
        var newestTen = orders.query(BY_CUSTOMER).equalTo(customer).reversed().limit(10);
        newestTen.values().forEach(System.out::println);
    }

    void crash() {
        buy(new Order("ada", "tea", 1));
        buy(new Order("ada", "tea", 2));
        Runtime.getRuntime().halt(0); // no close, no shutdown hooks
    }
}
