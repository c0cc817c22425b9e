package dev.logkv.tests.corruption;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Repair;
import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.Loss;
import dev.logkv.engine.tree.version.ManifestFiles;
import dev.logkv.testkit.crash.Change;
import dev.logkv.tests.corruption.DamagedStore.Repaired;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests repair of a store with one corrupt or truncated table, for each section of the table
 * format.
 */
@Tag("slow")
class RepairOfTablesTest {

    private static final int HEADER_BYTES = 64;
    private static final int FOOTER_BYTES = 256;
    private static final int PADDING_BYTES_MAX = 63;
    private static final int FLIPS = 8;

    private static final Path ANYWHERE = Path.of("/anywhere");

    private final SplittableRandom random = new SplittableRandom(31);

    /** The start offsets of a table's sections, and the end of the file. */
    private record Parts(int locator, int index, int deletions, int bounds, int footer, int end) {

        static Parts of(byte[] table) {
            ByteBuffer bytes = ByteBuffer.wrap(table).order(ByteOrder.LITTLE_ENDIAN);
            int footer = table.length - FOOTER_BYTES;
            int locator = (int) bytes.getLong(footer + 136);
            int index = locator + 64 * (int) bytes.getLong(footer + 144);
            int deletions = index + (int) bytes.getLong(footer + 152);
            int bounds = deletions + (int) bytes.getLong(footer + 160);
            return new Parts(locator, index, deletions, bounds, footer, table.length);
        }
    }

    private static List<DamagedStore> stores() throws IOException {
        return List.of(
                SmallTrees.flushed(),
                SmallTrees.merged(),
                SmallTrees.separated(),
                SmallTrees.compressed());
    }

    private static List<DamagedStore> withoutRangeDeletions() throws IOException {
        return List.of(SmallTrees.merged(), SmallTrees.separated(), SmallTrees.compressed());
    }

    private static Set<String> tables(DamagedStore store) throws IOException {
        Set<String> tables = store.needed();
        tables.removeIf(name -> !name.endsWith(".table"));
        return tables;
    }

    @Test
    @Tag("long")
    void anyBitFlipped_outsideOfDataAndRangeDeletions_losesNothing() throws IOException {
        for (DamagedStore store : stores()) {
            SortedMap<String, SortedMap<String, String>> whole = store.content();
            for (String name : tables(store)) {
                Parts parts = Parts.of(store.content(name));
                int[][] sections = {
                    {0, HEADER_BYTES},
                    {parts.locator(), parts.index()},
                    {parts.index(), parts.deletions()},
                    {parts.bounds(), parts.footer()},
                    {parts.footer(), parts.end()}
                };
                for (int[] section : sections) {
                    for (int i = 0; i < FLIPS; i++) {
                        int at = random.nextInt(section[0], section[1]);
                        Repaired repaired =
                                store.repair(store.with(name, flipped(store, name, at)));

                        String what = "%s, byte %s".formatted(name, at);
                        assertThat(repaired.content()).as(what).isEqualTo(whole);
                        assertThat(repaired.isComplete()).as(what).isTrue();
                    }
                }
            }
        }
    }

    private byte[] flipped(DamagedStore store, String name, int at) {
        byte[] content = store.content(name).clone();
        content[at] ^= (byte) (1 << random.nextInt(8));
        return content;
    }

    @Test
    void anyBitFlipped_inData_losesThatBlockAlone() throws IOException {
        for (DamagedStore store : stores()) {
            for (String name : tables(store)) {
                int end = Parts.of(store.content(name)).locator();
                for (int i = 0; i < FLIPS; i++) {
                    int at = random.nextInt(HEADER_BYTES, end);
                    Repaired repaired = store.repair(store.with(name, flipped(store, name, at)));
                    assertOnlyToldIsLost(store, repaired, "%s, byte %s".formatted(name, at));
                    assertThat(repaired.report().losses().size()).isLessThanOrEqualTo(1);
                }
            }
        }
    }

