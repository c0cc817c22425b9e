package dev.logkv.engine.table;

import dev.logkv.engine.base.cache.ReadResources;
import dev.logkv.engine.base.cache.Residency;
import dev.logkv.engine.base.compression.BlockCompressor;
import dev.logkv.engine.base.encoding.KeyHash;
import dev.logkv.engine.base.encoding.Layouts;
import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.EntryCursor;
import dev.logkv.engine.base.entry.Loss;
import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.base.entry.RangeDeletion;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.StoreFile;
import dev.logkv.engine.table.format.TableFiles;
import dev.logkv.engine.table.format.TableHeader;
import dev.logkv.engine.table.format.TableProperties;
import dev.logkv.engine.table.piece.PieceHeader;
import dev.logkv.engine.table.piece.PieceReader;
import dev.logkv.engine.table.write.TableSettings;
import dev.logkv.engine.table.write.TableWriter;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import dev.logkv.testkit.fuzz.FuzzFiles;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Test fixture that writes, opens and queries tables in a simulated directory. */
final class TableFixture implements AutoCloseable {

    static final UUID STORE_ID = new UUID(0x0102030405060708L, 0x090a0b0c0d0e0f10L);
    static final long HASH_SEED = 0x1234_5678_9abc_def0L;

    final SimulatedFileSystem fs = SimulatedFileSystem.inMemory();
    final Directory directory = fs.openDirectory(Path.of("/tables"));
    final Arena arena = Arena.ofShared();
    final ReadResources cache = new ReadResources(Long.MAX_VALUE, 0);

    static TableSettings settings(int batchBytes, @Nullable BlockCompressor compressor) {
        return new TableSettings(STORE_ID, HASH_SEED, batchBytes, compressor);
    }

    TableProperties write(
            long number,
            TableSettings settings,
            Iterable<Entry> entries,
            List<RangeDeletion> deletions)
            throws IOException {
        try (TableWriter writer = TableWriter.create(directory, number, settings)) {
            for (Entry entry : entries) {
                try (Arena memory = Arena.ofConfined()) {
                    writer.add(entry.operation(memory), entry.sequence());
                }
            }
            deletions.forEach(writer::add);
            return writer.finish();
        }
    }

    Table open(long number) throws IOException {
        return Table.open(directory, number, STORE_ID, arena, null);
    }

    /** Opens a table as if the store did not fit into memory. */
    Table openScarce(long number) throws IOException {
        return Table.open(directory, number, STORE_ID, arena, scarce());
    }

    /** Opens a table with a block cache, which keeps the pieces that are read repeatedly. */
    Table openCached(long number) throws IOException {
        return Table.open(
                directory, number, STORE_ID, arena, Residency.open(directory, cache, 64 << 20));
    }

    /** Returns a {@link Residency} that reports that nothing fits into memory. */
    Residency scarce() {
        fs.memory(0);
        Residency residency = Residency.open(directory, new ReadResources(Long.MAX_VALUE, 0), 0);
        residency.update(1);
        return residency;
    }

    /** Opens these bytes as a table, from a copy in {@code arena}. */
    static Table open(byte[] file, long number, Arena arena) {
        MemorySegment bytes = arena.allocate(Math.max(1, file.length)).asSlice(0, file.length);
        MemorySegment.copy(file, 0, bytes, ValueLayout.JAVA_BYTE, 0, file.length);
        return Table.of(bytes, TableFiles.name(number), number, STORE_ID, null);
    }

    byte[] read(long number) throws IOException {
        try (StoreFile file = directory.open(TableFiles.name(number));
                Arena memory = Arena.ofConfined()) {
            MemorySegment bytes = memory.allocate(file.size());
            file.read(0, bytes);
            return bytes.toArray(ValueLayout.JAVA_BYTE);
        }
    }

    static Optional<Entry> find(Table table, BucketKey place, long sequenceMax) {
        Operation view = new Operation();
        return entry(view, table.find(hash(place), place.bucket(), place.key(), sequenceMax, view));
    }

    static Optional<Entry> findVerified(Table table, BucketKey place, long sequenceMax) {
        Operation view = new Operation();
        PointLookup lookup = table.lookup();
        long first = table.locator().probe(hash(place), 0);
        return entry(
                view,
                lookup.find(hash(place), first, place.bucket(), place.key(), sequenceMax, view));
    }

    static Optional<Entry> findLast(Table table, BucketKey place, long sequenceMax) {
        Operation view = new Operation();
        return entry(
                view,
                table.lookup()
                        .findLast(hash(place), place.bucket(), place.key(), sequenceMax, view));
    }

    private static long hash(BucketKey place) {
        return KeyHash.of(HASH_SEED, place.bucket(), place.key());
    }

    private static Optional<Entry> entry(Operation view, long found) {
        return found == Table.ABSENT ? Optional.empty() : Optional.of(Entry.of(view, found));
    }

    /** Returns the offsets of a table's dictionaries, which fill the gaps before pieces. */
    static List<Long> dictionaries(Table table) {
        PieceReader index = table.reader();
        List<Long> offsets = new ArrayList<>();
        long end = TableHeader.BYTES;
        for (int piece = 0; piece < index.pieces(); piece++) {
            if (index.offset(piece) > end) {
                offsets.add(end);
            }
            end = index.offset(piece) + index.storedBytes(piece);
        }
        return offsets;
    }

    /** Returns whether any part of a piece is compressed. */
    static boolean isCompressed(Table table, int piece) {
        return (table.bytes().get(Layouts.U8, table.reader().offset(piece))
                        & (PieceHeader.KEYS_COMPRESSED | PieceHeader.VALUES_COMPRESSED))
                != 0;
    }

    /** Returns the entries that a repair finds in some bytes. */
    static List<Entry> salvage(
            byte[] file, long number, @Nullable TableProperties known, List<Loss> losses)
            throws IOException {
        try (FuzzFiles files = FuzzFiles.of(TableFiles.name(number), file);
                Arena memory = Arena.ofConfined()) {
            TableSalvage salvage =
                    TableSalvage.open(
                            files.directory(), number, STORE_ID, known, null, memory, losses::add);
            return salvage == null ? List.of() : all(salvage.entries());
        }
    }

    static List<Entry> all(EntryCursor cursor) {
        List<Entry> entries = new ArrayList<>();
        while (cursor.next()) {
            entries.add(Entry.of(cursor.operation(), cursor.sequence()));
        }
        return entries;
    }

    @Override
    public void close() throws IOException {
        arena.close();
        directory.close();
        fs.assertNothingLeaked();
        fs.close();
    }
}
