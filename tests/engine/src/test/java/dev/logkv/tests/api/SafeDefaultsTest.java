package dev.logkv.tests.api;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.Bucket;
import dev.logkv.Codec;
import dev.logkv.Expiry;
import dev.logkv.Index;
import dev.logkv.KeyCodec;
import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.Options;
import dev.logkv.TypedBucket;
import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that ordinary calls neither keep nor lose more than they say. */
class SafeDefaultsTest {

    private record Trade(String symbol, long time) {}

    private static final KeyCodec<Integer> INTS = KeyCodec.ofInt();
    private static final Codec<Long> LONGS = Codec.ofLong();
    private static final Instant EXPIRY = Instant.ofEpochSecond(10);
    private static final Index<Long, Long> BY_VALUE =
            Index.of("value", KeyCodec.ofLong(), (Long value) -> value).unique();

    private final AtomicLong seconds = new AtomicLong();
    private final Options options =
            Options.builder().expiryClock(() -> Instant.ofEpochSecond(seconds.get())).build();

    @Test
    void update_keepsTheExpiry_andPutRemovesIt() {
        try (LogKV db = LogKV.inMemory(options)) {
            byte[] key = INTS.encode(1);
            byte[] five = LONGS.encode(5L);
            Map<Integer, Long> map = db.asMap(INTS, LONGS);
            List<Runnable> updates =
                    List.of(
                            () -> db.add(key, 1),
                            () -> db.compute(key, old -> LONGS.encode(6L)),
                            () -> db.compareAndSet(key, five, LONGS.encode(6L)),
                            () -> map.merge(1, 1L, Long::sum),
                            () -> map.replace(1, 6L),
                            () -> map.replace(1, 5L, 6L),
                            () -> map.replaceAll((ignored, old) -> old + 1),
                            () ->
                                    db.transact(tx ->
                                            tx.asMap(db, INTS, LONGS).merge(1, 1L, Long::sum)));
            for (Runnable update : updates) {
                db.put(key, five, EXPIRY);
                update.run();
                assertThat(map).containsEntry(1, 6L);
                assertThat(db.entry(key).expiry()).isEqualTo(EXPIRY);
            }
            map.put(1, 7L);
            assertThat(db.entry(key).expiry()).isNull();
        }
    }

    @Test
    void typedUpdate_keepsTheExpiry_andPutRemovesIt() {
        try (LogKV db = LogKV.inMemory(options)) {
            var typed = db.bucket("b", INTS, LONGS, List.of(BY_VALUE));
            typed.put(1, 5L, Expiry.at(EXPIRY));

            typed.compute(1, old -> 6L);
            assertThat(typed.compareAndSet(1, 6L, 7L)).isTrue();
            assertThat(typed.entry(1).expiry()).isEqualTo(EXPIRY);
            typed.put(1, 8L);
            assertThat(typed.entry(1).expiry()).isNull();
        }
    }

    @Test
    void deletion_ofAnExpiredEntry_holdsWhenTheClockGoesBack() {
        try (LogKV db = LogKV.inMemory(options)) {
            var typed = db.bucket("b", INTS, LONGS, List.of(BY_VALUE));
            List<Consumer<TypedBucket<Integer, Long>>> deletions =
                    List.of(
                            bucket -> bucket.delete(1),
                            bucket -> bucket.compute(1, old -> null),
                            bucket -> db.write(batch -> bucket.in(batch).delete(1)));
            for (var deletion : deletions) {
                typed.put(1, 5L, Expiry.at(EXPIRY));
                whileExpired(() -> deletion.accept(typed));
                assertThat(typed.get(1)).isNull();
                assertThat(typed.verifyIndexes()).isEmpty();
            }

            Bucket raw = db.bucket("raw");
            for (Runnable deletion :
                    List.<Runnable>of(
                            () -> raw.asMap(INTS, LONGS).remove(1),
                            () -> raw.compute(INTS.encode(1), old -> null),
                            () -> db.transact(tx -> tx.asMap(raw, INTS, LONGS).remove(1)))) {
                raw.put(INTS.encode(1), LONGS.encode(5L), EXPIRY);
                whileExpired(deletion);
                assertThat(raw.first()).isNull();
            }
        }
    }

    private void whileExpired(Runnable action) {
        seconds.set(20);
        action.run();
        seconds.set(0);
    }

