package dev.logkv.tests.corruption;

import static dev.logkv.Durability.BUFFERED;
import static dev.logkv.Durability.SYNC;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.LogKVException;
import dev.logkv.ProgressListener;
import dev.logkv.Repair;
import dev.logkv.build.Effort;
import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.Loss;
import dev.logkv.engine.log.LogLayout;
import dev.logkv.engine.log.SegmentFiles;
import dev.logkv.engine.tree.compaction.TreeShape;
import dev.logkv.engine.tree.version.ManifestFiles;
import dev.logkv.testkit.SimulatedAdmin;
import dev.logkv.testkit.SimulatedStore;
import dev.logkv.testkit.VirtualClock;
import dev.logkv.testkit.crash.Change;
import dev.logkv.testkit.crash.CrashWorkload;
import dev.logkv.testkit.crash.SimulatedLocation;
import dev.logkv.testkit.crash.StoreAction;
import dev.logkv.testkit.crash.StoreReader;
import dev.logkv.testkit.crash.TreeWorkloads;
import dev.logkv.testkit.crash.WorkloadScript;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import dev.logkv.tests.corruption.DamagedStore.Repaired;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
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
 * Tests repair of small stores: intact, with bit flips at many offsets, and with missing, truncated
 * or unreadable files. The report must account for all lost data.
 */
@Tag("slow")
class RepairTest {

    /** Multiplies the random step between the byte offsets that are tried. */
    private static final int STRIDE = Effort.of(11, 1);

    private static final int DEFAULT_ID = 1;

    /** The id of the only named bucket. */
    private static final int BUCKET_ID = 2;

    private static final Path ASIDE = Path.of("/damaged");

    private final SplittableRandom random = new SplittableRandom(22);

    private static String first(DamagedStore store, String extension) {
        return store.filesThat(name -> name.endsWith(extension)).firstKey();
    }

    @Test
    void storeAsItIs_losesNothing() throws IOException {
        for (DamagedStore store : SmallTrees.all()) {
            Repaired repaired = store.repair(store.files);

            assertThat(repaired.content()).isEqualTo(store.content());
            assertThat(repaired.isComplete()).as("%s", repaired).isTrue();
            assertThat(repaired.report().losses()).isEmpty();
        }
    }

    @Test
    void storesOfAllWorkloads_loseNothing() throws IOException {
        for (long seed = 1; seed <= 2; seed++) {
            for (CrashWorkload workload : TreeWorkloads.all(seed)) {
                DamagedStore store =
                        DamagedStore.withTables(
                                seed, workload.options(), workload.shape(), workload.actions());

                assertThat(store.verify(store.files).problems()).as(workload.name()).isEmpty();
                Repaired repaired = store.repair(store.files);

                assertThat(repaired.content()).as(workload.name()).isEqualTo(store.content());
                assertThat(repaired.isComplete()).as(workload.name()).isTrue();
            }
        }
    }

    @Test
    void anyByteFlipped_losesNoMoreThanItTells() throws IOException {
        int complete = 0;
        int lossy = 0;
        for (DamagedStore store : SmallTrees.all()) {
            Map<String, Set<String>> ever = everStored(store);
            SortedMap<String, SortedMap<String, String>> whole = store.content();
            for (String name : store.needed()) {
                byte[] content = store.content(name);
                int end = usedBytes(content);
                for (int at = random.nextInt(7); at < end; at += 1 + random.nextInt(28 * STRIDE)) {
                    byte[] flipped = content.clone();
                    flipped[at] ^= (byte) (1 << random.nextInt(8));
                    Repaired repaired = store.repair(store.with(name, flipped));
                    assertExplained(whole, ever, repaired, name + ", byte " + at);
                    if (ManifestFiles.number(name).isPresent()) {
                        // There are no obsolete files, so the files present are the whole store.
                        assertThat(repaired.content()).as("byte %d", at).isEqualTo(whole);
                    }
                    complete += repaired.isComplete() ? 1 : 0;
                    lossy += repaired.isComplete() ? 0 : 1;
                }
            }
        }
        System.out.printf(
                Locale.ROOT, "repairs of a flipped byte: %d complete, %d not\n", complete, lossy);
        assertThat(complete).isGreaterThan(100 / STRIDE);
        assertThat(lossy).isGreaterThan(500 / STRIDE);
    }

