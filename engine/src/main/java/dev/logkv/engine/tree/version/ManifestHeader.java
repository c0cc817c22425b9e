package dev.logkv.engine.tree.version;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.encoding.Envelope;
import dev.logkv.engine.base.encoding.Layouts;
import java.lang.foreign.MemorySegment;
import java.util.Locale;
import java.util.UUID;

/**
 * The header of a manifest file. Format: docs/format/manifest.md.
 *
 * @param storeId id of the store that it belongs to
 * @param number the manifest's number; the first is 1
 * @param hashSeed seed of the key hash in all tables of the store
 * @param capacity length of the file in bytes
 */
record ManifestHeader(UUID storeId, long number, long hashSeed, long capacity) {

    /** Size of the header; the first record follows it. On disk: never change. */
    static final int BYTES = 60;

    /** The newest format version that this release reads. */
    static final short VERSION = 2;

    /**
     * The format version that is written unless the manifest records a {@linkplain Version#branch()
     * branch}. Earlier releases can read this version.
     */
    private static final short VERSION_WITHOUT_BRANCH = 1;

    private static final int HASH_SEED = 40;
    private static final int CAPACITY = 48;

    /**
     * Returns the encoded header.
     *
     * @param hasBranch whether the manifest records a {@linkplain Version#branch() branch}
     */
    byte[] toBytes(boolean hasBranch) {
        short version = hasBranch ? VERSION : VERSION_WITHOUT_BRANCH;
        byte[] bytes = new byte[BYTES];
        MemorySegment header = MemorySegment.ofArray(bytes);
        Envelope.write(header, Envelope.KIND_MANIFEST, version, BYTES, storeId, number);
        header.set(Layouts.U64, HASH_SEED, hashSeed);
        header.set(Layouts.U64, CAPACITY, capacity);
        Envelope.seal(header, BYTES);
        return bytes;
    }

    /**
     * Parses the header at the start of a file's untrusted bytes.
     *
     * @throws LogKVException.Corruption if it is not a valid header for the manifest with this
     *     number
     * @throws LogKVException.UnsupportedFormat if a newer release wrote it
     */
    static ManifestHeader read(byte[] bytes, String file, long number) {
        MemorySegment header = MemorySegment.ofArray(bytes);
        Envelope.check(header, file, Envelope.KIND_MANIFEST, VERSION, BYTES, number);
        long capacity = header.get(Layouts.U64, CAPACITY);
        if (capacity != bytes.length) {
            throw new LogKVException.Corruption(
                    file,
                    Math.min(capacity, bytes.length),
                    String.format(
                            Locale.ROOT,
                            "the file has %,d bytes, but its header says %,d",
                            bytes.length,
                            capacity));
        }
        return new ManifestHeader(
                Envelope.storeId(header), number, header.get(Layouts.U64, HASH_SEED), capacity);
    }
}
