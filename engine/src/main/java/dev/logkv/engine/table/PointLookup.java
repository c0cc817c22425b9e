package dev.logkv.engine.table;

import static dev.logkv.engine.table.LocatorLayout.WIDE;

import dev.logkv.LogKVException;
import dev.logkv.engine.codec.MappedReads;
import dev.logkv.engine.codec.Varint;
import dev.logkv.engine.entry.BucketKey;
import dev.logkv.engine.entry.Operation;
import java.lang.foreign.MemorySegment;
import org.jspecify.annotations.Nullable;

/**
 * The point lookups of an open {@link Table}. In an uncompressed table that fits into memory, the
 * locator leads straight to an entry in the mapping. Everything else is left to {@link
 * BlockLookup}. Thread-safe.
 */
final class PointLookup {
    /** Returned instead of an offset if an entry has another key. */
    private static final long OTHER_KEY = -3;

    /** The limit of {@link #absences}, in both directions. */
    private static final int ABSENCES_MAX = 64;

    private final TableContents contents;
    private final MemorySegment file;
    private final Locator locator;
    private final BlockLookup byBlock;
    private final TableFooter footer;
    private final long blocksEnd;
    private final boolean mayBypassLocator;

    /**
     * Whether the locator is intact and has entry offsets, and all entries can be read in the
     * mapping.
     */
    private final boolean isDirect;

    /**
     * The file offset of each block of such a table; 0 until a lookup has used the block. It is
     * filled without a lock, because racing threads store the same value.
     */
    private final long[] bases;

    /** Misses minus hits among the recent calls of {@link #findLast}. Races may lose updates. */
    private int absences;

    /** Created on first use; racing threads may each create it. */
    private volatile @Nullable PointLookup verifying;

    private volatile @Nullable VerifiedLookup shortcut;

    /** The number of verified lookups that had no {@link #shortcut}. Races may lose updates. */
    private int withoutShortcut;

    /**
     * @param mayBypassLocator whether to fall back to the index where the locator is corrupt
     */
    PointLookup(TableContents contents, TableFooter footer, boolean mayBypassLocator) {
        this.contents = contents;
        this.locator = contents.locator();
        this.file = locator.file();
        this.byBlock = new BlockLookup(contents);
        this.blocksEnd = footer.locatorOffset();
        this.mayBypassLocator = mayBypassLocator;
        this.footer = footer;
        this.isDirect =
                !footer.isPacked()
                        && footer.compression() == 0
                        && !mayBypassLocator
                        && !contents.index().isVerifying();
        this.bases = new long[isDirect ? contents.index().blocks() : 0];
    }

    TableContents contents() {
        return contents;
    }

    /** Returns the lookups in the {@linkplain TableContents#verifying verifying contents}. */
    PointLookup verifying() {
        PointLookup known = verifying;
        if (known == null) {
            known = new PointLookup(contents.verifying(), footer, mayBypassLocator);
            verifying = known;
        }
        return known;
    }

    /** See {@link Table#locateVerified}. */
    long locateVerified(long hash, int bucket, byte[] key, long sequenceMax) {
        if (!isDirect || locator.lines() == 0 || contents.isMemoryScarce()) {
            if (shortcut != null) {
                shortcut = null; // its sums are needed for locators now
            }
            return Table.UNKNOWN;
        }
        VerifiedLookup known = shortcut;
        if (known == null && withoutShortcut++ % SumArrays.RETRY_LOOKUPS == 0) {
            known = VerifiedLookup.of(contents.verifying(), footer);
            shortcut = known;
        }
        try {
            return known == null ? Table.UNKNOWN : known.locate(hash, bucket, key, sequenceMax);
        } catch (IndexOutOfBoundsException outside) {
            throw locator.misled("points outside the data blocks");
        }
    }

    /**
     * See {@link Table#find}.
     *
     * @throws LogKVException.Corruption also if the locator has a valid checksum but points outside
     *     the blocks
     */
    long find(long hash, int bucket, byte[] key, long sequenceMax, Operation view) {
        long entry = locate(hash, bucket, key, sequenceMax);
        if (entry != Table.UNKNOWN) {
            return entry == Table.ABSENT ? entry : EntryLayout.read(file, entry, view);
        }
        try {
            return byBlock.findByLocator(hash, bucket, key, sequenceMax, view);
        } catch (IndexOutOfBoundsException outside) {
            throw locator.misled("points outside the data blocks");
        } catch (LogKVException.Corruption cause) {
            if (!mayBypassLocator) {
                throw cause;
            }
            return byBlock.findByIndex(bucket, key, sequenceMax, view);
        }
    }

