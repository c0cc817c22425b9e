package dev.logkv.engine.table;

import dev.logkv.engine.base.encoding.MappedReads;
import dev.logkv.engine.base.fs.FileChecksums;
import dev.logkv.engine.base.fs.FileSweep;
import dev.logkv.engine.base.fs.StoreFile;
import java.io.IOException;

/**
 * Verifies a table's checksums incrementally, for the background scrub. It reads the data blocks
 * and then the locator pages from the file, and finally the small remaining sections through the
 * mapping. A block mismatch can also be caused by a corrupt index.
 */
record TableSweep(Table table) implements FileSweep {

    @Override
    public long verify(StoreFile file, long from, long to) throws IOException {
        BlockIndex index = table.contents().index();
        TableFooter footer = table.footer();
        FileChecksums checksums = new FileChecksums(file);
        for (int block = 0; block < index.blocks(); block++) {
            long offset = index.offset(block);
            if (offset >= from) {
                index.verifyEntry(block);
                if (offset >= to) {
                    return offset;
                }
                if (checksums.of(offset, index.storedBytes(block)) != index.checksum(block)) {
                    return MISMATCH;
                }
            }
        }
        long end = footer.locatorOffset() + footer.locatorLines() * LocatorLayout.LINE_BYTES;
        for (int page = 0; page < LocatorLayout.pages(footer.locatorLines()); page++) {
            long offset = footer.locatorOffset() + (long) page * LocatorLayout.PAGE_BYTES;
            if (offset >= to) {
                return offset;
            }
            long length = Math.min(LocatorLayout.PAGE_BYTES, end - offset);
            if (offset >= from && checksums.of(offset, length) != index.pageChecksum(page)) {
                return MISMATCH;
            }
        }
        TableSums.checkMetadata(table, index);
        MappedReads.settle();
        return table.bytes().byteSize();
    }
}
