package dev.logkv.testkit.fs;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The immutable content of a file: a length and copy-on-write pages shared with other contents.
 * Bytes of the last page beyond the length are zero.
 */
final class Content {

    static final Content EMPTY = new Content(0, new Page[0]);

    private static final Page GARBAGE = garbage();

    private final long size;
    private final Page[] pages;
    private final long hash;

    private Content(long size, Page[] pages) {
        this.size = size;
        this.pages = pages;
        long mixed = size;
        for (Page page : pages) {
            mixed = Page.mix(mixed, page.hash());
        }
        this.hash = mixed;
    }

    private static Page garbage() {
        byte[] bytes = new byte[Page.BYTES];
        Arrays.fill(bytes, (byte) 0xA5);
        return Page.of(bytes);
    }

    long size() {
        return size;
    }

    /** Returns a 64-bit hash of the content. Collisions are assumed not to occur. */
    long hash() {
        return hash;
    }

    int pageCount() {
        return pages.length;
    }

    /** Returns a page, or a zero page for an index past the end. */
    Page page(int index) {
        return index < pages.length ? pages[index] : Page.ZERO;
    }

    /**
     * Copies bytes from an offset until the target is full or the content ends, and returns the
     * count.
     */
    long read(long offset, MemorySegment target) {
        long count = Math.max(0, Math.min(target.byteSize(), size - offset));
        for (long done = 0; done < count; ) {
            int in = (int) ((offset + done) % Page.BYTES);
            long part = Math.min(Page.BYTES - in, count - done);
            byte[] bytes = page((int) ((offset + done) / Page.BYTES)).bytes();
            MemorySegment.copy(MemorySegment.ofArray(bytes), in, target, done, part);
            done += part;
        }
        return count;
    }

    /** Copies the non-zero pages into zero-filled memory. */
    void copyTo(MemorySegment zeros) {
        for (int i = 0; i < pages.length; i++) {
            if (pages[i] != Page.ZERO) {
                long offset = (long) i * Page.BYTES;
                int count = (int) Math.min(Page.BYTES, zeros.byteSize() - offset);
                MemorySegment.copy(
                        pages[i].bytes(), 0, zeros, ValueLayout.JAVA_BYTE, offset, count);
            }
        }
    }

    /** Derives new content from a base, copying only the pages that change. */
    static final class Builder {

        private final Content base;
        private long size;
        private Page[] pages;
        private byte[] @Nullable [] changed;

        Builder(Content base) {
            this.base = base;
            this.size = base.size;
            this.pages = base.pages;
            this.changed = new byte[pages.length][];
        }

        /** Extends the content with zeros if it is shorter than the given length. */
        Builder extend(long bytes) {
            if (bytes > size) {
                size = bytes;
                int count = Math.toIntExact((bytes + Page.BYTES - 1) / Page.BYTES);
                if (count > pages.length) {
                    Page[] longer = Arrays.copyOf(pages, count);
                    Arrays.fill(longer, pages.length, count, Page.ZERO);
                    pages = longer;
                    changed = Arrays.copyOf(changed, count);
                }
            }
            return this;
        }

        /**
         * Extends the content with another file's bytes at the same offsets, to simulate stale
         * blocks.
         */
        Builder extend(long bytes, Content stale) {
            long offset = size;
            extend(bytes);
            while (offset < size) {
                int in = (int) (offset % Page.BYTES);
                long count = Math.min(Page.BYTES - in, size - offset);
                Page page =
                        stale.pages.length == 0 ? GARBAGE : stale.page((int) (offset / Page.BYTES));
                store(offset, MemorySegment.ofArray(page.bytes()).asSlice(in, count));
                offset += count;
            }
            return this;
        }

        /** Overwrites bytes, ignoring any beyond the length. */
        Builder store(long offset, MemorySegment bytes) {
            long count = Math.min(bytes.byteSize(), size - offset);
            for (long done = 0; done < count; ) {
                int in = (int) ((offset + done) % Page.BYTES);
                int part = (int) Math.min(Page.BYTES - in, count - done);
                byte[] page = change((int) ((offset + done) / Page.BYTES));
                MemorySegment.copy(bytes, ValueLayout.JAVA_BYTE, done, page, in, part);
                done += part;
            }
            return this;
        }

        /** Overwrites a page, ignoring any bytes beyond the length. */
        Builder store(int index, Page page) {
            long offset = (long) index * Page.BYTES;
            if (offset + Page.BYTES > size) {
                return store(offset, MemorySegment.ofArray(page.bytes()));
            }
            own();
            pages[index] = page;
            changed[index] = null;
            return this;
        }

        private byte[] change(int index) {
            byte[] bytes = changed[index];
            if (bytes == null) {
                bytes = pages[index].bytes().clone();
                changed[index] = bytes;
            }
            return bytes;
        }

        @SuppressWarnings("ReferenceEquality") // identity is meant
        private void own() {
            if (pages == base.pages) {
                pages = pages.clone();
            }
        }

        Content build() {
            own();
            for (int i = 0; i < changed.length; i++) {
                byte[] bytes = changed[i];
                if (bytes != null) {
                    pages[i] = Page.of(bytes);
                }
            }
            return new Content(size, pages);
        }
    }
}