    @Test
    void deletionByQuery_withALoneBoundThatReachesOtherPrefixes_isRefused() {
        try (LogKV db = LogKV.inMemory()) {
            var trades =
                    db.bucket("b", KeyCodec.ofRecord(MethodHandles.lookup(), Trade.class), LONGS);
            Stream.of("a", "b", "c")
                    .forEach(symbol ->
                            List.of(1L, 9L)
                                    .forEach(time -> trades.put(new Trade(symbol, time), time)));

            assertThatIllegalArgumentException()
                    .isThrownBy(() -> trades.query().toPrefix("b", 5L).delete())
                    .withMessageContaining("prefix(...)");
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> trades.query().fromPrefix("b", 5L).deleteInSteps());
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> trades.query().to(new Trade("b", 5)).delete());
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> trades.query().to(new Trade("b", 9)).delete());
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> trades.query().from(new Trade("b", 9)).delete());
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> trades.query().through(new Trade("b", 5)).delete());
            assertThat(trades.query().count()).isEqualTo(6);

            trades.query().prefix("b").toPrefix("b", 5L).delete();
            trades.query().toPrefix("b").delete();
            assertThat(trades.query().keys())
                    .containsExactly(new Trade("b", 9), new Trade("c", 1), new Trade("c", 9));
        }
    }

    @Test
    void deletionByQuery_throughAStoredKey_worksForAnyComponents() {
        List<KeyCodec<?>> firsts =
                List.of(KeyCodec.ofLong(), KeyCodec.ofString(), KeyCodec.ofUuid());
        List<Function<Integer, Object>> values =
                List.of(i -> (long) i, i -> "topic " + i, i -> new UUID(0, i));
        for (int type = 0; type < firsts.size(); type++) {
            try (LogKV db = LogKV.inMemory()) {
                var keys = KeyCodec.ofTuple(firsts.get(type), KeyCodec.ofInstant());
                var outbox = db.bucket("outbox", keys, LONGS);
                for (int i = 0; i < 9; i++) {
                    outbox.put(List.of(values.get(type).apply(i), EXPIRY), 0L);
                }
                var all = outbox.query().keys().toList();

                outbox.query().through(all.get(2)).delete();
                outbox.query().through(all.get(2)).delete();
                assertThat(outbox.query().through(all.get(4)).deleteInSteps()).isEqualTo(2);

                assertThat(outbox.query().keys()).isEqualTo(all.subList(5, 9));
            }
        }
    }

    @Test
    void deletionByQuery_upToAnAbsentKeyOfNumbers_works_butNotUpToASensorsTime() {
        try (LogKV db = LogKV.inMemory()) {
            var outbox = db.bucket("outbox", KeyCodec.ofTuple(KeyCodec.ofLong(), INTS), LONGS);
            var readings =
                    db.bucket(
                            "readings",
                            KeyCodec.ofTuple(KeyCodec.ofLong(), KeyCodec.ofInstant()),
                            LONGS);
            for (int i = 0; i < 9; i++) {
                outbox.put(List.of((long) i, 1), 0L);
                readings.put(List.of((long) i, Instant.EPOCH), 0L);
            }

            assertThat(outbox.query().to(List.of(4L, 0)).deleteAndCount()).isEqualTo(4);
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> readings.query().to(List.of(4L, EXPIRY)).delete());
        }
    }

    @Test
    void compact_removesTheKeysOfDeletedTablesFromTheManifest(@TempDir Path store)
            throws IOException {
        try (LogKV db = LogKV.open(store)) {
            byte[] erased = "erased@example.com".getBytes(ISO_8859_1);
            db.put(erased, new byte[1]);
            db.put(new byte[] {'k'}, new byte[1]);
            db.flush();
            db.delete(erased);

            db.compact();
        }
        for (Path file : files(store)) {
            assertThat(Files.readString(file, ISO_8859_1)).as("%s", file).doesNotContain("erased@");
        }
    }

    @Test
    void closedStore_withoutItsNewestSegment_isRefused_andCanBeRepaired(@TempDir Path temp)
            throws IOException {
        Path store = temp.resolve("store");
        try (LogKV db = LogKV.open(store)) {
            for (int i = 0; i < 4_000; i++) {
                db.put(INTS.encode(i), new byte[100]);
            }
        }
        try (LogKV db = LogKV.openReadOnly(store)) {
            db.checkpoint(temp.resolve("checkpoint"));
        }
        List<Path> log =
                files(store).stream().filter(file -> file.toString().endsWith(".log")).toList();
        Files.delete(log.getLast());
        Files.delete(
                files(temp.resolve("checkpoint")).stream()
                        .filter(file -> file.toString().endsWith(".log"))
                        .toList()
                        .getLast());

        assertThatThrownBy(() -> LogKV.open(temp.resolve("checkpoint")))
                .isInstanceOf(LogKVException.Corruption.class);
        assertThatThrownBy(() -> LogKV.open(store))
                .isInstanceOf(LogKVException.Corruption.class)
                .hasMessageContaining(log.getLast().getFileName().toString());
        assertThatThrownBy(() -> LogKV.openReadOnly(store))
                .isInstanceOf(LogKVException.Corruption.class);
        assertThat(LogKV.verify(store).problems()).hasSize(1);

        assertThat(LogKV.repair(store, temp.resolve("repaired")).losses()).isNotEmpty();
        try (LogKV db = LogKV.open(temp.resolve("repaired"))) {
            assertThat(db.get(INTS.encode(0))).hasSize(100);
        }
    }

    private static List<Path> files(Path store) throws IOException {
        try (Stream<Path> files = Files.list(store)) {
            return files.sorted().toList();
        }
    }
}