    /** Asserts that a reported loss covers every key whose value changed. */
    private static void assertOnlyToldIsLost(DamagedStore store, Repaired repaired, String damage)
            throws IOException {
        SortedMap<String, SortedMap<String, String>> whole = store.content();
        SortedMap<String, String> before = whole.getOrDefault("", new TreeMap<>());
        SortedMap<String, String> after = repaired.content().getOrDefault("", new TreeMap<>());
        Set<String> keys = new TreeSet<>(before.keySet());
        keys.addAll(after.keySet());
        for (String key : keys) {
            if (!Objects.equals(before.get(key), after.get(key))) {
                assertThat(repaired.report().losses())
                        .as("%s: %s", damage, key)
                        .anyMatch(loss -> covers(loss, key));
            }
        }
    }

    private static boolean covers(Loss loss, String key) {
        BucketKey place = new BucketKey(1, Change.bytes(key));
        return loss.operations() != 0
                && (loss.from() == null || loss.from().compareTo(place) <= 0)
                && (loss.to() == null || loss.to().compareTo(place) >= 0);
    }

    @Test
    void rangeDeletionsDamaged_areToldOf() throws IOException {
        DamagedStore store = SmallTrees.flushed();
        int damaged = 0;
        for (String name : tables(store)) {
            Parts parts = Parts.of(store.content(name));
            for (int at = parts.deletions(); at < parts.bounds(); at++) {
                Repaired repaired = store.repair(store.with(name, flipped(store, name, at)));
                assertOnlyToldIsLost(store, repaired, name);
                assertThat(told(repaired).losses())
                        .anyMatch(loss -> loss.problem().contains("may reappear"));
                damaged++;
            }
        }
        assertThat(damaged).isPositive();
    }

    private static Repair told(Repaired repaired) {
        return repaired.report().toRepair(ANYWHERE, ANYWHERE);
    }

    /** Repair finds the pieces by their checksums, so only range tombstones need the footer. */
    @Test
    void footerLost_dataIsFound_alsoWithoutAManifest() throws IOException {
        for (DamagedStore store : withoutRangeDeletions()) {
            SortedMap<String, SortedMap<String, String>> whole = store.content();
            for (String name : tables(store)) {
                byte[] content = store.content(name);
                int footer = Parts.of(content).footer();
                byte[] zeros = content.clone();
                Arrays.fill(zeros, footer, zeros.length, (byte) 0);
                for (byte[] damaged : List.of(zeros, Arrays.copyOf(content, footer))) {
                    Repaired repaired = store.repair(store.with(name, damaged));
                    assertThat(repaired.content()).as(name).isEqualTo(whole);
                    assertThat(repaired.isComplete()).as(name).isTrue();

                    SortedMap<String, byte[]> files = store.filesThat(store.needed()::contains);
                    files.put(name, damaged);
                    files.keySet().removeIf(file -> ManifestFiles.number(file).isPresent());
                    Repaired alone = store.repair(files);
                    assertThat(alone.content()).as(name).isEqualTo(whole);
                    assertThat(alone.isComplete()).as(name).isFalse();
                }
            }
        }
    }

    @Test
    void fileCutBeforeItsIndex_givesWhatLiesBeforeThat() throws IOException {
        for (DamagedStore store : withoutRangeDeletions()) {
            SortedMap<String, SortedMap<String, String>> whole = store.content();
            for (String name : tables(store)) {
                byte[] content = store.content(name);
                Parts parts = Parts.of(content);
                Repaired repaired =
                        store.repair(store.with(name, Arrays.copyOf(content, parts.locator())));
                assertThat(repaired.content()).as(name).isEqualTo(whole);
                assertThat(told(repaired).doubts()).isEmpty();

                int end = random.nextInt(HEADER_BYTES, parts.locator() - PADDING_BYTES_MAX);
                Repaired less = store.repair(store.with(name, Arrays.copyOf(content, end)));
                assertOnlyToldIsLost(store, less, name + " of length " + end);
                assertThat(less.isComplete()).isFalse();
            }
        }
    }

    @Test
    void fileOfZeros_isLostAlone() throws IOException {
        DamagedStore store = SmallTrees.merged();
        for (String name : tables(store)) {
            byte[] zeros = new byte[store.content(name).length];
            Repaired repaired = store.repair(store.with(name, zeros));
            assertOnlyToldIsLost(store, repaired, name);
            assertThat(repaired.content().getOrDefault("", new TreeMap<>())).isNotEqualTo(Map.of());
        }
    }
}