    /** Unreadable sectors lose only their own data, as if they were corrupt. */
    @Test
    void filesThatTheDeviceCannotRead_areGoneAround() throws IOException {
        DamagedStore store = SmallTrees.flushed();
        SortedMap<String, SortedMap<String, String>> whole = store.content();

        Repaired withoutManifest = store.repair(store.files, ".*\\.manifest");
        assertThat(withoutManifest.content()).isEqualTo(whole);
        assertThat(withoutManifest.isComplete()).isFalse();

        for (String unreadable : List.of(".*\\.log", ".*\\.table")) {
            Repaired repaired = store.repair(store.files, unreadable);
            assertExplained(whole, everStored(store), repaired, unreadable);
            assertThat(repaired.isComplete()).as(unreadable).isFalse();
            assertThat(repaired.content()).as(unreadable).isNotEmpty();
        }
    }

    @Test
    void anyFileMissingOrShortened_losesNoMoreThanItTells() throws IOException {
        for (DamagedStore store : SmallTrees.all()) {
            Map<String, Set<String>> ever = everStored(store);
            SortedMap<String, SortedMap<String, String>> whole = store.content();
            for (String name : store.needed()) {
                boolean isLastLog = store.logs().size() > 1 && name.equals(store.logs().lastKey());
                if (!isLastLog) { // losing the last segment is undetectable
                    Repaired repaired = store.repair(store.without(name));
                    assertExplained(whole, ever, repaired, "without " + name);
                    assertThat(repaired.isComplete()).as("without %s", name).isFalse();
                }
                byte[] content = store.content(name);
                for (int i = 0; i < 20 / STRIDE; i++) {
                    int length = random.nextInt(content.length);
                    byte[] shortened = Arrays.copyOf(content, length);
                    Repaired repaired = store.repair(store.with(name, shortened));
                    assertExplained(whole, ever, repaired, name + " of length " + length);
                }
            }
        }
    }

    private static int usedBytes(byte[] content) {
        int end = content.length;
        while (end > 0 && content[end - 1] == 0) {
            end--;
        }
        return end;
    }

    /** Returns all values that each key has ever had, by {@code bucket/key}. */
    private static Map<String, Set<String>> everStored(DamagedStore store) {
        Map<String, Set<String>> ever = new TreeMap<>();
        for (int point = 0; point <= store.history.begun(); point++) {
            store.history
                    .readable(point, VirtualClock.START_MILLIS)
                    .forEach((bucket, content) ->
                            content.forEach((key, value) ->
                                    ever.computeIfAbsent(
                                                    bucket + "/" + key, ignored -> new HashSet<>())
                                            .add(value)));
        }
        return ever;
    }

    /**
     * Asserts that every repaired value was once written, and that a reported loss or doubt
     * explains every difference from the original.
     */
    private static void assertExplained(
            SortedMap<String, SortedMap<String, String>> whole,
            Map<String, Set<String>> ever,
            Repaired repaired,
            String damage) {
        Repair told = repaired.report().toRepair(ASIDE, ASIDE);
        boolean isAnyDoubt =
                !told.doubts().isEmpty()
                        || told.notes().stream()
                                .anyMatch(note -> note.contains("an incomplete write"));
        Set<String> buckets = new TreeSet<>(whole.keySet());
        for (String bucket : repaired.content().keySet()) {
            buckets.add(bucket.equals("recovered-2") ? "bucket" : bucket);
        }
        for (String bucket : buckets) {
            SortedMap<String, String> expected = whole.getOrDefault(bucket, new TreeMap<>());
            SortedMap<String, String> found =
                    repaired.content()
                            .getOrDefault(
                                    bucket,
                                    repaired.content()
                                            .getOrDefault("recovered-2", new TreeMap<>()));
            Set<String> keys = new TreeSet<>(expected.keySet());
            keys.addAll(found.keySet());
            for (String key : keys) {
                String value = found.get(key);
                if (value != null) {
                    assertThat(ever.getOrDefault(bucket + "/" + key, Set.of()))
                            .as("%s: %s/%s", damage, bucket, key)
                            .contains(value);
                }
                if (!Objects.equals(value, expected.get(key))) {
                    boolean isTold =
                            repaired.report().losses().stream()
                                    .anyMatch(loss -> covers(loss, bucket, key));
                    assertThat(isTold || isAnyDoubt)
                            .as("%s: %s/%s, %s", damage, bucket, key, repaired.report().losses())
                            .isTrue();
                }
            }
        }
    }

