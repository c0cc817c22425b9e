package dev.logkv.tests.api;

import static dev.logkv.build.Utf8.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.logkv.Codec;
import dev.logkv.Entry;
import dev.logkv.KeyCodec;
import dev.logkv.LogKV;
import dev.logkv.Transaction;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A typed map never removes or replaces an entry that it cannot decode. */
class MapDecodingTest {

    private static final byte[] KEY = bytes("m");
    private static final byte[] BAD = bytes("bad");

    private final LogKV db = LogKV.inMemory();

    @AfterEach
    void close() {
        db.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "m", "z"})
    void poll_undecodableEntryBecomesTheHeadMeanwhile_leavesIt(String key) {
        db.add(KEY, 1);
        Codec<Long> racing =
                Codec.of(
                        Codec.ofLong()::encode,
                        value -> {
                            Long decoded = Codec.ofLong().decode(value);
                            db.put(bytes(key), BAD);
                            return decoded;
                        });
        var map = db.asMap(KeyCodec.ofString(), racing);
        assertThatIllegalArgumentException()
                .isThrownBy(key.equals("z") ? map::pollLastEntry : map::pollFirstEntry);
        assertThat(db.get(bytes(key))).isEqualTo(BAD);
        assertThat(db.get(KEY)).isNotNull();
    }

    @Test
    void poll_newHeadDuringEveryDecoding_doesNotStarve() throws InterruptedException {
        var plain = db.asMap(KeyCodec.ofLong(), Codec.ofLong());
        plain.put(0L, 0L);
        List<Thread> producers = new ArrayList<>();
        Codec<Long> overtaken =
                Codec.of(
                        Codec.ofLong()::encode,
                        value -> {
                            long next = producers.size() + 1L;
                            assertThat(next).as("attempts").isLessThan(30);
                            producers.add(runUntilDoneOrWaiting(() -> plain.put(next, next)));
                            return Codec.ofLong().decode(value);
                        });

        var polled = db.asMap(KeyCodec.ofLong(), overtaken).pollLastEntry();

        for (Thread producer : producers) {
            producer.join();
        }
        assertThat(plain).hasSize(producers.size()).doesNotContainKey(polled.getKey());
    }

    private static Thread runUntilDoneOrWaiting(Runnable action) {
        Thread thread = Thread.ofPlatform().start(action);
        while (thread.isAlive() && thread.getState() != Thread.State.TIMED_WAITING) {
            Thread.onSpinWait();
        }
        return thread;
    }

    @Test
    void everyWrite_undecodableValue_changesNothing() {
        List<Consumer<ConcurrentNavigableMap<String, Long>>> writes =
                List.of(
                        m -> m.put("m", 1L),
                        m -> m.putIfAbsent("m", 1L),
                        m -> m.remove("m"),
                        m -> m.remove("m", 1L),
                        m -> m.replace("m", 1L),
                        m -> m.replace("m", 1L, 2L),
                        m -> m.compute("m", (ignored, unused) -> null),
                        m -> m.merge("m", 1L, Long::sum),
                        m -> m.replaceAll((ignored, v) -> v),
                        m -> m.pollLastEntry(),
                        m -> m.keySet().pollFirst(),
                        m -> m.keySet().remove("m"),
                        m -> m.values().remove(1L),
                        m -> m.entrySet().removeIf(ignored -> true));
        db.put(KEY, BAD);
        try (Transaction t = db.begin()) {
            for (var map :
                    List.of(
                            db.asMap(KeyCodec.ofString(), Codec.ofLong()),
                            t.asMap(db, KeyCodec.ofString(), Codec.ofLong()))) {
                for (var write : writes) {
                    assertThatIllegalArgumentException().isThrownBy(() -> write.accept(map));
                }
                Iterator<Long> values = map.values().iterator();
                assertThatIllegalArgumentException().isThrownBy(values::next);
                assertThatIllegalStateException().isThrownBy(values::remove);
            }
            assertThat(t.count()).isZero();
        }
        assertThat(db.get(KEY)).isEqualTo(BAD);
    }

    @Test
    void iteratorRemove_returnedKeyWasChanged_removesTheOriginal() {
        db.put(bytes("a"), BAD);
        db.put(KEY, BAD);
        Iterator<byte[]> keys = db.asMap(KeyCodec.ofBytes(), Codec.ofBytes()).keySet().iterator();
        keys.next()[0] = KEY[0];
        keys.remove();
        assertThat(db.first()).isEqualTo(new Entry(KEY, BAD, null));
    }
}
