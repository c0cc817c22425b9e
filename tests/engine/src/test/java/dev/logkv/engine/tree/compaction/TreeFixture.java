package dev.logkv.engine.tree.compaction;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.EntryCursor;
import dev.logkv.engine.base.entry.KeySpan;
import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.base.entry.RangeDeletion;
import dev.logkv.engine.base.entry.RangeDeletions;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.log.LogAnchor;
import dev.logkv.engine.log.values.ValueSegment;
import dev.logkv.engine.table.Table;
import dev.logkv.engine.table.TableCursor;
import dev.logkv.engine.table.format.TableFiles;
import dev.logkv.engine.table.write.TableSettings;
import dev.logkv.engine.tree.compaction.policy.Garbage;
import dev.logkv.engine.tree.compaction.policy.GarbageSurvey;
import dev.logkv.engine.tree.compaction.policy.LogState;
import dev.logkv.engine.tree.compaction.policy.Picker;
import dev.logkv.engine.tree.compaction.policy.PickerInput;
import dev.logkv.engine.tree.compaction.policy.Pressure;
import dev.logkv.engine.tree.version.Run;
import dev.logkv.engine.tree.version.TableMeta;
import dev.logkv.engine.tree.version.Version;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Test fixture: an LSM tree in a simulated directory, without a store. The test runs each flush and
 * compaction step explicitly.
 */
public final class TreeFixture implements AutoCloseable {

    /** Stands for the log segment of each flush, which has no large values. */
    private static final MemorySegment LOG_FILE = MemorySegment.ofArray(new byte[1]);

    /** A log that needs no maintenance. */
    public static final LogState NO_LOG = new LogState(0, 0, true, 0, false, 0);

    static final int TABLE_BYTES = 4 << 10;
    static final int STEP_BYTES = 2 * TABLE_BYTES;

    private static final int STEPS_MAX = 500;
    static final UUID STORE_ID = new UUID(1, 2);
    private static final TableSettings SETTINGS = new TableSettings(STORE_ID, 42, 256, null);

    private static final ValueSettings VALUES = new ValueSettings(ValueSettings.NEVER, 1 << 20);

    final SimulatedFileSystem fs = SimulatedFileSystem.inMemory();
    final Directory directory = fs.openDirectory(Path.of("/tree"));
    public final TreeShape shape;
    public final Picker picker;
    final Flusher flusher;
    final Compactor compactor;
    public Version version = Version.EMPTY;

    private final OpenFiles files =
            new OpenFiles() {
                @Override
                public Table table(long number) {
                    return TreeFixture.this.table(number);
                }

                @Override
                public ValueSegment segment(long id) {
                    throw new IllegalStateException("no value is outside the tables");
                }
            };

    private final TreeTools tools;
    private final GarbageSurvey survey = new GarbageSurvey(SETTINGS.hashSeed());
    private final Arena arena = Arena.ofShared();
    private final Map<Long, Table> tables = new HashMap<>();
    private final Map<Long, Source> contents = new HashMap<>();
    private long lastNumber;

    public TreeFixture(int runsPerLevel, int upperLevels) {
        this(runsPerLevel, upperLevels, TABLE_BYTES);
    }

    public TreeFixture(int runsPerLevel, int upperLevels, int tableBytes) {
        this(runsPerLevel, upperLevels, tableBytes, SETTINGS);
    }

    TreeFixture(int runsPerLevel, int upperLevels, int tableBytes, TableSettings settings) {
        shape = new TreeShape(tableBytes, runsPerLevel, upperLevels, 256);
        tools = new TreeTools(directory, settings, VALUES, shape, () -> ++lastNumber);
        picker = new Picker(tools);
        flusher = tools.flusher();
        compactor = tools.compactor();
    }

    /** Flushes a source to a new level-0 run. */
    public Outcome flush(Source source, long[] snapshots, long nowMillis) throws IOException {
        try (Arena memory = Arena.ofConfined()) {
            List<Written> written = source.inOrder();
            Retention retention =
                    new Retention(
                            snapshots,
                            nowMillis,
                            hasNothingOn(source),
                            RangeDeletions.of(source.deletions()));
            Outcome outcome =
                    flusher.flush(
                            new Flusher.Source(
                                    cursor(written, memory),
                                    1,
                                    LOG_FILE,
                                    written.stream()
                                            .mapToLong(one -> 30 + one.value().length)
                                            .sum(),
                                    0),
                            version,
                            retention,
                            LogAnchor.FIRST,
                            nowMillis,
                            WorkControl.neverCancelled());
            requireNonNull(outcome);
            assertEquals(written.size(), retention.tally().read());
            install(outcome);
            return outcome;
        }
    }

    /**
     * Measures the tree, and returns the picker's input for a quiet store or one under load. Each
     * scan comes with 64 gets.
     */
    public PickerInput input(
            long[] snapshots,
            long nowMillis,
            boolean isQuiet,
            ManualCompaction backlog,
            long freeBytes,
            long scans) {
        Garbage garbage =
                survey.measure(
                        new GarbageSurvey.Subject(
                                version, this::table, List.of(), snapshots, nowMillis),
                        0,
                        true,
                        WorkControl.neverCancelled());
        Pressure pressure =
                new Pressure(shape.tableBytes(), isQuiet ? 0 : Pressure.FULL_SPEED, 0, false, 0, 0);
        return new PickerInput(
                nowMillis, garbage, pressure, NO_LOG, backlog, freeBytes, scans, 64 * scans);
    }

