package example;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.logkv.Backup;
import dev.logkv.Codec;
import dev.logkv.Compression;
import dev.logkv.Cursor;
import dev.logkv.Index;
import dev.logkv.KeyCodec;
import dev.logkv.LogKV;
import dev.logkv.Options;
import dev.logkv.Range;
import dev.logkv.TypedBucket;
import dev.logkv.kafka.streams.LogKVDslStoreSuppliers;
import java.lang.invoke.MethodHandles;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Properties;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.TopologyConfig;
import org.apache.kafka.streams.TopologyTestDriver;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Materialized;

/**
 * Adds 10,000 orders to the store of its earlier runs, restores a backup of it, and counts the
 * restored orders of one city through an index and with Kafka Streams. It also seeks a price.
 */
public final class Shop {

    record Order(String city, long cents) {}

    private static final Index<Order, String> BY_CITY =
            Index.of("city", KeyCodec.ofString(), Order::city);

    public static void main(String[] arguments) {
        Path directory = Path.of(arguments[0]);
        Options options = Options.builder().compression(Compression.ZSTD).build();
        try (LogKV db = LogKV.open(directory.resolve("store"), options)) {
            db.put("2027-01-01".getBytes(UTF_8), "old".getBytes(UTF_8));
            db.put("2027-06-01".getBytes(UTF_8), "new".getBytes(UTF_8));
            TypedBucket<Long, Order> orders = orders(db);
            for (int i = 0; i < 10_000; i++) {
                orders.insert(new Order(i % 4 == 0 ? "Oslo" : "Lima", i));
                if (i == 5_000) {
                    db.compact(); // the next run finds both tables and a log
                }
            }
        }
        Backup backups = Backup.in(directory.resolve("backups"));
        backups.create(directory.resolve("store"));
        Path restored = directory.resolve("restored-" + backups.list().backups().size());
        backups.restore(restored);
        try (LogKV db = LogKV.open(restored, options)) {
            TypedBucket<Long, Order> orders = orders(db);
            System.out.printf(
                    Locale.ROOT,
                    "%s by index, %s by Kafka Streams, %s price\n",
                    orders.query(BY_CITY).equalTo("Oslo").count(),
                    streamedCount(orders, "Oslo", directory),
                    priceOn(db, "2027-03-15"));
        }
    }

    private static String priceOn(LogKV db, String date) {
        try (Cursor prices = db.scan(Range.all())) {
            boolean exists = prices.seekForPrevious(date.getBytes(UTF_8));
            return exists ? new String(prices.value(), UTF_8) : "no";
        }
    }

    private static TypedBucket<Long, Order> orders(LogKV db) {
        Codec<Order> codec = Codec.ofNamedRecord(MethodHandles.lookup(), Order.class);
        return db.bucket("orders", KeyCodec.ofLong(), codec, List.of(BY_CITY));
    }

    private static long streamedCount(TypedBucket<Long, Order> orders, String city, Path directory) {
        var settings = new Properties();
        settings.put(StreamsConfig.APPLICATION_ID_CONFIG, "shop");
        settings.put(StreamsConfig.BOOTSTRAP_SERVERS_CONFIG, "127.0.0.1:1"); // never contacted
        settings.put(StreamsConfig.STATE_DIR_CONFIG, directory.resolve("streams").toString());
        settings.put(StreamsConfig.DSL_STORE_SUPPLIERS_CLASS_CONFIG, LogKVDslStoreSuppliers.class);
        var builder = new StreamsBuilder(new TopologyConfig(new StreamsConfig(settings)));
        builder.stream("orders", Consumed.with(Serdes.String(), Serdes.Long()))
                .groupByKey()
                .count(Materialized.as("counts"));
        try (var driver = new TopologyTestDriver(builder.build(), settings)) {
            var topic =
                    driver.createInputTopic(
                            "orders", Serdes.String().serializer(), Serdes.Long().serializer());
            orders.query().values().forEach(order -> topic.pipeInput(order.city(), order.cents()));
            return driver.<String, Long>getKeyValueStore("counts").get(city);
        }
    }
}
