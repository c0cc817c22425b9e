package dev.logkv.benchmarks.application;

import static java.util.Objects.requireNonNull;

import dev.logkv.Bucket;
import dev.logkv.Cursor;
import dev.logkv.Entry;
import dev.logkv.LogKV;
import dev.logkv.Range;
import dev.logkv.Snapshot;
import dev.logkv.Transaction;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The storage layer on LogKV. It has the default options, but like RocksDB no background sync. */
final class LogKVStorage implements Storage {

    static final Kind KIND =
            new Kind() {
                @Override
                public String name() {
                    return "logkv";
                }

                @Override
                public Storage open(Path directory) {
                    return new LogKVStorage(directory);
                }
            };

    private final LogKV db;
    private final Map<Column, Bucket> buckets = new EnumMap<>(Column.class);

    private LogKVStorage(Path directory) {
        db = LogKV.open(directory);
        for (Column column : Column.values()) {
            buckets.put(column, db.bucket(column.name()));
        }
    }

    @Override
    public void commit(List<Put> puts) {
        try (Transaction transaction = db.begin()) {
            for (Put put : puts) {
                transaction.put(bucket(put.column()), put.pair().key(), put.pair().value());
            }
            transaction.commit();
        }
    }

    @Override
    public @Nullable Pair floor(Column column, byte[] key) {
        Entry entry = bucket(column).floor(key);
        return entry == null ? null : new Pair(entry.key(), entry.value());
    }

    @Override
    public View snapshot() {
        Snapshot snapshot = db.snapshot();
        return new View() {
            @Override
            public byte @Nullable [] get(Column column, byte[] key) {
                return snapshot.get(bucket(column), key);
            }

            @Override
            public List<Pair> scan(Column column, byte[] from, int limit) {
                var pairs = new ArrayList<Pair>();
                try (Cursor cursor = snapshot.scan(bucket(column), Range.from(from).limit(limit))) {
                    while (cursor.next()) {
                        pairs.add(new Pair(cursor.key(), cursor.value()));
                    }
                }
                return pairs;
            }

            @Override
            public void close() {
                snapshot.close();
            }
        };
    }

    @Override
    public void close() {
        db.close();
    }

    private Bucket bucket(Column column) {
        return requireNonNull(buckets.get(column));
    }
}
