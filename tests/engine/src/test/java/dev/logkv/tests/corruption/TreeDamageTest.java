package dev.logkv.tests.corruption;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.LogKVException;
import dev.logkv.build.Budget;
import dev.logkv.build.Effort;
import dev.logkv.engine.base.encoding.Envelope;
import dev.logkv.engine.log.SegmentFiles;
import dev.logkv.engine.table.format.TableFiles;
import dev.logkv.engine.tree.version.ManifestFiles;
import dev.logkv.tests.corruption.DamagedStore.Opened;
import dev.logkv.tests.corruption.DamagedStore.Outcome;
import dev.logkv.tests.corruption.DamagedStore.Refused;
import dev.logkv.tests.corruption.DamagedStore.Unreadable;
import dev.logkv.tests.support.Seeds;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests detection of corruption in tables, value segments and the manifest. Corrupts small stores
 * at many offsets, opens them and reads everything. Either open or the affected read must name the
 * corrupt file. No read may return a wrong value or miss an existing key.
 */
@Tag("slow")
public class TreeDamageTest {

    /** The step between the byte offsets and file lengths that one seed tries. */
    private static final int STRIDE = 13;

    /** The number of tests that share the budget. */
    private static final int SWEEPS = 5;

    private static final int FOOTER_BYTES = 256;
    private static final int TABLE_HEADER_BYTES = 64;
    private static final int MANIFEST_HEADER_BYTES = 60;
    private static final int SEGMENT_HEADER_BYTES = 96;
    private static final int ZEROS_BYTES = 512;
    private static final int ZEROS_STEP = Effort.of(97, STRIDE);
    private static final byte[] ZEROS = new byte[ZEROS_BYTES];
    private static final int SECTOR_BYTES = 512;

    private static List<DamagedStore> stores() throws IOException {
        List<DamagedStore> stores =
                new ArrayList<>(
                        List.of(
                                SmallTrees.flushed(),
                                SmallTrees.merged(),
                                SmallTrees.separated(),
                                SmallTrees.compressed()));
        for (int seed = 10; seed < Effort.of(10, 14); seed++) {
            stores.add(SmallTrees.merged(seed));
        }
        return stores;
    }

    private static List<String> tables(DamagedStore store) {
        List<String> names =
                store.files.keySet().stream()
                        .filter(name -> TableFiles.number(name).isPresent())
                        .toList();
        assertThat(names).hasSizeGreaterThan(1);
        return names;
    }

    private static String manifest(DamagedStore store) {
        List<String> names =
                store.files.keySet().stream()
                        .filter(name -> ManifestFiles.number(name).isPresent())
                        .toList();
        assertThat(names).hasSize(1);
        return names.getFirst();
    }

    @Test
    void read_anyByteOfAnyTableFlipped_isRightOrNamesTheTable() {
        Seeds.run(0, Budget.startShare(1, SWEEPS), TreeDamageTest::flipTables);
    }

    public static void flipTables(long seed) throws IOException {
        SplittableRandom random = new SplittableRandom(12 + seed);
        int refused = 0;
        int unreadable = 0;
        int harmless = 0;
        for (DamagedStore store : stores()) {
            for (String name : tables(store)) {
                byte[] content = store.content(name);
                for (int at = Math.floorMod(seed, STRIDE); at < content.length; at += STRIDE) {
                    byte[] flipped = content.clone();
                    flipped[at] ^= (byte) (1 << random.nextInt(8));
                    boolean atEnds = at < TABLE_HEADER_BYTES || at >= content.length - FOOTER_BYTES;
                    switch (outcome(store, name, flipped)) {
                        case Refused ignored -> refused++;
                        case Unreadable ignored -> unreadable++;
                        case Opened ignored -> {
                            assertThat(atEnds)
                                    .as("%s: byte %d is not looked at", name, at)
                                    .isFalse();
                            harmless++;
                        }
                    }
                }
            }
        }
        System.out.printf(
                Locale.ROOT,
                "flipped bytes of tables: %d refused, %d found by reading, %d harmless\n",
                refused,
                unreadable,
                harmless);
        assertThat(refused).isGreaterThan(1_000 / STRIDE);
        assertThat(unreadable).isGreaterThan(1_000 / STRIDE);
        assertThat(harmless).as("padding").isLessThan(unreadable / 4);
    }

    @Test
    void read_anySectorsOfAnyTableZeroed_isRightOrNamesTheTable() throws IOException {
        for (DamagedStore store : stores()) {
            for (String name : tables(store)) {
                byte[] content = store.content(name);
                for (int from = 0; from < content.length; from += SECTOR_BYTES) {
                    for (int to = from + SECTOR_BYTES;
                            to < content.length + SECTOR_BYTES;
                            to += SECTOR_BYTES) {
                        byte[] zeroed = content.clone();
                        Arrays.fill(zeroed, from, Math.min(to, content.length), (byte) 0);
                        if (!Arrays.equals(zeroed, content)) {
                            assertThat(outcome(store, name, zeroed))
                                    .as("%s from %d to %d", name, from, to)
                                    .isNotInstanceOf(Opened.class);
                        }
                    }
                }
            }
        }
    }

