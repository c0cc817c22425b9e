import dev.logkv.Codec;
import dev.logkv.DuplicateKey;
import dev.logkv.Index;
import dev.logkv.KeyCodec;
import dev.logkv.LogKV;
import dev.logkv.TypedBucket;
import java.lang.invoke.MethodHandles;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/** The items of a shop, found by several fields. docs/start/inventory.md explains it. */
public final class Inventory {
    record Item(String barcode, BigDecimal price, Set<String> tags, long stock) {
        Item withStock(long count) {
            return new Item(barcode, price, tags, count);
        }
    }

    static final Codec<Item> ITEMS = Codec.ofNamedRecord(MethodHandles.lookup(), Item.class);

    static final Index<Item, String> BY_BARCODE =
            Index.of("barcode", KeyCodec.ofString(), Item::barcode).unique();
    static final Index<Item, BigDecimal> BY_PRICE =
            Index.of("price", KeyCodec.ofBigDecimal(), Item::price);
    static final Index<Item, String> BY_TAG = Index.ofMany("tag", KeyCodec.ofString(), Item::tags);

    private final LogKV db;
    private final TypedBucket<String, Item> items;
    private final TypedBucket<String, Long> sold;

    Inventory(LogKV db) {
        this.db = db;
        items =
                db.bucket(
                        "items", KeyCodec.ofString(), ITEMS, List.of(BY_BARCODE, BY_PRICE, BY_TAG));
        sold = db.bucket("sold", KeyCodec.ofString(), Codec.ofLong());
    }

    public static void main(String[] args) {
        try (LogKV db = LogKV.open(Path.of("inventory-data"))) {
            new Inventory(db).run(args);
        }
    }

    void run(String[] args) {
        switch (args.length == 0 ? "" : args[0]) {
            case "add" -> add(args[1], args[2], new BigDecimal(args[3]), args[4].split(",", -1));
            case "scan" -> scan(args[1]);
            case "below" -> below(new BigDecimal(args[1]));
            case "tagged" -> tagged(args[1]);
            case "sell" -> System.out.println(sell(args[1]) ? "sold" : "not in stock");
            case "check" -> System.out.println(items.verifyIndexes());
            default -> {
                System.out.println("add NAME BARCODE PRICE TAG,TAG | scan BARCODE | below PRICE");
                System.out.println("tagged TAG | sell BARCODE | check");
            }
        }
    }

    void add(String name, String barcode, BigDecimal price, String... tags) {
        try {
            items.put(name, new Item(barcode, price, Set.of(tags), 1));
        } catch (DuplicateKey e) {
            System.out.println(e.getMessage());
        }
    }

    void scan(String barcode) {
        System.out.println(items.get(BY_BARCODE, barcode));
    }

    void below(BigDecimal price) {
        items.query(BY_PRICE).to(price).reversed().limit(10).stream()
                .forEach(entry -> System.out.println(entry.key() + " " + entry.value().price()));
    }

    void tagged(String tag) {
        System.out.println(items.query(BY_TAG).equalTo(tag).keys().toList());
    }

    boolean sell(String barcode) {
        return db.transact(
                tx -> {
                    var found = items.in(tx).query(BY_BARCODE).equalTo(barcode).first();
                    if (found == null || found.value().stock() == 0) {
                        return false;
                    }
                    Item item = found.value();
                    items.in(tx).put(found.key(), item.withStock(item.stock() - 1));
                    sold.in(tx).add(found.key(), 1);
                    return true;
                });
    }
}
