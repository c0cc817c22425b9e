package dev.logkv.tests.corruption;

import static dev.logkv.testkit.SimulatedStore.PATH;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.LogKVException;
import dev.logkv.ProgressListener;
import dev.logkv.Verification;
import dev.logkv.build.Effort;
import dev.logkv.engine.log.LogLayout;
import dev.logkv.engine.log.SegmentFiles;
import dev.logkv.engine.table.format.Section;
import dev.logkv.engine.table.format.TableFiles;
import dev.logkv.engine.table.format.TableFooter;
import dev.logkv.engine.table.format.TableHeader;
import dev.logkv.engine.table.piece.PieceHeader;
import dev.logkv.engine.tree.version.ManifestFiles;
import dev.logkv.testkit.SimulatedAdmin;
import dev.logkv.testkit.SimulatedStore;
import dev.logkv.testkit.VirtualClock;
import dev.logkv.testkit.fs.Faults;
import dev.logkv.testkit.fs.FileOperation;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import dev.logkv.tests.corruption.DamagedStore.Opened;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests offline verification of small stores: intact, with bit flips at many offsets, and with
 * missing or truncated files. Checks the reported files, offsets and operation counts.
 */
@Tag("slow")
class VerifyTest {

    /** Multiplies the random step between the byte offsets that are tried. */
    private static final int STRIDE = Effort.of(11, 1);

    private final SplittableRandom random = new SplittableRandom(21);

    @Test
    void storeAsItIs_isSound_andCounted() throws IOException {
        for (DamagedStore store : SmallTrees.all()) {
            Verification found = store.verify(store.files);

            assertThat(found.problems()).isEmpty();
            SortedMap<String, byte[]> needed = store.filesThat(store.needed()::contains);
            // A prepared segment is verified too, although an open deletes it.
            String lastLog = store.logs().lastKey();
            needed.put(lastLog, store.content(lastLog));
            assertThat(found.files()).isEqualTo(needed.size());
            assertThat(found.bytes())
                    .isEqualTo(needed.values().stream().mapToLong(bytes -> bytes.length).sum());
            assertThat(found.operations()).isPositive();
        }
    }

    @Test
    void filesThatTheDeviceCannotRead_areNamed() throws IOException {
        DamagedStore store = SmallTrees.flushed();
        for (String unreadable : List.of("manifest", "log")) {
            try (SimulatedFileSystem fs = SimulatedFileSystem.inMemory()) {
                DamagedStore.write(fs, PATH, store.files);
                fs.faults()
                        .failFrom(
                                Set.of(FileOperation.READ),
                                ".*\\." + unreadable,
                                1,
                                Faults.Kind.IO_ERROR);

                Verification found = SimulatedAdmin.of(fs).verify(PATH, ProgressListener.NONE);

                assertThat(found.problems())
                        .anySatisfy(problem -> assertThat(problem.file()).endsWith(unreadable));
            }
        }
    }

    @Test
    @Tag("long")
    void anyByteFlipped_namesTheFile() throws IOException {
        int problems = 0;
        int notes = 0;
        for (DamagedStore store : SmallTrees.all()) {
            List<Verification.Note> usual = store.verify(store.files).notes();
            for (String name : store.needed()) {
                byte[] content = store.content(name);
                // The bytes after a segment's last record are arbitrary.
                int records = store.endOfRecords(name);
                int used = records > 0 ? records : usedBytes(content);
                int end = records > 0 ? used : content.length;
                if (records > 0 && store.values().contains(name)) {
                    end = store.startOfLastRecord(name); // only tables refer to it
                }
                for (int at = 0;
                        at < end;
                        at += at < used ? 1 + random.nextInt(9 * STRIDE) : 1_997) {
                    byte[] flipped = content.clone();
                    flipped[at] ^= (byte) (1 << random.nextInt(8));
                    Verification found = store.verify(store.with(name, flipped));
                    boolean isNoted =
                            found.notes().stream()
                                    .anyMatch(note ->
                                            note.file().equals(name) && !usual.contains(note));
                    assertThat(isNoted || !found.isSound())
                            .as("%s, byte %d: %s", name, at, found)
                            .isTrue();
                    boolean isNamed = names(found).contains(name) || isNoted;
                    assertThat(isNamed).as("%s, byte %d: %s", name, at, found).isTrue();
                    problems += found.isSound() ? 0 : 1;
                    notes += found.isSound() ? 1 : 0;
                }
            }
        }
        System.out.printf(
                Locale.ROOT, "flipped bytes: %d problems, %d torn tails\n", problems, notes);
        assertThat(problems).isGreaterThan(4_000 / STRIDE);
    }

