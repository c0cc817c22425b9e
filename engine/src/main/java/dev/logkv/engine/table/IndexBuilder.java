package dev.logkv.engine.table;

import dev.logkv.engine.base.entry.Keys;
import dev.logkv.engine.base.fs.FileOutput;
import java.io.IOException;

/**
 * Builds the block index of a table while its blocks are written. Confined to the thread that
 * created it.
 */
final class IndexBuilder implements AutoCloseable {

    private final GrowingMemory fences = new GrowingMemory(16 << 10);
    private final GrowingMemory descriptors = new GrowingMemory(32 << 10);
    private final GrowingMemory separators = new GrowingMemory(16 << 10);
    private final IndexLayout layout;
    private int blocks;
    private boolean hasCompressedBlock;

    IndexBuilder(IndexLayout layout) {
        this.layout = layout;
    }

    /** Returns the number of blocks so far. */
    int blocks() {
        return blocks;
    }

    boolean hasCompressedBlock() {
        return hasCompressedBlock;
    }

    /** Returns the size of the index so far, in bytes. */
    long bytes() {
        return (long) fences.size() + descriptors.size() + separators.size();
    }

    /**
     * Starts a block with its separator, which is a prefix of the block's first key. Returns the
     * offset of that separator.
     */
    long startBlock(int bucket, byte[] key) {
        IndexLayout.writeFence(
                fences.append(IndexLayout.FENCE_BYTES), Keys.prefix(key), bucket, key.length);
        long separator = separators.size();
        int omitted = layout.omittedBytes(key.length);
        separators.append(key.length - omitted).put(key, omitted, key.length - omitted);
        blocks++;
        return separator;
    }

    /**
     * Adds the descriptor of a block that has just been written as the output's current section.
     * Blocks must be ended in the order in which they were started.
     */
    void endBlock(FileOutput output, long separator, int dataBytes, int entries, byte compression) {
        hasCompressedBlock |= compression != 0;
        layout.writeDescriptor(
                descriptors.append(layout.descriptorBytes()),
                output.position() - output.sectionBytes(),
                separator,
                (int) output.sectionBytes(),
                dataBytes,
                output.checksum(),
                entries,
                compression);
    }

    /**
     * Writes the index.
     *
     * @param pageChecksums the checksums of the locator's pages
     */
    void writeTo(FileOutput output, GrowingMemory pageChecksums) throws IOException {
        fences.writeTo(output);
        descriptors.writeTo(output);
        pageChecksums.writeTo(output);
        separators.writeTo(output);
    }

    @Override
    public void close() {
        fences.close();
        descriptors.close();
        separators.close();
    }
}