    @Test
    void read_anyByteOfAnyValueFlipped_isRightOrNamesTheSegment() {
        Seeds.run(0, Budget.startShare(1, SWEEPS), TreeDamageTest::flipValues);
    }

    public static void flipValues(long seed) throws IOException {
        SplittableRandom random = new SplittableRandom(12 + seed);
        DamagedStore store = SmallTrees.separated();
        int refused = 0;
        int unreadable = 0;
        assertThat(store.values()).anyMatch(name -> SegmentFiles.valuesNumber(name).isPresent());
        assertThat(store.values()).anyMatch(name -> SegmentFiles.number(name).isPresent());
        for (String name : store.values()) {
            byte[] content = store.content(name);
            for (int at = Math.floorMod(seed, STRIDE);
                    at < content.length;
                    at += STRIDE + random.nextInt(3)) {
                byte[] flipped = content.clone();
                flipped[at] ^= (byte) (1 << random.nextInt(8));
                switch (outcome(store, name, flipped)) {
                    case Refused ignored -> refused++;
                    case Unreadable ignored -> unreadable++;
                    case Opened ignored ->
                            assertThat(at).isGreaterThanOrEqualTo(SEGMENT_HEADER_BYTES);
                }
            }
        }
        System.out.printf(
                Locale.ROOT,
                "flipped bytes of segments with values: %d refused, %d found by reading\n",
                refused,
                unreadable);
        assertThat(refused).isPositive();
        assertThat(unreadable).isGreaterThan(2_000 / STRIDE);
    }

    /**
     * Opens the store with a corrupt file and returns the outcome. Any error must name that file.
     */
    private static Outcome outcome(DamagedStore store, String name, byte[] damaged)
            throws IOException {
        Outcome outcome = store.open(store.with(name, damaged));
        int all = store.history.begun();
        switch (outcome) {
            case Refused refused -> assertThat(fileOf(refused)).isEqualTo(name);
            case Unreadable unreadable -> {
                assertThat(unreadable.reason().file()).isEqualTo(name);
                assertThat(unreadable.point()).isEqualTo(all);
            }
            case Opened opened -> assertThat(opened.point()).isEqualTo(all);
        }
        return outcome;
    }

    private static String fileOf(Refused refused) {
        assertThat(refused.reason()).isInstanceOf(LogKVException.Corruption.class);
        return ((LogKVException.Corruption) refused.reason()).file();
    }

    @Test
    void open_anyFileOfAnyOtherLength_isRefused() {
        Seeds.run(0, Budget.startShare(1, SWEEPS), TreeDamageTest::changeLengths);
    }

    private static void changeLengths(long seed) throws IOException {

        for (DamagedStore store : stores()) {
            List<String> names = new ArrayList<>(tables(store));
            names.add(manifest(store));
            names.addAll(store.values());
            for (String name : names) {
                byte[] content = store.content(name);
                for (int length = Math.floorMod(seed, STRIDE);
                        length < content.length + 100;
                        length += lengthStep(content, length)) {
                    if (length != content.length) {
                        byte[] other = Arrays.copyOf(content, length);
                        assertRefused(store, name, other, "of length " + length);
                    }
                }
            }
        }
    }

    /** Returns the step to the next file length to try. It is larger within a run of zeros. */
    private static int lengthStep(byte[] content, int length) {
        int zeros = Math.min(content.length, length + ZEROS_BYTES);
        boolean isInZeros =
                length < zeros
                        && Arrays.mismatch(content, length, zeros, ZEROS, 0, zeros - length) < 0;
        return isInZeros ? ZEROS_STEP : STRIDE;
    }

    private static void assertRefused(DamagedStore store, String name, byte[] content, String what)
            throws IOException {
        Outcome outcome = store.open(store.with(name, content));
        assertThat(outcome)
                .as("%s %s", name, what)
                .isInstanceOfSatisfying(
                        Refused.class, refused -> assertThat(fileOf(refused)).isEqualTo(name));
    }

    @Test
    void open_anyFileMissing_isRefused() throws IOException {
        for (DamagedStore store : stores()) {
            for (String name : store.needed()) {
                if (name.equals(store.logs().lastKey()) && store.logs().size() > 1) {
                    continue; // losing the last segment is undetectable
                }
                assertThat(store.open(store.without(name)))
                        .as("without %s", name)
                        .isInstanceOfSatisfying(
                                Refused.class,
                                refused -> {
                                    String extension = name.substring(name.lastIndexOf('.'));
                                    assertThat(fileOf(refused)).endsWith(extension);
                                    if (!extension.equals(".manifest")) {
                                        assertThat(fileOf(refused)).isEqualTo(name);
                                    }
                                });
            }
        }
    }