    /** Returns the length without trailing zeros. */
    private static int usedBytes(byte[] content) {
        int end = content.length;
        while (end > 0 && content[end - 1] == 0) {
            end--;
        }
        return end;
    }

    private static List<String> names(Verification found) {
        return found.problems().stream().map(Verification.Problem::file).toList();
    }

    @Test
    @Tag("long")
    void storeThatOpensAndReads_isSound_andNoOther() throws IOException {
        int sound = 0;
        for (DamagedStore store : SmallTrees.all()) {
            for (String name : store.needed()) {
                byte[] content = store.content(name);
                int used = usedBytes(content);
                for (int at = random.nextInt(40); at < used; at += 1 + random.nextInt(80)) {
                    byte[] flipped = content.clone();
                    flipped[at] ^= (byte) (1 << random.nextInt(8));
                    SortedMap<String, byte[]> damaged = store.with(name, flipped);
                    boolean isSound = store.verify(damaged).isSound();
                    boolean reads = store.open(damaged) instanceof Opened;
                    assertThat(isSound == reads || (reads && mayBeUnread(store, name, at)))
                            .as("%s, byte %d: sound %s, reads %s", name, at, isSound, reads)
                            .isTrue();
                    sound += isSound ? 1 : 0;
                }
            }
        }
        assertThat(sound).as("torn tails").isPositive();
    }

    /**
     * Reads never touch values that no table points to, nor a table's padding, its shadowed values
     * or its list of sections.
     */
    private static boolean mayBeUnread(DamagedStore store, String name, int at) throws IOException {
        byte[] content = store.content(name);
        return TableFiles.number(name).isPresent()
                ? content[at] == 0 || isAmongValues(content, at) || isAmongSections(content, at)
                : store.values().contains(name);
    }

    private static boolean isAmongValues(byte[] table, int at) {
        int start = TableHeader.BYTES;
        PieceHeader piece = PieceHeader.parse(table, start, table.length - start);
        while (piece != null && at >= start + piece.bytes()) {
            start += piece.bytes();
            piece = PieceHeader.parse(table, start, table.length - start);
        }
        return piece != null && at >= start + piece.valuesStart();
    }

    /** The offsets are those of {@code docs/format/table.md}. */
    private static boolean isAmongSections(byte[] table, int at) {
        int footerStart = table.length - TableFooter.BYTES;
        ByteBuffer file = ByteBuffer.wrap(table).order(ByteOrder.LITTLE_ENDIAN);
        long end = footerStart - file.getLong(footerStart + 160) - file.getLong(footerStart + 168);
        return at < end && at >= end - (long) file.getInt(footerStart + 216) * Section.STORED_BYTES;
    }

    @Test
    @Tag("long")
    void anyFileMissingOrShortened_isFound() throws IOException {
        for (DamagedStore store : SmallTrees.all()) {
            for (String name : store.needed()) {
                boolean isLastLog = store.logs().size() > 1 && name.equals(store.logs().lastKey());
                if (!isLastLog) { // losing the last segment is undetectable
                    assertThat(store.verify(store.without(name)).isSound())
                            .as("without %s", name)
                            .isFalse();
                }
                byte[] content = store.content(name);
                // An unused preallocated segment of the wrong length is simply replaced.
                int end = usedBytes(content) == 0 ? 0 : content.length;
                for (int length = 0; length < end; length += 1 + random.nextInt(900)) {
                    byte[] shortened = Arrays.copyOf(content, length);
                    assertThat(names(store.verify(store.with(name, shortened))))
                            .as("%s of length %d", name, length)
                            .contains(name);
                }
            }
        }
    }

