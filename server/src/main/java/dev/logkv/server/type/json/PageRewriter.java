package dev.logkv.server.type.json;

import static dev.logkv.server.keyspace.Elements.PAGE_BYTES;

import dev.logkv.Range;
import dev.logkv.server.keyspace.Elements;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Applies splices to the pages of a text, in place and in one pass. It reads no page whose content
 * stays where it is, and writes no page that comes out equal. When the text grows, the writing
 * overtakes the reading, so an old page is kept in memory from its overwrite until it has been
 * read.
 */
final class PageRewriter {
    private final Elements pages;
    private final int oldLength;
    private final Work work;
    private final NavigableMap<Integer, byte[]> oldPages = new TreeMap<>();
    private final byte[] pending = new byte[PAGE_BYTES];
    private int reservedPages;

    // The offsets in the old and the new text.
    private int read;
    private int written;

    PageRewriter(Elements pages, int oldLength, Work work) {
        this.pages = pages;
        this.oldLength = oldLength;
        this.work = work;
    }

    void apply(List<Edits.Splice> splices) {
        for (Edits.Splice splice : splices) {
            keepUpTo(splice.from());
            read = splice.to();
            splice.parts().forEach(part -> write(part, 0, part.length));
        }
        keepUpTo(oldLength);
        if (written % PAGE_BYTES != 0) {
            flush(written / PAGE_BYTES, written % PAGE_BYTES);
        }
        int pageCount = Math.ceilDiv(written, PAGE_BYTES);
        if (pageCount < Math.ceilDiv(oldLength, PAGE_BYTES)) {
            pages.deleteRange(Range.of(Elements.pageKey(pageCount), null));
        }
    }

    /** Copies the old text up to an offset. */
    private void keepUpTo(int end) {
        while (read < end) {
            int start = read % PAGE_BYTES;
            int count = Math.min(end - read, PAGE_BYTES - start);
            if (read == written && count == PAGE_BYTES) {
                count = (end - read) / PAGE_BYTES * PAGE_BYTES;
                written += count;
            } else {
                write(oldPage(read / PAGE_BYTES), start, count);
            }
            read += count;
        }
    }

    private void write(byte[] source, int from, int count) {
        for (int done = 0; done < count; ) {
            int part = Math.min(count - done, PAGE_BYTES - written % PAGE_BYTES);
            System.arraycopy(source, from + done, pending, written % PAGE_BYTES, part);
            done += part;
            written += part;
            if (written % PAGE_BYTES == 0) {
                flush(written / PAGE_BYTES - 1, PAGE_BYTES);
            }
        }
    }

    private void flush(int index, int length) {
        byte[] page = Arrays.copyOf(pending, length);
        if (index * PAGE_BYTES >= oldLength || !Arrays.equals(page, oldPage(index))) {
            pages.put(Elements.pageKey(index), page);
        }
        oldPages.headMap(read / PAGE_BYTES).clear();
    }

    private byte[] oldPage(int index) {
        if (oldPages.size() == reservedPages) {
            work.reserve(PAGE_BYTES);
            reservedPages++;
        }
        return oldPages.computeIfAbsent(index, absent -> JsonValue.page(pages, absent));
    }
}
