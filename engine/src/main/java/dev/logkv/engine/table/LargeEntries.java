package dev.logkv.engine.table;

import dev.logkv.engine.base.encoding.MappedReads;
import dev.logkv.engine.base.encoding.Varint;
import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.base.entry.OperationKind;
import dev.logkv.engine.base.entry.ValuePointer;
import java.lang.ref.SoftReference;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Lets readers step over a large entry without decompressing or checksumming its value. Such an
 * entry has a block to itself. A reader that does not need the value uses the entry's <i>stub</i>:
 * a block in the {@linkplain EntryLayout plain layout} whose entry has a {@link DeferredValue}
 * instead of the value. Stubs are cached while the heap has room. Thread-safe.
 */
final class LargeEntries {

    /**
     * The uncompressed size above which a block counts as large: about twice the normal block size
     * of a compressed table.
     */
    private static final int LARGE_BYTES = 8 << 10;

    private final Blocks blocks;
    private final BlockIndex index;
    private final long table;

    /** The stubs by block. Races are benign: a stub is then read twice. */
    private volatile SoftReference<AtomicReferenceArray<byte @Nullable []>> stubs =
            new SoftReference<>(null);

    /** The sequence number and the operation of an entry, whose value may be missing. */
    record Entry(long sequence, Operation operation) {
        static Entry firstOf(EntryBlock block) {
            int first = block.firstKey();
            return new Entry(block.sequence(first), block.read(first, new Operation()));
        }
    }

    LargeEntries(Blocks blocks, BlockIndex index, long table) {
        this.blocks = blocks;
        this.index = index;
        this.table = table;
    }

    /**
     * Returns whether a block consists of one large entry that each read would have to decompress
     * or checksum.
     */
    boolean contains(int block) {
        return isLarge(index, block);
    }

    /** Returns whether a block consists of one large entry. */
    static boolean isLarge(BlockIndex index, int block) {
        return index.dataBytes(block) > LARGE_BYTES && index.entries(block) == 1;
    }

    /** Returns whether a cached stub shows that a block does not have a key. */
    boolean excludes(int block, int bucket, byte[] key) {
        byte[] known = cached(block);
        return known != null && !EntryBlock.ofOne(known).read(0, new Operation()).isOn(bucket, key);
    }

    /** Returns whether a block's stub is cached. */
    boolean isCached(int block) {
        return cached(block) != null;
    }

    /**
     * Returns the stub of a block.
     *
     * @throws dev.logkv.LogKVException.Corruption if the block is corrupt
     */
    EntryBlock stub(int block) {
        byte[] stub = cached(block);
        return EntryBlock.ofOne(stub != null ? stub : remember(block, blocks.firstEntry(block)));
    }

    /** Caches and returns the stub of a block, given its entry. */
    byte[] remember(int block, Entry entry) {
        byte[] stub = encode(entry, block);
        MappedReads.settle();
        AtomicReferenceArray<byte @Nullable []> all = stubs.get();
        if (all == null) {
            all = new AtomicReferenceArray<>(index.blocks());
            stubs = new SoftReference<>(all);
        }
        all.set(block, stub);
        return stub;
    }

    private byte @Nullable [] cached(int block) {
        AtomicReferenceArray<byte @Nullable []> all = stubs.get();
        return all == null ? null : all.get(block);
    }

    private byte[] encode(Entry entry, int block) {
        Operation operation = entry.operation();
        boolean hasValue = OperationKind.isPut(operation.kind());
        byte kind = hasValue ? OperationKind.separated(operation.kind()) : operation.kind();
        int pointer =
                Varint.bytes(entry.sequence()) + operation.headerBytes(kind) + operation.keyBytes();
        byte[] stub = new byte[pointer + (hasValue ? ValuePointer.BYTES : 0)];
        operation.writeHeaderAndKey(stub, Varint.write(stub, 0, entry.sequence()), kind);
        if (hasValue) {
            DeferredValue.write(stub, pointer, table, block);
        }
        return stub;
    }
}
