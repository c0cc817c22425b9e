import dev.logkv.Codec;
import dev.logkv.Index;
import dev.logkv.KeyCodec;
import dev.logkv.LogKV;
import java.lang.invoke.MethodHandles;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/** The second release of the inventory, which lists the items of a supplier. */
public final class Release2 {
    record Item(String barcode, BigDecimal price, Set<String> tags, long stock, String supplier) {}

    static final Codec<Item> ITEMS = Codec.ofNamedRecord(MethodHandles.lookup(), Item.class);

    static final Index<Item, String> BY_BARCODE =
            Index.of("barcode", KeyCodec.ofString(), Item::barcode).unique();
    static final Index<Item, String> BY_SUPPLIER =
            Index.of("supplier", KeyCodec.ofString(), Item::supplier);

    public static void main(String[] args) {
        try (LogKV db = LogKV.open(Path.of("inventory-data"))) {
            var items =
                    db.bucket(
                            "items", KeyCodec.ofString(), ITEMS, List.of(BY_BARCODE, BY_SUPPLIER));
            if (args.length == 2) {
                Item old = items.get(args[1]);
                items.put(args[1], new Item(old.barcode, old.price, old.tags, old.stock, args[0]));
            }
            System.out.println(items.query(BY_SUPPLIER).startsWith(args[0]).values().toList());
        }
    }
}
