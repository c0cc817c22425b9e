package dev.logkv.engine.table;

import static dev.logkv.build.Utf8.bytes;
import static dev.logkv.testkit.fuzz.FuzzOracle.require;

import dev.logkv.engine.base.encoding.KeyHash;
import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.Loss;
import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.base.fs.StoreFile;
import dev.logkv.engine.table.format.TableFiles;
import dev.logkv.testkit.fuzz.FuzzFiles;
import dev.logkv.testkit.fuzz.FuzzOracle;
import dev.logkv.testkit.fuzz.FuzzTarget;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Fuzzes table reading: open, scans in both directions, lookups, verify, dump and salvage. If a
 * table passes verification, both scans and point lookups must find all of its entries.
 */
public final class TableFuzz {

    /** More entries than any input has; a cursor that exceeds this is in an endless loop. */
    private static final int ENTRIES_MAX = 1 << 16;

    private static final List<BucketKey> PLACES =
            List.of(
                    BucketKey.startOf(0),
                    new BucketKey(0, bytes("trades")),
                    new BucketKey(1, bytes("btc")),
                    new BucketKey(1, bytes("doge")),
                    new BucketKey(2, bytes("xrp-eth/07")),
                    BucketKey.startOf(Integer.MAX_VALUE));

    public static final FuzzTarget TARGET =
            new FuzzTarget(
                    "table",
                    TableFuzz.class,
                    TableFuzz::fuzzerTestOneInput,
                    Stream.of(SampleTable.values()).map(SampleTable::bytes).toList());

    private TableFuzz() {}

    public static void fuzzerTestOneInput(byte[] input) {
        check(input);
        check(TableSeal.sealed(input));
    }

    private static void check(byte[] input) {
        try (Arena arena = Arena.ofConfined()) {
            List<Table> opened = new ArrayList<>();
            FuzzOracle.reads(input.length, () -> opened.addAll(open(input, arena)));
            for (Table table : opened) {
                boolean sound = FuzzOracle.reads(input.length, table::verify);
                boolean walked = FuzzOracle.reads(input.length, () -> walk(table, sound));
                require(walked || !sound, "a sound table that cannot be read");
                for (BucketKey place : PLACES) {
                    FuzzOracle.reads(input.length, () -> find(table, place));
                    FuzzOracle.reads(input.length, () -> seek(table, place));
                }
                FuzzOracle.reads(input.length, () -> dump(input));
            }
            FuzzOracle.reads(input.length, () -> salvage(input, opened.isEmpty()));
        }
    }

    /** Returns the table, or an empty list if its compressor is not installed. */
    private static List<Table> open(byte[] input, Arena arena) {
        try {
            return List.of(TableFixture.open(input, SmallTable.NUMBER, arena));
        } catch (IllegalStateException e) {
            requireMissingCompressor(e);
            return List.of();
        }
    }

    private static void requireMissingCompressor(IllegalStateException e) {
        if (!String.valueOf(e.getMessage()).startsWith("000000000007.table is compressed")) {
            throw e;
        }
    }

    private static void walk(Table table, boolean sound) {
        List<Entry> forwards = all(table.cursor(null, null, false));
        List<Entry> backwards = all(table.cursor(null, null, true));
        int deletions = table.rangeDeletions().all().size();
        if (sound) {
            require(forwards.equals(backwards.reversed()), "backwards is not forwards");
            require(forwards.size() == table.properties().entries(), "another count");
            require(deletions == table.properties().rangeDeletions(), "another count");
            for (Entry entry : forwards) {
                require(
                        TableFixture.find(table, entry.place(), entry.sequence())
                                .filter(entry::equals)
                                .isPresent(),
                        "an entry that is not found");
            }
        }
    }

    private static List<Entry> all(TableCursor cursor) {
        List<Entry> entries = new ArrayList<>();
        while (cursor.next()) {
            entries.add(copy(cursor.operation(), cursor.sequence()));
            require(entries.size() < ENTRIES_MAX, "a cursor without an end");
        }
        return entries;
    }

    private static Entry copy(Operation operation, long sequence) {
        return Entry.of(operation, sequence);
    }

    private static void find(Table table, BucketKey place) {
        long hash = KeyHash.of(table.hashSeed(), place.bucket(), place.key());
        Operation view = new Operation();
        long found = table.find(hash, place.bucket(), place.key(), Long.MAX_VALUE, view);
        if (found != Table.ABSENT) {
            Entry entry = copy(view, found);
            require(entry.place().equals(place), "another key");
        }
    }

    private static void seek(Table table, BucketKey place) {
        for (boolean reversed : new boolean[] {false, true}) {
            TableCursor cursor = table.cursor(PLACES.getFirst(), null, reversed);
            if (cursor.next() && cursor.seek(place)) {
                all(cursor);
            }
            all(table.cursor(place, PLACES.getLast(), reversed));
        }
    }

    private static void dump(byte[] input) throws IOException {
        String name = TableFiles.name(SmallTable.NUMBER);
        try (FuzzFiles files = FuzzFiles.of(name, input);
                StoreFile file = files.directory().open(name)) {
            TableDump.dump(file, new StringBuilder());
        }
    }

    private static void salvage(byte[] input, boolean isRefused) throws IOException {
        try (FuzzFiles files = FuzzFiles.of(TableFiles.name(SmallTable.NUMBER), input);
                Arena arena = Arena.ofConfined()) {
            List<Loss> losses = new ArrayList<>();
            TableSalvage salvage =
                    TableSalvage.open(
                            files.directory(),
                            SmallTable.NUMBER,
                            TableFixture.STORE_ID,
                            null,
                            PLACES.get(1),
                            arena,
                            losses::add);
            require(!isRefused || !losses.isEmpty(), "a table that is refused loses nothing");
            for (int i = 0; salvage != null && salvage.entries().next(); i++) {
                copy(salvage.entries().operation(), salvage.entries().sequence());
                require(i < ENTRIES_MAX, "a salvage without an end");
            }
        } catch (IllegalStateException e) {
            requireMissingCompressor(e);
        }
    }
}
