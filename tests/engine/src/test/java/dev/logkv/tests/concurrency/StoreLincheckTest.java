package dev.logkv.tests.concurrency;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Cursor;
import dev.logkv.Durability;
import dev.logkv.LogKV;
import dev.logkv.Range;
import dev.logkv.build.Budget;
import dev.logkv.build.ChildJvm;
import dev.logkv.build.Effort;
import dev.logkv.tests.support.Seeds;
import dev.logkv.tests.support.TreeStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jetbrains.kotlinx.lincheck.CTestStructure;
import org.jetbrains.kotlinx.lincheck.execution.RandomExecutionGenerator;
import org.jetbrains.lincheck.datastructures.CTestConfiguration;
import org.jetbrains.lincheck.datastructures.IntGen;
import org.jetbrains.lincheck.datastructures.Operation;
import org.jetbrains.lincheck.datastructures.Param;
import org.jetbrains.lincheck.datastructures.RandomProvider;
import org.jetbrains.lincheck.datastructures.StressOptions;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks linearizability with Lincheck: short random programs run on three threads, concurrently
 * with flushes and compactions.
 *
 * <p>The test uses stress mode, with one shared store and separate keys for each program.
 * Lincheck's model checker cannot be used, because it neither sees off-heap memory nor controls the
 * store's background threads.
 */
@Param(name = "key", gen = IntGen.class, conf = "0:3")
@Param(name = "value", gen = IntGen.class, conf = "1:9")
@Tag("slow")
public class StoreLincheckTest {

    private static final int PROGRAMS = 3;

    /** The number of distinct seeds. A higher one would take long to skip to. */
    private static final int SEEDS = 10_000;

    private static final int RUNS_OF_EACH = Effort.of(20, 40);
    private static final int THREADS = 3;
    private static final int OPERATIONS_OF_EACH = 4;
    private static final String LINEARIZABLE = "linearizable";

    private static final AtomicInteger INSTANCES = new AtomicInteger();

    private static @Nullable LogKV shared;
    private static long sharedSeed;

    private final int instance = INSTANCES.incrementAndGet();

    private static LogKV store() {
        return Objects.requireNonNull(shared);
    }

    /**
     * Lincheck needs a JVM of its own. Its agent caches bytecode by class name, so it would copy a
     * seeded bug from another test's class loader into the real engine.
     */
    @Test
    @Tag("long")
    void programs_onThreeThreads_areLinearizable(@TempDir Path directory) throws IOException {
        List<String> options =
                List.of(
                        "-XX:+EnableDynamicAgentLoading",
                        "-Xshare:off",
                        "-XX:TieredStopAtLevel=" + Effort.of(1, 4));
        try (ChildJvm child =
                ChildJvm.start(StoreLincheckTest.class, options, directory.toString())) {
            List<String> report = child.lines();

            assertThat(report).as(String.join("\n", report)).containsExactly(LINEARIZABLE);
        }
    }

    /** Takes the store's directory. */
    public static void main(String[] arguments) {
        try (LogKV store = TreeStore.open(Path.of(arguments[0]))) {
            shared = store;
            Seeds.run(0, Budget.start(1), StoreLincheckTest::check);
            System.out.println(LINEARIZABLE);
        } catch (AssertionError failure) {
            failure.printStackTrace(System.out);
        }
    }

    private static void check(long seed) {
        sharedSeed = seed;
        new StressOptions()
                .executionGenerator(SeededPrograms.class)
                .iterations(PROGRAMS)
                .invocationsPerIteration(RUNS_OF_EACH)
                .threads(THREADS)
                .actorsPerThread(OPERATIONS_OF_EACH)
                .sequentialSpecification(Sorted.class)
                .check(StoreLincheckTest.class);
    }

    /** Lincheck's generator takes no seed, so this one skips the programs of all lower seeds. */
    public static final class SeededPrograms extends RandomExecutionGenerator {

        public SeededPrograms(
                CTestConfiguration configuration, CTestStructure structure, RandomProvider random) {
            super(configuration, structure, random);
            for (long i = sharedSeed % SEEDS * PROGRAMS; i > 0; i--) {
                nextExecution();
            }
        }
    }

    @Operation
    public void put(@Param(name = "key") int key, @Param(name = "value") int value) {
        store().put(key(key), new byte[] {(byte) value});
    }

    @Operation
    public int get(@Param(name = "key") int key) {
        return valueOf(store().get(key(key)));
    }

    @Operation
    public int read(@Param(name = "key") int key) {
        Integer value = store().read(key(key), bytes -> (int) bytes.asByteBuffer().get());
        return value == null ? 0 : value;
    }