    /** See {@link Table#findLast}. */
    long findLast(long hash, int bucket, byte[] key, long sequenceMax, Operation view) {
        if (!contents.isMemoryScarce()) {
            return find(hash, bucket, key, sequenceMax, view);
        }
        contents.verifyIndex();
        int block = absences > 0 ? -1 : contents.index().blockOf(new BucketKey(bucket, key));
        long found =
                block < 0
                        ? find(hash, bucket, key, sequenceMax, view)
                        : byBlock.findFrom(block, bucket, key, sequenceMax, view);
        absences = Math.clamp(absences + (found < 0 ? 1L : -1L), -ABSENCES_MAX, ABSENCES_MAX);
        return Math.max(found, Table.ABSENT);
    }

    /** See {@link Table#locate}. */
    long locate(long hash, int bucket, byte[] key, long sequenceMax) {
        long lines = locator.lines();
        if (!isDirect || lines == 0 || contents.isMemoryScarce()) {
            return Table.UNKNOWN;
        }
        long tag = WIDE.tag(hash);
        long home = LocatorLayout.home(hash, lines);
        for (long line = home; ; line = locator.next(line, home)) {
            long at = locator.lineOffset(line);
            long slot = 0;
            for (int i = 0; i < LocatorLayout.LINE_BYTES; i += WIDE.slotBytes()) {
                slot = WIDE.read(file, at + i);
                if (slot == 0) {
                    return Table.ABSENT;
                }
                if (WIDE.tagOf(slot) == tag) {
                    long entry = locateAt(WIDE.placeOf(slot), bucket, key, sequenceMax);
                    if (entry != OTHER_KEY) {
                        return entry;
                    }
                }
            }
            if (slot >= 0) { // the overflow bit is the sign bit of the last slot
                return Table.ABSENT;
            }
        }
    }

    /** See {@link Table#locatorAt}. */
    long locatorAt(long hash) {
        return !isDirect || contents.isMemoryScarce() ? Table.ABSENT : locator.knownLine(hash);
    }

    /** See {@link Table#guess}. */
    long guess(long hash) {
        long at = locatorAt(hash);
        if (at == Table.ABSENT) {
            return Table.UNKNOWN;
        }
        long tag = WIDE.tag(hash);
        long slot = 0;
        for (int i = 0; i < LocatorLayout.LINE_BYTES; i += WIDE.slotBytes()) {
            slot = WIDE.read(file, at + i);
            if (slot == 0) {
                return Table.ABSENT;
            }
            if (WIDE.tagOf(slot) == tag) {
                return Math.max(WIDE.placeOf(slot), Table.UNKNOWN);
            }
        }
        return slot < 0 ? Table.UNKNOWN : Table.ABSENT;
    }

    /** See {@link Table#offsetOf}. */
    long offsetOf(long place) {
        int block = LocatorLayout.block(place);
        long base = block < bases.length ? bases[block] : 0;
        long offset = base + LocatorLayout.offset(place);
        return base > 0 && offset < blocksEnd ? offset : Table.ABSENT;
    }

    /** See {@link Table#locateAt}; returns {@link #OTHER_KEY} if the entry has another key. */
    long locateAt(long place, int bucket, byte[] key, long sequenceMax) {
        try {
            return visible(
                    LocatorLayout.block(place),
                    LocatorLayout.offset(place),
                    bucket,
                    key,
                    sequenceMax);
        } catch (IndexOutOfBoundsException outside) {
            throw locator.misled("points outside the data blocks");
        }
    }

    /** Steps from an entry over the versions that are too new, up to the end of its block. */
    private long visible(int block, int offset, int bucket, byte[] key, long sequenceMax) {
        long base = base(block);
        long entry = base + offset;
        while (true) {
            long sequence = Varint.readLong(file, entry);
            long operation = entry + Varint.bytes(sequence);
            if (!Operation.isOn(file, operation, bucket, key)) {
                return entry == base + offset ? OTHER_KEY : Table.ABSENT;
            }
            long next = Operation.endOf(file, operation);
            // The end of this block's entries would be a stricter limit, but reading it from the
            // index would cost every read another cache miss.
            if (next > blocksEnd) {
                throw locator.misled("points to an invalid entry in block " + block);
            }
            if (sequence <= sequenceMax) {
                return entry;
            }
            if (next >= base + contents.index().entriesEnd(block)) {
                return Table.UNKNOWN;
            }
            entry = next;
        }
    }

    private long base(int block) {
        long base = bases[block];
        return base != 0 ? base : firstUse(block);
    }

    private long firstUse(int block) {
        contents.blocks().read(block); // verifies it, and rejects a compressed one
        long base = contents.index().offset(block);
        MappedReads.settle();
        bases[block] = base;
        return base;
    }
}