    @Test
    void severalFilesDamaged_tellsOfAll() throws IOException {
        DamagedStore store = SmallTrees.flushed();
        SortedMap<String, byte[]> damaged = new TreeMap<>(store.files);
        List<String> expected = new ArrayList<>();
        for (String name : store.needed()) {
            if (ManifestFiles.number(name).isEmpty()) {
                byte[] content = store.content(name).clone();
                content[SegmentFiles.number(name).isPresent() ? 0 : 70] ^= 1;
                damaged.put(name, content);
                expected.add(name);
            }
        }
        damaged.remove(store.logs().lastKey());
        expected.remove(store.logs().lastKey());
        expected.add(SegmentFiles.name(SegmentFiles.number(store.logs().lastKey()).orElseThrow()));

        assertThat(names(store.verify(damaged))).containsExactlyInAnyOrderElementsOf(expected);
    }

    @Test
    void twoPartsOfOneTableDamaged_tellsOfBoth() throws IOException {
        DamagedStore store = SmallTrees.flushed();
        String name = store.filesThat(n -> TableFiles.number(n).isPresent()).firstKey();
        byte[] content = store.content(name).clone();
        content[70] ^= 1;
        int locatorOffsetInFooter = content.length - 256 + 136;
        content[
                        ByteBuffer.wrap(content)
                                .order(ByteOrder.LITTLE_ENDIAN)
                                .getInt(locatorOffsetInFooter)] ^=
                1;

        Verification found = store.verify(store.with(name, content));

        assertThat(found.problems()).hasSize(2).allMatch(problem -> problem.file().equals(name));
        assertThat(found.problems()).anyMatch(problem -> problem.offset() == 64);
    }

    /** The intact and the lost operations add up to the original count. */
    @Test
    void blockDamaged_tellsHowManyOperationsOnWhichKeys_andCountsTheOthers() throws IOException {
        DamagedStore store = SmallTrees.flushed();
        String name = store.filesThat(n -> TableFiles.number(n).isPresent()).firstKey();
        byte[] content = store.content(name).clone();
        content[700] ^= 1;

        Verification found = store.verify(store.with(name, content));

        Verification.Problem problem = found.problems().getFirst();
        long lost = problem.operations().orElseThrow();
        assertThat(lost).isBetween(1L, 8L);
        assertThat(found.operations() + lost).isEqualTo(store.verify(store.files).operations());
        assertThat(problem.keys()).hasValueSatisfying(keys -> assertThat(keys).contains("key0"));
        assertThat(problem.message())
                .contains(
                        "operations that cannot be read: "
                                + lost
                                + ", on keys from the default bucket");
    }

    @Test
    void recordOfTheLogDamaged_tellsHowManyOperations_andCountsTheOthers() throws IOException {
        DamagedStore store = SmallTrees.logOnly();
        LogLayout.Part record = store.parts.get(2);
        byte[] content = store.content(record.file()).clone();
        content[(int) record.from() + 40] ^= 1;

        Verification found = store.verify(store.with(record.file(), content));

        assertThat(found.problems())
                .singleElement()
                .satisfies(problem -> assertThat(problem.operations()).hasValue(1));
        assertThat(found.operations() + 1).isEqualTo(store.verify(store.files).operations());
    }

