package dev.logkv.server.keyspace;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.resp.Text;
import dev.logkv.server.storage.Overlay;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the policies on an overlay without a store. */
class VictimSearchTest {
    private static final int KEYS = 500;

    private final Keyspace keyspace = new Keyspace(new Overlay(null, Long.MAX_VALUE), 0);
    private final Recency recency = new Recency(1 << 20);

    @BeforeEach
    void start() {
        keyspace.overlay().begin();
        keyspace.overlay()
                .bucket(Layout.STATE)
                .put(Text.bytes("layout"), Text.bytes("LKVREDIS\0\0\0\1a fixed hash key"));
        keyspace.trackRecency(recency);
        var _ = keyspace.switchTo(new CommandTrace(1, false, true));
    }

    @ParameterizedTest
    @CsvSource({"allkeys-lru, 0", "allkeys-lru, 3", "volatile-lru, 3"})
    void lru_hotKeysInOneSlotOrDatabase_sparesThem(String policy, int database) {
        IntStream.range(0, KEYS).forEach(i -> set(database, "{hot}" + i, 1));
        IntStream.range(0, KEYS).forEach(i -> set(0, "cold" + i, 2));
        IntStream.range(0, KEYS)
                .forEach(i -> keyspace.database(database).item(Text.bytes("{hot}" + i)));

        assertThat(evict(policy, KEYS / 2))
                .hasSize(KEYS / 2)
                .allMatch(name -> name.startsWith("cold"));
    }

    @ParameterizedTest
    @CsvSource({
        "noeviction, 0",
        "volatile-lru, 20",
        "volatile-random, 20",
        "volatile-ttl, 20",
        "allkeys-random, 41",
        "allkeys-lru, 41"
    })
    void search_untilNoneIsLeft_evictsExactlyTheCandidates(String policy, int count) {
        IntStream.range(0, 40)
                .forEach(i -> set(i % 3, "k".repeat(20 * i), i < 20 ? Item.NO_DEADLINE : i));
        Item hash = keyspace.database(0).item(Text.bytes("only a field expires"));
        hash.reset(Type.HASH);
        new FieldDeadlines(hash).set(Text.bytes("field"), 1);
        hash.save();

        assertThat(evict(policy, KEYS)).hasSize(count);
        assertThat(keyspace.countKeys(true)).isEqualTo(count == 0 ? 20 : 0);
    }

    @Test
    void ttl_severalDatabases_evictsTheSoonestFirst() {
        IntStream.range(0, 9).forEach(i -> set(i % 4, "k" + i, 100 - i));

        assertThat(evict("volatile-ttl", 3)).containsExactly("k8", "k7", "k6");
    }

    @Test
    void victim_changedSinceItsChoice_stays() {
        set(0, "persisted", 1);
        set(1, "swapped", 1);
        EvictionPolicy policy = EvictionPolicy.VOLATILE_TTL;
        List<Victim> victims = new VictimSearch(policy, recency, 1).find(keyspace, 1000);
        set(0, "persisted", Item.NO_DEADLINE);
        keyspace.swap(1, 2);

        assertThat(victims)
                .map(victim -> victim.evict(keyspace, policy, recency))
                .containsExactly(-1, -1);
    }

    private void set(int database, String name, long deadline) {
        Item item = keyspace.database(database).item(Text.bytes(name));
        item.reset(Type.STRING);
        item.setDeadline(deadline);
        item.save();
    }

    private List<String> evict(String policy, int countMax) {
        var search = new VictimSearch(EvictionPolicy.parse(policy), recency, 1);
        var names = new ArrayList<String>();
        while (names.size() < countMax && search.hasCandidates(keyspace)) {
            for (Victim victim : search.find(keyspace, 1)) {
                assertThat(victim.evict(keyspace, search.policy(), recency)).isNotNegative();
                names.add(
                        Text.of(
                                ((KeyEvent.Notification) keyspace.events().getLast())
                                        .key()
                                        .name()));
            }
        }
        return names;
    }
}
