package dev.logkv.engine.table;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.cache.ReadResources;
import dev.logkv.engine.base.cache.Residency;
import dev.logkv.engine.base.encoding.Layouts;
import dev.logkv.engine.table.format.TableFiles;
import dev.logkv.engine.table.format.TableHeader;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the reads of a table that gets all, some or none of the arrays that speed them up. */
class SideArraysTest {

    /** Enough pieces for an index of several levels. */
    private static final List<Entry> ENTRIES =
            IntStream.range(0, 3_000)
                    .mapToObj(i ->
                            Entry.put(1, ByteBuffer.allocate(4).putInt(i).array(), 1, new byte[60]))
                    .toList();

    @ParameterizedTest
    @CsvSource({
        "0, false",
        "0, true",
        "6000, false",
        "20000, false",
        "20000, true",
        "1000000, false"
    })
    void reads_withAnyBudget_areRightOrReportCorruption(long budget, boolean isScarce)
            throws IOException {
        try (TableFixture tables = new TableFixture()) {
            tables.write(1, TableFixture.settings(256, null), ENTRIES, List.of());
            MemorySegment bytes = tables.arena.allocate(tables.read(1).length);
            bytes.copyFrom(MemorySegment.ofArray(tables.read(1)));
            tables.fs.memory(isScarce ? 0 : Long.MAX_VALUE);
            Residency residency =
                    Residency.open(tables.directory, new ReadResources(Long.MAX_VALUE, 0), budget);
            residency.update(1);
            assertThat(residency.isScarce()).isEqualTo(isScarce);
            Table table = Table.of(bytes, TableFiles.name(1), 1, TableFixture.STORE_ID, residency);
            for (Entry entry : ENTRIES) {
                assertThat(TableFixture.find(table, entry.place(), 1)).contains(entry);
                assertThat(TableFixture.findVerified(table, entry.place(), 1)).contains(entry);
            }

            var random = new SplittableRandom(budget);
            int errors = 0;
            for (int flip = 0; flip < 4; flip++) {
                long from = flip % 2 == 0 ? table.footer().index().offset() : TableHeader.BYTES;
                long at =
                        random.nextLong(
                                from,
                                table.footer().index().offset() + table.footer().index().bytes());
                bytes.set(Layouts.U8, at, (byte) ~bytes.get(Layouts.U8, at));
                errors += errorsOfVerifiedReads(table);
                bytes.set(Layouts.U8, at, (byte) ~bytes.get(Layouts.U8, at));
            }
            assertThat(errors).isPositive();
        }
    }

    private static int errorsOfVerifiedReads(Table table) {
        int errors = 0;
        for (Entry entry : ENTRIES) {
            try {
                Optional<Entry> found = TableFixture.findVerified(table, entry.place(), 1);
                assertThat(found).contains(entry);
            } catch (LogKVException.Corruption expected) {
                errors++;
            }
        }
        return errors;
    }
}