    /** Thousands of operations may point to one value segment. */
    @Test
    void segmentWithValuesMissing_isOneProblem_withAllOperationsThatNeedIt() throws IOException {
        DamagedStore store = SmallTrees.separated();
        long all = store.verify(store.files).operations();
        for (String name : store.values()) {
            Verification found = store.verify(store.without(name));

            assertThat(found.problems())
                    .singleElement()
                    .satisfies(problem -> {
                        assertThat(problem.file()).isEqualTo(name);
                        assertThat(problem.operations().orElse(0)).isPositive();
                        assertThat(found.operations() + problem.operations().orElse(0))
                                .isEqualTo(all);
                    });
        }
    }

    /** Verify reports exactly those corrupt records that an intact record proves durable. */
    @Test
    void anyRecordsOfALogDamaged_tellsOfEachWithItsOffset() throws IOException {
        tellsOfEachDamagedRecord(SmallTrees.logOnly());
    }

    /** Stale data in a recycled file counts neither as records nor as corruption. */
    @Test
    void anyRecordsOfRecycledSegmentsDamaged_tellsOfEachWithItsOffset() throws IOException {
        DamagedStore store = SmallTrees.recycled();
        String last = store.parts.getLast().file();
        assertThat(usedBytes(store.content(last))).isGreaterThan(store.endOfRecords(last) + 1_000);
        tellsOfEachDamagedRecord(store);
    }

    private void tellsOfEachDamagedRecord(DamagedStore store) throws IOException {
        int problems = 0;
        int torn = 0;
        for (int round = 0; round < 300; round++) {
            Set<LogLayout.Part> damaged = new HashSet<>();
            SortedMap<String, byte[]> files = new TreeMap<>(store.files);
            for (LogLayout.Part part : store.parts) {
                if (random.nextInt(5) == 0) {
                    byte[] content = Objects.requireNonNull(files.get(part.file())).clone();
                    int at = random.nextInt((int) part.from(), (int) part.to());
                    content[at] ^= (byte) (1 << random.nextInt(8));
                    files.put(part.file(), content);
                    damaged.add(part);
                }
            }
            List<String> expected = damagedAt(store.parts, damaged);

            Verification found = store.verify(files);

            assertThat(found.problems())
                    .as("%s", damaged)
                    .extracting(problem -> partOf(problem, store.parts))
                    .containsExactlyInAnyOrderElementsOf(expected);
            problems += expected.size();
            torn += damaged.size() > 0 && expected.isEmpty() ? 1 : 0;
        }
        assertThat(problems).isGreaterThan(300);
        assertThat(torn).isPositive();
    }

    /** Returns the file and start offset of the header or record that contains a problem. */
    private static String partOf(Verification.Problem problem, List<LogLayout.Part> parts) {
        return parts.stream()
                .filter(p -> p.overlaps(problem.file(), problem.offset(), problem.offset() + 1))
                .map(p -> p.file() + "@" + p.from())
                .findFirst()
                .orElseThrow();
    }

    /**
     * Returns the expected problem locations. Adjacent corrupt records in one file count as one.
     */
    private static List<String> damagedAt(List<LogLayout.Part> parts, Set<LogLayout.Part> damaged) {
        long durable =
                parts.stream()
                        .filter(part -> !damaged.contains(part))
                        .mapToLong(LogLayout.Part::durable)
                        .max()
                        .orElse(0);
        List<String> places = new ArrayList<>();
        LogLayout.Part before = null;
        for (LogLayout.Part part : parts) {
            boolean continues =
                    before != null && damaged.contains(before) && before.file().equals(part.file());
            boolean wasDurable = part.position() == 0 || part.position() < durable;
            if (damaged.contains(part) && !continues && wasDurable) {
                places.add(part.file() + "@" + part.from());
            }
            before = part;
        }
        return places;
    }

    /** Zeros fail no checksum; only the next segment shows that this one was longer. */
    @Test
    void lastRecordOfASegmentZeroed_isOneProblem() throws IOException {
        DamagedStore store = SmallTrees.logOnly();
        String name = store.logs().firstKey();
        int from = store.startOfLastRecord(name);
        byte[] content = store.content(name).clone();
        Arrays.fill(content, from, content.length, (byte) 0);

        assertThat(store.verify(store.with(name, content)).problems())
                .singleElement()
                .satisfies(problem -> {
                    assertThat(problem.file()).isEqualTo(name);
                    assertThat(problem.offset()).isEqualTo(from);
                });
    }

