package dev.logkv.tests.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.testing.ConcurrentNavigableMapTestSuiteBuilder;
import com.google.common.collect.testing.TestStringSortedMapGenerator;
import com.google.common.collect.testing.features.CollectionFeature;
import com.google.common.collect.testing.features.CollectionSize;
import com.google.common.collect.testing.features.MapFeature;
import com.google.common.collect.testing.testers.MapEntrySetTester;
import dev.logkv.Bucket;
import dev.logkv.Codec;
import dev.logkv.Cursor;
import dev.logkv.KeyCodec;
import dev.logkv.LogKV;
import dev.logkv.Options;
import dev.logkv.Range;
import dev.logkv.Transaction;
import dev.logkv.build.Budget;
import dev.logkv.testkit.SimulatedStore;
import dev.logkv.testkit.VirtualClock;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import dev.logkv.tests.support.Seeds;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.stream.Stream;
import junit.framework.TestCase;
import junit.framework.TestFailure;
import junit.framework.TestResult;
import junit.framework.TestSuite;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs Guava's contract tests for {@code ConcurrentNavigableMap} on a bucket's map view, including
 * its submaps, descending map and collection views.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
class MapContractTest {

    /** Runs one in this many tests per seed. A prime, so that every kind of test is sampled. */
    private static final int STRIDE = 71;

    /** How many failed tests are shown. */
    private static final int FAILURES_MAX = 5;

    /** Shared, because building the suite takes longer than running a sample of it. */
    private final ClearedBuckets buckets = new ClearedBuckets();

    private final List<TestCase> all = new ArrayList<>();

    @BeforeAll
    void buildSuite() {
        try (LogKV db = LogKV.inMemory()) { // Guava creates maps while it builds the suite
            buckets.use(db, false);
            addTests(suite(buckets), all);
        }
    }

    @ParameterizedTest(name = "in a transaction: {0}")
    @ValueSource(booleans = {false, true})
    void map_ofABucket_keepsTheContractOfJavasMaps(boolean isInTransaction) {
        Seeds.run(0, Budget.startShare(1, 2), seed -> sweep(isInTransaction, seed));
    }

    private void sweep(boolean isInTransaction, long seed) {
        try (SimulatedFileSystem fs = SimulatedFileSystem.inMemory()) {
            LogKV db = SimulatedStore.open(fs, Options.defaults(), 1, new VirtualClock()).db();
            buckets.use(db, isInTransaction);
            TestResult result = new TestResult();
            for (int i = Math.floorMod(seed, STRIDE); i < all.size(); i += STRIDE) {
                buckets.reuse();
                all.get(i).run(result);
            }
            buckets.reuse();
            System.out.printf(
                    Locale.ROOT,
                    "contract of maps: %d of %d tests\n",
                    result.runCount(),
                    all.size());
            Stream<TestFailure> failures =
                    Stream.concat(
                            Collections.list(result.errors()).stream(),
                            Collections.list(result.failures()).stream());
            assertThat(failures.limit(FAILURES_MAX).map(f -> f + "\n" + f.trace())).isEmpty();
            assertThat(result.runCount()).isGreaterThan(30_000 / STRIDE);
            assertThat(db.stats().cursors()).isZero();
            db.close();
        }
    }

    private static TestSuite suite(ClearedBuckets buckets) {
        return ConcurrentNavigableMapTestSuiteBuilder.using(buckets)
                .named("bucket")
                .withFeatures(
                        MapFeature.GENERAL_PURPOSE,
                        CollectionFeature.SUPPORTS_ITERATOR_REMOVE,
                        CollectionFeature.KNOWN_ORDER,
                        CollectionSize.ANY)
                // Entries are immutable snapshots, as in ConcurrentSkipListMap.
                .suppressing(
                        MapEntrySetTester.getSetValueMethod(),
                        MapEntrySetTester.getSetValueWithNullValuesAbsentMethod(),
                        MapEntrySetTester.getIteratorSetValueAndRemove())
                .createTestSuite();
    }

    private static void addTests(TestSuite suite, List<TestCase> all) {
        for (junit.framework.Test test : Collections.list(suite.tests())) {
            if (test instanceof TestSuite inner) {
                addTests(inner, all);
            } else {
                all.add((TestCase) test);
            }
        }
    }

    /** Backs each map of a test with its own bucket, and reuses the buckets for the next test. */
    private static final class ClearedBuckets extends TestStringSortedMapGenerator {

        private final List<Transaction> open = new ArrayList<>();
        private LogKV db;
        private boolean isInTransaction;
        private int used;

        void use(LogKV db, boolean isInTransaction) {
            this.isInTransaction = isInTransaction;
            this.db = db;
        }

        void reuse() {
            open.forEach(Transaction::close);
            open.clear();
            used = 0;
        }

        @Override
        protected SortedMap<String, String> create(Map.Entry<String, String>[] entries) {
            Bucket bucket = db.bucket("map " + used++);
            try (Cursor old = bucket.scan(Range.all())) {
                while (old.next()) {
                    bucket.delete(old.key());
                }
            }
            SortedMap<String, String> map = bucket.asMap(KeyCodec.ofString(), Codec.ofString());
            // A transaction sees half of the entries in the store, and half as its own writes.
            int half = entries.length / 2;
            for (int i = 0; i < half; i++) {
                map.put(entries[i].getKey(), entries[i].getValue());
            }
            if (isInTransaction) {
                open.add(db.begin());
                map = open.getLast().asMap(bucket, KeyCodec.ofString(), Codec.ofString());
            }
            for (int i = half; i < entries.length; i++) {
                map.put(entries[i].getKey(), entries[i].getValue());
            }
            return map;
        }
    }
}
