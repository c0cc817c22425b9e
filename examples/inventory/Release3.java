import dev.logkv.Codec;
import dev.logkv.Index;
import dev.logkv.KeyCodec;
import dev.logkv.LogKV;
import dev.logkv.Migration;
import java.lang.invoke.MethodHandles;
import java.nio.file.Path;
import java.util.List;

/** The third release of the inventory, which keeps prices in cents. */
public final class Release3 {
    record Item(String barcode, long cents, long stock, String supplier) {}

    static final Codec<Item> ITEMS = Codec.ofNamedRecord(MethodHandles.lookup(), Item.class);
    static final Index<Item, String> BY_BARCODE =
            Index.of("barcode", KeyCodec.ofString(), Item::barcode).unique();

    static Item inCents(Release2.Item old) {
        long cents = old.price().movePointRight(2).longValueExact();
        return new Item(old.barcode(), cents, old.stock(), old.supplier());
    }

    static final Migration<Item> TO_CENTS = Migration.step(1, Release2.ITEMS, ITEMS, Release3::inCents);

    public static void main(String[] args) {
        try (LogKV db = LogKV.open(Path.of("inventory-data"))) {
            var items = db.bucket("items", KeyCodec.ofString(), ITEMS, List.of(BY_BARCODE), TO_CENTS);
            System.out.println(items.get(args[0]));
        }
    }
}