    /**
     * A corrupt last edit looks like a torn write. If the files that it made obsolete are already
     * deleted, open reports them as missing; the store never opens without their data.
     */
    @Test
    void open_anyByteOfTheManifestFlipped_isRefusedOrHarmless() {
        Seeds.run(0, Budget.startShare(1, SWEEPS), TreeDamageTest::flipManifests);
    }

    public static void flipManifests(long seed) throws IOException {
        SplittableRandom random = new SplittableRandom(12 + seed);
        int refused = 0;
        int missed = 0;
        int opened = 0;
        for (DamagedStore store : stores()) {
            String name = manifest(store);
            byte[] content = store.content(name);
            int end = content.length;
            while (content[end - 1] == 0) {
                end--;
            }
            for (int at = Math.floorMod(seed, STRIDE);
                    at < Math.min(end + 1_000, content.length);
                    at += STRIDE) {
                byte[] flipped = content.clone();
                flipped[at] ^= (byte) (1 << random.nextInt(8));
                switch (store.open(store.with(name, flipped))) {
                    case Refused found -> {
                        boolean named = fileOf(found).equals(name);
                        assertThat(named || at > end / 2).as("byte %d: %s", at, found).isTrue();
                        assertThat(at).as("%s", found).isLessThan(end);
                        refused += named ? 1 : 0;
                        missed += named ? 0 : 1;
                    }
                    case Opened found -> {
                        assertThat(at).isGreaterThanOrEqualTo(MANIFEST_HEADER_BYTES);
                        assertThat(found.point()).isEqualTo(store.history.begun());
                        opened++;
                    }
                    case Unreadable found -> throw new AssertionError(at + ": " + found);
                }
            }
        }
        System.out.printf(
                Locale.ROOT,
                "flipped bytes of manifests: %d refused, %d as missing files, %d harmless\n",
                refused,
                missed,
                opened);
        assertThat(refused).isGreaterThan(200 / STRIDE);
        assertThat(opened).isGreaterThanOrEqualTo(2_000 / STRIDE);
    }

    @Test
    void open_tablesUnderEachOthersNames_isRefused() throws IOException {
        DamagedStore store = SmallTrees.merged();
        List<String> names = tables(store);
        for (String name : names) {
            for (String other : names) {
                if (!name.equals(other)) {
                    assertRefused(store, name, store.content(other), "with that of " + other);
                }
            }
        }
    }

    @Test
    void open_tableOrManifestOfAnotherStore_isRefused() throws IOException {
        DamagedStore store = SmallTrees.flushed();
        DamagedStore foreign = SmallTrees.merged();
        String table = tables(store).getFirst();
        byte[] content = foreign.content(tables(foreign).getFirst()).clone();
        assertRefused(store, table, content, "of another store");
        assertThat(store.open(store.with(manifest(store), foreign.content(manifest(foreign)))))
                .isInstanceOf(Refused.class);
    }

    @Test
    void open_newerFormat_isRefusedAsThat() throws IOException {
        DamagedStore store = SmallTrees.flushed();
        List<String> names = new ArrayList<>(tables(store));
        names.add(manifest(store));
        for (String name : names) {
            byte[] newer = store.content(name).clone();
            newer[10] = (byte) (newer[10] + 9); // the format version
            boolean isTable = TableFiles.number(name).isPresent();
            Envelope.seal(
                    MemorySegment.ofArray(newer),
                    isTable ? TABLE_HEADER_BYTES : MANIFEST_HEADER_BYTES);
            assertThat(store.open(store.with(name, newer)))
                    .isInstanceOfSatisfying(
                            Refused.class,
                            refused ->
                                    assertThat(refused.reason())
                                            .isInstanceOf(LogKVException.UnsupportedFormat.class)
                                            .hasMessageContaining(name));
        }
    }

    /** A compaction that hits corruption keeps its inputs, so intact data stays readable. */
    @Test
    void compact_damagedTable_failsAndKeepsTheRest() {
        Seeds.run(0, Budget.startShare(1, SWEEPS), TreeDamageTest::compactFlippedTables);
    }

    private static void compactFlippedTables(long seed) throws IOException {
        SplittableRandom random = new SplittableRandom(12 + seed);
        int failed = 0;
        for (DamagedStore store : stores()) {
            for (String name : tables(store)) {
                byte[] content = store.content(name);
                for (int at = Math.floorMod(seed, STRIDE);
                        at < content.length;
                        at += 1 + random.nextInt(60)) {
                    byte[] flipped = content.clone();
                    flipped[at] ^= (byte) (1 << random.nextInt(8));
                    failed += store.compactsIn(store.with(name, flipped), name) ? 0 : 1;
                }
            }
        }
        assertThat(failed).isGreaterThan(30);
    }
}
