package dev.logkv.tests.transaction;

import static dev.logkv.build.Utf8.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.Bucket;
import dev.logkv.Codec;
import dev.logkv.Entry;
import dev.logkv.KeyCodec;
import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.Transaction;
import java.time.Instant;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests a transaction's entry and typed-map views. */
class TransactionViewsTest {

    private static final byte[] KEY = bytes("a");

    private final LogKV db = LogKV.inMemory();

    @AfterEach
    void close() {
        db.close();
    }

    private ConcurrentNavigableMap<String, Long> map(Transaction transaction) {
        return transaction.asMap(db, KeyCodec.ofString(), Codec.ofLong());
    }

    @Test
    void entry_storedAndOwnWrites_haveTheirOwnExpiry() {
        Instant expiry = Instant.parse("2999-01-01T00:00:00Z");
        Bucket other = db.bucket("other");
        db.put(KEY, KEY, expiry);
        other.put(KEY, KEY);
        try (Transaction t = db.begin()) {
            assertThat(t.entry(KEY)).isEqualTo(new Entry(KEY, KEY, expiry));
            assertThat(t.entry(other, KEY)).isEqualTo(new Entry(KEY, KEY, null));
            assertThat(t.put(other, KEY, KEY, expiry).entry(other, KEY))
                    .isEqualTo(new Entry(KEY, KEY, expiry));
            assertThat(t.delete(KEY).entry(KEY)).isNull();
            other.delete(KEY);
            assertThatThrownBy(t::commit).isInstanceOf(LogKVException.Conflict.class);
        }
    }

    @Test
    void map_everyKindOfRead_isCheckedForConflicts() {
        List<Function<ConcurrentNavigableMap<String, Long>, ?>> reads =
                List.of(
                        m -> m.get("a"),
                        m -> m.containsKey("a"),
                        m -> m.size(),
                        m -> m.pollFirstEntry(),
                        m -> m.merge("a", 1L, Long::sum),
                        m -> m.putIfAbsent("a", 1L),
                        m -> m.values().iterator().next());
        for (var read : reads) {
            try (Transaction t = db.begin()) {
                var ignored = read.apply(map(t));
                map(t).put("z", 1L);
                db.add(KEY, 1);
                assertThatThrownBy(t::commit).isInstanceOf(LogKVException.Conflict.class);
            }
        }
        assertThat(db.get(bytes("z"))).isNull();
    }

    @Test
    void iterator_seesOwnWrites_andReadsNoFurtherThanAsked() {
        var outside = db.asMap(KeyCodec.ofString(), Codec.ofLong());
        outside.putAll(Map.of("a", 1L, "b", 2L, "c", 3L));
        try (Transaction t = db.begin()) {
            Iterator<Long> values = map(t).values().iterator();
            map(t).merge("b", values.next(), Long::sum);
            values.remove();
            assertThat(values.next()).isEqualTo(3);
            assertThat(outside.get("b")).isEqualTo(2);
            outside.put("c", 9L);
            t.commit();
            assertThatIllegalStateException().isThrownBy(values::next);
        }
        assertThat(outside).isEqualTo(Map.of("b", 3L, "c", 9L));
    }
}