    @Operation
    public void delete(@Param(name = "key") int key) {
        store().delete(key(key));
    }

    @Operation
    public boolean compareAndSet(
            @Param(name = "key") int key,
            @Param(name = "value") int expected,
            @Param(name = "value") int next) {
        return store().compareAndSet(
                        key(key), new byte[] {(byte) expected}, new byte[] {(byte) next});
    }

    @Operation
    public int putIfAbsent(@Param(name = "key") int key, @Param(name = "value") int value) {
        byte[] present = store().putIfAbsent(key(key), new byte[] {(byte) value}, Durability.SYNC);
        return present == null ? 0 : present[0];
    }

    @Operation
    public void deleteRange(@Param(name = "key") int from, @Param(name = "key") int to) {
        store().deleteRange(Range.of(key(from), key(to)));
    }

    @Operation
    public void putTwo(@Param(name = "key") int key, @Param(name = "value") int value) {
        byte[] bytes = {(byte) value};
        store().write(batch -> batch.put(key(key), bytes).put(key(key + 1), bytes));
    }

    /** Replaces two values with their sum, in one transaction. */
    @Operation
    public int join(@Param(name = "key") int key, @Param(name = "key") int other) {
        return store().transact(transaction -> {
            int sum = valueOf(transaction.get(key(key)));
            sum += valueOf(transaction.get(key(other)));
            byte[] bytes = {(byte) sum};
            transaction.put(key(key), bytes).put(key(other), bytes);
            return sum;
        });
    }

    /** Counts the entries and adds one more, in one transaction. Returns the count. */
    @Operation
    public int append(@Param(name = "value") int value) {
        return store().transact(
                        transaction -> {
                            int count = 0;
                            try (Cursor cursor = transaction.scan(Range.prefix(prefix()))) {
                                while (cursor.next()) {
                                    count++;
                                }
                            }
                            transaction.put(key(10 + count), new byte[] {(byte) value});
                            return count;
                        },
                        Durability.SYNC);
    }

    private static int valueOf(byte @Nullable [] value) {
        return value == null ? 0 : value[0];
    }

    @Operation
    public String scan() {
        return entries(Range.prefix(prefix()), new StringBuilder(), false);
    }

    @Operation
    public String scanBack() {
        return entries(Range.prefix(prefix()).reversed(), new StringBuilder(), true);
    }

    private static String entries(Range range, StringBuilder text, boolean reversed) {
        try (Cursor cursor = store().scan(range)) {
            while (cursor.next()) {
                byte[] key = cursor.key();
                String entry = key[key.length - 1] + "=" + cursor.value()[0] + " ";
                text.insert(reversed ? 0 : text.length(), entry);
            }
        }
        return text.toString();
    }

    /** Flushes or compacts. Both take hundreds of times as long as the other operations. */
    @Operation
    public void tidyUp(@Param(name = "key") int choice) {
        if (choice == 0) {
            store().compact();
        } else {
            store().flush();
        }
    }

    private byte[] prefix() {
        return ByteBuffer.allocate(Integer.BYTES).putInt(instance).array();
    }

    private byte[] key(int key) {
        return ByteBuffer.allocate(Integer.BYTES + 1).putInt(instance).put((byte) key).array();
    }

    /** The sequential specification: the same operations on a sorted map. */
    public static final class Sorted {

        private final TreeMap<Integer, Integer> entries = new TreeMap<>();

        public void put(int key, int value) {
            entries.put(key, value);
        }

        public int get(int key) {
            return entries.getOrDefault(key, 0);
        }

        public int read(int key) {
            return get(key);
        }

        public void delete(int key) {
            entries.remove(key);
        }

        public boolean compareAndSet(int key, int expected, int next) {
            return entries.replace(key, expected, next);
        }

        public int putIfAbsent(int key, int value) {
            return Objects.requireNonNullElse(entries.putIfAbsent(key, value), 0);
        }

        public void deleteRange(int from, int to) {
            if (from < to) {
                entries.subMap(from, to).clear();
            }
        }

        public void putTwo(int key, int value) {
            entries.put(key, value);
            entries.put(key + 1, value);
        }

        public int join(int key, int other) {
            int sum = (byte) (get(key) + get(other));
            put(key, sum);
            put(other, sum);
            return sum;
        }

        public int append(int value) {
            int count = entries.size();
            entries.put(10 + count, value);
            return count;
        }

        public String scan() {
            StringBuilder text = new StringBuilder();
            entries.forEach((key, value) -> text.append(key).append('=').append(value).append(' '));
            return text.toString();
        }

        public String scanBack() {
            return scan();
        }

        public void tidyUp(int choice) {}
    }
}