    private static boolean covers(Loss loss, String bucket, String key) {
        BucketKey place =
                new BucketKey(bucket.isEmpty() ? DEFAULT_ID : BUCKET_ID, Change.bytes(key));
        return loss.operations() != 0
                && (loss.from() == null || loss.from().compareTo(place) <= 0)
                && (loss.to() == null || loss.to().compareTo(place) >= 0);
    }

    @Test
    void recordInTheMiddleOfTheLogDamaged_isLostAlone_andCounted() throws IOException {
        DamagedStore store = SmallTrees.logOnly();
        LogLayout.Part record =
                store.parts.stream()
                        .filter(part -> part.file().equals(store.logs().firstKey()))
                        .filter(part -> part.from() > 0 && part.to() - part.from() > 100)
                        .skip(1)
                        .findFirst()
                        .orElseThrow();
        byte[] content = store.content(record.file()).clone();
        content[(int) record.from() + 30] ^= 1;

        Repaired repaired = store.repair(store.with(record.file(), content));

        assertThat(repaired.report().losses())
                .singleElement()
                .satisfies(loss -> {
                    assertThat(loss.file()).isEqualTo(record.file());
                    assertThat(loss.offset()).isEqualTo(record.from());
                    assertThat(loss.operations()).isEqualTo(1);
                });
    }

    @Test
    void blockDamaged_isLostAlone_withItsKeys() throws IOException {
        DamagedStore store = SmallTrees.flushed();
        String name = first(store, ".table");
        byte[] content = store.content(name).clone();
        content[600] ^= 1;

        Repaired repaired = store.repair(store.with(name, content));

        assertThat(repaired.report().losses())
                .singleElement()
                .satisfies(loss -> {
                    assertThat(loss.file()).isEqualTo(name);
                    assertThat(loss.operations()).isBetween(1L, 8L);
                    assertThat(loss.from()).isNotNull();
                    assertThat(loss.to()).isNotNull();
                });
        assertThat(repaired.content()).isNotEqualTo(store.content());
    }

    @Test
    void headerLocatorOrIndexDamaged_losesNothing() throws IOException {
        DamagedStore store = SmallTrees.flushed();
        String name = first(store, ".table");
        int complete = 0;
        byte[] content = store.content(name);
        for (int at : new int[] {8, 20, 63}) {
            byte[] damaged = content.clone();
            damaged[at] ^= 1;
            Repaired repaired = store.repair(store.with(name, damaged));
            assertThat(repaired.content()).isEqualTo(store.content());
            assertThat(repaired.isComplete()).isTrue();
            complete++;
        }
        assertThat(complete).isEqualTo(3);
    }

    /** No compaction inputs remain on disk, so the tables present are exactly the live ones. */
    @Test
    void manifestMissing_isMadeOfWhatIsThere_withADoubt() throws IOException {
        for (DamagedStore store : List.of(SmallTrees.flushed(), SmallTrees.merged())) {
            SortedMap<String, byte[]> damaged = store.filesThat(store.needed()::contains);
            damaged.keySet().removeIf(name -> ManifestFiles.number(name).isPresent());

            Repaired repaired = store.repair(damaged);

            assertThat(repaired.content()).isEqualTo(store.content());
            assertThat(repaired.report().toRepair(ASIDE, ASIDE).doubts()).isNotEmpty();
            assertThat(repaired.isComplete()).isFalse();
        }
    }

