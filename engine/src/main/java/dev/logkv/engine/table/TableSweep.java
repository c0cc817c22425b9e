package dev.logkv.engine.table;

import dev.logkv.engine.base.encoding.MappedReads;
import dev.logkv.engine.base.fs.FileChecksums;
import dev.logkv.engine.base.fs.FileSweep;
import dev.logkv.engine.base.fs.StoreFile;
import dev.logkv.engine.table.format.Section;
import java.io.IOException;
import java.util.Iterator;
import java.util.stream.Stream;

/**
 * Verifies a table's checksums incrementally, for the background scrub. It reads the sections from
 * the file, and finally the small remaining parts through the mapping. A mismatch can also be
 * caused by a corrupt index.
 */
record TableSweep(Table table) implements FileSweep {

    @Override
    public long verify(StoreFile file, long from, long to) throws IOException {
        FileChecksums checksums = new FileChecksums(file);
        Iterator<Section> sections =
                Stream.concat(table.body().sections(), Stream.of(table.footer().index()))
                        .filter(section -> section.offset() >= from)
                        .iterator();
        while (sections.hasNext()) {
            Section section = sections.next();
            if (section.offset() >= to) {
                return section.offset();
            }
            if (checksums.of(section.offset(), section.bytes()) != section.checksum()) {
                return MISMATCH;
            }
        }
        TableSums.checkRest(table);
        MappedReads.settle();
        return table.bytes().byteSize();
    }
}
