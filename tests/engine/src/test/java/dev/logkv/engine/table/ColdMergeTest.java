package dev.logkv.engine.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.LogKVException.Corruption;
import dev.logkv.engine.base.cache.ReadResources;
import dev.logkv.engine.base.cache.Residency;
import dev.logkv.engine.base.encoding.Layouts;
import dev.logkv.engine.base.fs.StoreFile;
import dev.logkv.engine.table.format.TableFiles;
import dev.logkv.engine.table.piece.PieceReader;
import dev.logkv.testkit.fs.WatchedLoads;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests compaction reads of a table that fit into memory but was evicted from the page cache. The
 * cursor must prefetch all that it reads, and verify the checksums of evicted data.
 */
class ColdMergeTest {

    private final TableFixture tables = new TableFixture();
    private final List<Entry> entries = SmallTable.entries();

    /** The file offsets that were prefetched. */
    private final BitSet loaded = new BitSet();

    private boolean isCold;

    @BeforeEach
    void write() throws IOException {
        tables.write(
                SmallTable.NUMBER,
                TableFixture.settings(256, null),
                entries,
                SmallTable.deletions());
    }

    @AfterEach
    void close() throws IOException {
        tables.close();
    }

    @Test
    void merge_loadsAllThatItReads() throws IOException {
        Table table = fresh();
        assertThat(merge(table)).isEqualTo(entries);
        assertThat(places(table)).isNotEmpty().allMatch(at -> loaded.get(at.intValue()));
    }

    @Test
    void merge_verifiesWhatWasNotInMemory() throws IOException {
        try (StoreFile written = tables.directory.open(TableFiles.name(SmallTable.NUMBER))) {
            MemorySegment file = written.map(written.size(), true, tables.arena);
            for (long at : places(fresh())) {
                isCold = false;
                Table table = fresh();
                assertThat(merge(table)).isEqualTo(entries);
                isCold = true;
                byte before = file.get(Layouts.U8, at);
                file.set(Layouts.U8, at, (byte) ~before);
                assertThatThrownBy(() -> merge(table))
                        .as("changed at %s", at)
                        .isInstanceOf(Corruption.class);
                file.set(Layouts.U8, at, before);
                assertThat(merge(table)).isEqualTo(entries);

                file.set(Layouts.U8, at, (byte) ~before); // after it was verified
                assertThatThrownBy(() -> merge(table))
                        .as("changed again at %s", at)
                        .isInstanceOf(Corruption.class);
                file.set(Layouts.U8, at, before);
            }
        }
    }

    /** Returns sample offsets in every data piece. */
    private static List<Long> places(Table table) {
        List<Long> places = new ArrayList<>();
        PieceReader index = table.reader();
        for (int piece = 0; piece < index.pieces(); piece++) {
            for (long at = 0; at < index.storedBytes(piece); at += 17) {
                places.add(index.offset(piece) + at);
            }
        }
        return places;
    }

    private static List<Entry> merge(Table table) {
        return TableFixture.all(table.cursorForCompaction(null));
    }

    private boolean load(long offset, long bytes) {
        loaded.set((int) offset, (int) (offset + bytes));
        return isCold;
    }

    private Table fresh() throws IOException {
        return Table.open(
                        tables.directory,
                        SmallTable.NUMBER,
                        TableFixture.STORE_ID,
                        tables.arena,
                        Residency.open(
                                WatchedLoads.in(tables.directory, this::load),
                                new ReadResources(Long.MAX_VALUE, 0),
                                0))
                .fresh();
    }
}