    /** Once tables point into the segment, they would look like a corrupt last record. */
    @Test
    void staleBytesAfterASealedSegment_areZeroedByRecovery() throws IOException {
        DamagedStore store = SmallTrees.logOnly();
        String name = store.logs().firstKey();
        byte[] content = store.content(name).clone();
        Arrays.fill(content, store.endOfRecords(name), content.length, (byte) 'x');
        try (SimulatedFileSystem fs = SimulatedFileSystem.inMemory()) {
            DamagedStore.write(fs, PATH, store.with(name, content));
            var db = SimulatedStore.open(fs, SmallTrees.OPTIONS, 1, new VirtualClock()).db();
            assertThat(DamagedStore.filesOf(fs, PATH).get(name)).isEqualTo(store.content(name));
            db.close();
        }
    }

    @Test
    void withoutManifest_tablesAndSegmentsAreCheckedAllTheSame() throws IOException {
        DamagedStore store = SmallTrees.flushed();
        String manifest = store.filesThat(n -> ManifestFiles.number(n).isPresent()).firstKey();
        String table = store.filesThat(n -> TableFiles.number(n).isPresent()).firstKey();
        SortedMap<String, byte[]> damaged = store.without(manifest);

        assertThat(names(store.verify(damaged))).containsExactly(ManifestFiles.name(1));

        byte[] content = store.content(table).clone();
        content[70] ^= 1;
        damaged.put(table, content);
        assertThat(names(store.verify(damaged))).containsExactly(ManifestFiles.name(1), table);
    }

    @Test
    void filesThatNobodyLists_areNoted_andNoDamage() throws IOException {
        DamagedStore store = SmallTrees.flushed();
        SortedMap<String, byte[]> more = new TreeMap<>(store.files);
        more.put(TableFiles.name(900), new byte[] {1});
        more.put("000000000900.log.tmp", new byte[] {1});
        more.put("notes.txt", new byte[] {1});

        Verification found = store.verify(more);

        assertThat(found.problems()).isEmpty();
        assertThat(found.notes())
                .extracting(Verification.Note::file)
                .contains(TableFiles.name(900), "000000000900.log.tmp", "notes.txt");
    }

    @Test
    void openStore_isLocked_andNoStoreIsNoStore() {
        try (SimulatedFileSystem fs = SimulatedFileSystem.inMemory()) {
            assertThatThrownBy(() -> SimulatedAdmin.of(fs).verify(PATH, ProgressListener.NONE))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("no store in " + PATH);
            assertThat(fs.isDirectory(PATH)).isFalse();
            SimulatedStore store =
                    SimulatedStore.open(fs, SmallTrees.OPTIONS, 1, new VirtualClock());
            assertThatThrownBy(() -> SimulatedAdmin.of(fs).verify(PATH, ProgressListener.NONE))
                    .isInstanceOf(LogKVException.Locked.class);
            store.db().close();
            assertThatThrownBy(() ->
                            SimulatedAdmin.of(fs).verify(Path.of("/other"), ProgressListener.NONE))
                    .isInstanceOf(IllegalArgumentException.class);
        }
    }

    @Test
    void progress_growsToTheTotal() throws IOException {
        DamagedStore store = SmallTrees.merged();
        List<Long> done = new ArrayList<>();
        List<Long> totals = new ArrayList<>();

        Verification found =
                store.verify(
                        store.files,
                        (bytes, total) -> {
                            done.add(bytes);
                            totals.add(total);
                        });

        assertThat(done).isSorted();
        assertThat(done.getLast())
                .isGreaterThanOrEqualTo(found.bytes())
                .isEqualTo(totals.getLast());
    }
}