    /** Runs a manual compaction until nothing is left to do, and returns its plans. */
    List<Plan> compact(ManualCompaction scope, long[] snapshots, long nowMillis, Runnable afterStep)
            throws IOException {
        List<Plan> done = new ArrayList<>();
        ManualCompaction backlog = scope;
        while (true) {
            Version before = version;
            Plan plan =
                    picker.pick(
                            version,
                            input(snapshots, nowMillis, false, backlog, Long.MAX_VALUE, 0));
            Outcome outcome = execute(plan, snapshots, nowMillis, WorkControl.neverCancelled());
            if (outcome == null) {
                assertTrue(backlog.isSettled(version, nowMillis));
                return done;
            }
            install(outcome);
            backlog = backlog.after(plan, before, outcome);
            done.add(plan);
            assertTrue(done.size() < STEPS_MAX, "the compaction never ends");
            afterStep.run();
        }
    }

    /** Picks, runs and installs the next compaction step; returns its plan. */
    public Plan step(PickerInput input, long[] snapshots) throws IOException {
        Plan plan = picker.pick(version, input);
        Outcome outcome = execute(plan, snapshots, input.nowMillis(), WorkControl.neverCancelled());
        if (outcome != null) {
            install(outcome);
        }
        return plan;
    }

    @Nullable Outcome execute(Plan plan, long[] snapshots, long nowMillis, WorkControl control)
            throws IOException {
        return compactor.execute(
                plan,
                new StepContext(
                        tools,
                        version,
                        files,
                        snapshots,
                        nowMillis,
                        Long.MAX_VALUE,
                        Map.of(),
                        control));
    }

    void install(Outcome outcome) throws IOException {
        List<TableMeta> before = allTables().toList();
        version = version.apply(outcome.edit());
        List<Long> after = allTables().map(TableMeta::number).toList();
        for (TableMeta table : before) {
            if (!after.contains(table.number())) {
                directory.delete(TableFiles.name(table.number()));
            }
        }
        assertNoOtherFiles();
        allTables().forEach(this::assertCutTrue);
    }

    /** Checks the version's count of entries before the table's cut key against the file. */
    private void assertCutTrue(TableMeta table) {
        BucketKey cutFrom = table.cutFrom();
        long before =
                contents(table.number()).inOrder().stream()
                        .filter(operation ->
                                cutFrom != null && operation.place().compareTo(cutFrom) < 0)
                        .count();
        assertEquals(before, table.cutEntries(), () -> "cut of " + table);
    }

    void assertNoOtherFiles() throws IOException {
        assertEquals(
                allTables().map(table -> TableFiles.name(table.number())).sorted().toList(),
                directory.list());
    }

    byte @Nullable [] read(BucketKey place, long snapshot, long nowMillis) {
        List<Source> sources = new ArrayList<>();
        for (Run run : version.runs()) {
            for (TableMeta table : run.tables()) {
                boolean mayHave =
                        table.first().compareTo(place) <= 0 && table.last().compareTo(place) >= 0;
                if (mayHave) {
                    sources.add(contents(table.number()));
                }
            }
        }
        return Source.read(sources, place, snapshot, nowMillis);
    }

    /** Counts the operations in a key range, including tombstones and old versions. */
    long entriesIn(KeySpan span) {
        long count = 0;
        for (TableMeta meta : allTables().toList()) {
            BucketKey from = BucketKey.later(span.from(), meta.first());
            count +=
                    contents(meta.number()).inOrder().stream()
                            .filter(one ->
                                    one.place().compareTo(from) >= 0
                                            && one.place().compareTo(span.to()) < 0)
                            .count();
        }
        return count;
    }

    Stream<TableMeta> allTables() {
        return version.runs().stream().flatMap(run -> run.tables().stream());
    }

    Table table(long number) {
        return tables.computeIfAbsent(
                number,
                key -> {
                    try {
                        return Table.open(directory, key, STORE_ID, arena, null);
                    } catch (IOException failure) {
                        throw new UncheckedIOException(failure);
                    }
                });
    }

    private boolean hasNothingOn(Source source) {
        return allTables()
                .noneMatch(table ->
                        source.inOrder().stream().anyMatch(one -> isWithin(one.place(), table))
                                || source.deletions().stream()
                                        .anyMatch(one -> overlaps(one, table)));
    }

    private static boolean isWithin(BucketKey place, TableMeta table) {
        return table.first().compareTo(place) <= 0 && table.last().compareTo(place) >= 0;
    }

    private static boolean overlaps(RangeDeletion deletion, TableMeta table) {
        return table.first().compareTo(deletion.to()) < 0
                && table.last().compareTo(deletion.from()) >= 0;
    }

    /** Returns everything in a table's file, including the entries before its cut key. */
    private Source contents(long number) {
        return contents.computeIfAbsent(
                number,
                key -> {
                    Source source = new Source();
                    TableCursor cursor = table(key).cursor(null, null, false);
                    while (cursor.next()) {
                        source.add(Written.of(cursor.operation(), cursor.sequence()));
                    }
                    table(key).rangeDeletions().all().forEach(source::add);
                    return source;
                });
    }

    private static EntryCursor cursor(List<Written> written, Arena memory) {
        return new EntryCursor() {
            private int index = -1;

            @Override
            public boolean next() {
                return ++index < written.size();
            }

            @Override
            public Operation operation() {
                return written.get(index).operation(memory);
            }

            @Override
            public long sequence() {
                return written.get(index).sequence();
            }
        };
    }

    @Override
    public void close() throws IOException {
        arena.close();
        directory.close();
        fs.assertNothingLeaked();
        fs.close();
    }
}