    /** A version edit after the corruption still records which tables a compaction replaced. */
    @Test
    void manifestDamaged_tablesThatItSaysWereMergedAreLeftOut() throws IOException {
        TreeShape shape = new TreeShape(64 << 10, 2, 1, 512);
        WorkloadScript script = new WorkloadScript(5, 6);
        script.putAll(6, BUFFERED, 20, 60);
        script.add(new StoreAction.Flush());
        DamagedStore before =
                DamagedStore.withTables(5, SmallTrees.OPTIONS, shape, script.actions());
        script.add(StoreAction.write(Change.deleteRange("", "", ""), SYNC));
        // A manual compaction would start a new manifest.
        for (int i = 0; i < 4; i++) {
            script.add(StoreAction.write(Change.put("key01", "newest"), SYNC));
            script.add(new StoreAction.Flush());
            script.add(new StoreAction.Pass(120_000));
        }
        DamagedStore after =
                DamagedStore.withTables(5, SmallTrees.OPTIONS, shape, script.actions());
        SortedMap<String, byte[]> damaged = new TreeMap<>(after.files);
        for (var table : before.filesThat(name -> name.endsWith(".table")).entrySet()) {
            damaged.putIfAbsent(table.getKey(), table.getValue());
        }
        assertThat(damaged).as("a table is left over").hasSizeGreaterThan(after.files.size());
        String manifest = first(after, ".manifest");
        byte[] content = after.content(manifest).clone();
        content[64] ^= 1; // in the manifest's initial version
        damaged.put(manifest, content);

        Repaired repaired = after.repair(damaged);

        assertThat(repaired.content()).isEqualTo(after.content());
        assertThat(repaired.report().toRepair(ASIDE, ASIDE).doubts()).isNotEmpty();
    }

    /** Repair must create the log, because a read-only store cannot. */
    @Test
    void repairedStore_canBeReadBeforeItIsOpenedToWrite() throws IOException {
        DamagedStore store = SmallTrees.flushed();
        try (SimulatedFileSystem fs = SimulatedFileSystem.inMemory()) {
            DamagedStore.write(fs, ASIDE, store.files);
            SimulatedAdmin.of(fs).repair(ASIDE, SimulatedStore.PATH, ProgressListener.NONE);
            SimulatedStore reader =
                    SimulatedStore.openReadOnly(
                            new SimulatedLocation(fs), SmallTrees.OPTIONS, 1, new VirtualClock());
            assertThat(StoreReader.read(reader.db(), store.history.keys()))
                    .isEqualTo(store.content());
            reader.db().close();
        }
    }

    @Test
    void nameOfBucketLost_itsContentGetsAnother() throws IOException {
        DamagedStore store = SmallTrees.flushed();
        String name = first(store, ".table");
        byte[] content = store.content(name).clone();
        content[70] ^= 1; // the first block, which starts with the catalog

        Repaired repaired = store.repair(store.with(name, content));

        assertThat(repaired.report().losses()).isNotEmpty();
        assertThat(repaired.content().get("recovered-2")).isEqualTo(Map.of("k", "v"));
    }

    @Test
    void targetInUse_isRefused_andNothingIsChanged() throws IOException {
        DamagedStore store = SmallTrees.flushed();
        try (SimulatedFileSystem fs = SimulatedFileSystem.inMemory()) {
            DamagedStore.write(fs, ASIDE, store.files);
            DamagedStore.write(fs, SimulatedStore.PATH, store.files);
            for (Path target : List.of(ASIDE, SimulatedStore.PATH)) {
                assertThatThrownBy(() -> SimulatedAdmin.of(fs).repairReport(ASIDE, target))
                        .isInstanceOf(IllegalArgumentException.class);
                DamagedStore.assertSame(store.files, DamagedStore.filesOf(fs, target));
            }
            fs.assertNothingLeaked();
        }
    }

    @Test
    void nothingWhole_isRefused() throws IOException {
        try (SimulatedFileSystem fs = SimulatedFileSystem.inMemory()) {
            DamagedStore.write(
                    fs, ASIDE, new TreeMap<>(Map.of(SegmentFiles.name(1), new byte[1000])));
            assertThatThrownBy(() -> SimulatedAdmin.of(fs).repairReport(ASIDE, SimulatedStore.PATH))
                    .isInstanceOf(LogKVException.Corruption.class);
        }
    }
}
