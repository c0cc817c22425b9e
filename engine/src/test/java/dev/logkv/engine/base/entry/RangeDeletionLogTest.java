package dev.logkv.engine.base.entry;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests searches of a memtable's range tombstones while more are added. */
class RangeDeletionLogTest {

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void search_whileDeletionsAreAdded_holdsUpToItsBound(long seed) {
        Random random = new Random(seed);
        for (int round = 0; round < 20; round++) {
            RangeDeletionLog log = new RangeDeletionLog();
            List<RangeDeletion> added = new ArrayList<>();
            for (int sequence = 1; sequence <= 150; sequence++) {
                BucketKey from = place(random.nextInt(200));
                int width = 1 + random.nextInt(random.nextInt(20) == 0 ? 50 : 3);
                added.add(new RangeDeletion(from, place((from.key()[0] & 0xff) + width), sequence));
                log.add(added.getLast());
                if (random.nextInt(1 + 4 * round) == 0 || sequence == 150) {
                    assertSearch(random, log, added);
                }
            }
        }
    }

    private static void assertSearch(Random random, RangeDeletionLog log, List<RangeDeletion> all) {
        int key = random.nextInt(200);
        long sequenceMax = random.nextBoolean() ? all.size() : random.nextInt(all.size());
        long newerThan = random.nextBoolean() ? 0 : random.nextInt(all.size());
        boolean reversed = random.nextBoolean();
        CoverQuery query = new CoverQuery(place(key), newerThan, sequenceMax, reversed);

        log.search(query);

        assertThat(query.bound().compareTo(place(key)) > 0).isEqualTo(!reversed);
        for (int next = key;
                next >= 0 && next < 256 && (query.bound().compareTo(place(next)) > 0) != reversed;
                next += reversed ? -1 : 1) {
            assertThat(Math.max(query.covering(), newerThan))
                    .isEqualTo(Math.max(newest(all, place(next), sequenceMax), newerThan));
        }
    }

    private static long newest(List<RangeDeletion> all, BucketKey key, long sequenceMax) {
        return all.stream()
                .filter(one -> one.from().compareTo(key) <= 0 && one.to().compareTo(key) > 0)
                .mapToLong(RangeDeletion::sequence)
                .filter(sequence -> sequence <= sequenceMax)
                .max()
                .orElse(RangeDeletions.NOT_COVERED);
    }

    private static BucketKey place(int key) {
        return new BucketKey(1, new byte[] {(byte) key});
    }
}
