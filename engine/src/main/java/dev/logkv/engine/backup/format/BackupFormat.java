package dev.logkv.engine.backup.format;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.encoding.Envelope;
import dev.logkv.engine.base.encoding.Layouts;
import dev.logkv.engine.log.LogAnchor;
import dev.logkv.engine.log.SegmentHeader;
import dev.logkv.engine.log.retention.LostFeeds;
import dev.logkv.engine.tree.version.Version;
import dev.logkv.engine.tree.version.VersionFormat;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/**
 * Encodes and decodes {@code .backup} files, which hold the metadata of one backup. See
 * docs/format/backup.md.
 */
public final class BackupFormat {

    /** The size of the header. On disk: never change. */
    static final int HEADER_BYTES = 92;

    /** The format version of new backups, and the newest that this release reads. */
    static final short VERSION = 4;

    // The flags of the lineage. On disk: never renumber.
    private static final int EXTRA = 1;
    private static final int ADOPTING = 2;
    private static final int EXACT_FORK = 4;
    private static final int FIXED_HOST = 8;
    private static final int CURRENT = 16;

    private static final int HASH_SEED = 40;
    private static final int MADE_MILLIS = 48;
    private static final int HELD_BYTES = 56;
    private static final int FILE_BYTES = 64;
    private static final int VERSION_BYTES = 72;
    private static final int FILES = 76;
    private static final int PARTS = 80;
    private static final int BODY_CHECKSUM = 84;

    private BackupFormat() {}

    /** Encodes a backup, in the oldest format version that can hold it. */
    public static byte[] toBytes(StoredBackup backup) {
        byte[] version = VersionFormat.toBytes(backup.version());
        boolean hasLineage = backup.lineage().location().isKnown();

        boolean isNewest =
                backup.lineage().isCurrent()
                        || backup.references()
                                .flatMap(file -> file.chunks().stream())
                                .anyMatch(Chunk::isPacked);
        boolean hasChunks =
                isNewest || backup.references().anyMatch(file -> !file.chunks().isEmpty());
        Body body = new Body(HEADER_BYTES).put(version);
        backup.files().forEach(file -> put(file, hasChunks, body));
        backup.parts().forEach(part -> put(part, hasChunks, body));
        if (hasLineage) {
            putLineage(backup, body);
        }
        byte[] bytes = body.toBytes();
        MemorySegment header = MemorySegment.ofArray(bytes);
        short format = isNewest ? VERSION : (short) (hasChunks ? 3 : hasLineage ? 2 : 1);
        Envelope.write(
                header,
                Envelope.KIND_BACKUP,
                format,
                HEADER_BYTES,
                backup.storeId(),
                backup.number());
        header.set(Layouts.U64, HASH_SEED, backup.hashSeed());
        header.set(Layouts.U64, MADE_MILLIS, backup.madeMillis());
        header.set(Layouts.U64, HELD_BYTES, backup.heldBytes());
        header.set(Layouts.U64, FILE_BYTES, bytes.length);
        header.set(Layouts.U32, VERSION_BYTES, version.length);
        header.set(Layouts.U32, FILES, backup.files().size());
        header.set(Layouts.U32, PARTS, backup.parts().size());
        header.set(Layouts.U32, BODY_CHECKSUM, Body.checksum(bytes, HEADER_BYTES));
        Envelope.seal(header, HEADER_BYTES);
        return bytes;
    }

    /**
     * Encodes the fields that change when a continuous backup appends log records: its time, its
     * log and its feeds.
     */
    public static byte[] growthBytes(StoredBackup backup) {
        Body out = new Body(0).putLong(backup.madeMillis());
        out.putAll(backup.parts(), part -> put(part, true, out));
        out.putAll(backup.feeds(), out::put);
        return out.toBytes();
    }

    /** Returns the time in the result of {@link #growthBytes}. */
    public static long madeMillis(byte[] growth) {
        return Body.reader(growth, 0).getLong();
    }

    /** Applies the result of {@link #growthBytes} to an earlier state of the backup. */
    public static StoredBackup withGrowth(StoredBackup backup, byte[] growth) {
        ByteBuffer in = Body.reader(growth, 0);
        return Body.decode(backup.name(), 0, "its log in the head", () -> grown(backup, in));
    }

    private static StoredBackup grown(StoredBackup backup, ByteBuffer in) {
        long madeMillis = in.getLong();
        List<StoredPart> parts = Body.list(in.getInt(), () -> part(in, true));
        checkLog(backup.version(), parts);
        return backup.with(parts, madeMillis, Body.list(in.getInt(), () -> Body.text(in)));
    }

    private static void putLineage(StoredBackup backup, Body out) {
        Lineage lineage = backup.lineage();
        out.putInt(
                (backup.isExtra() ? EXTRA : 0)
                        | (lineage.isAdopting() ? ADOPTING : 0)
                        | (lineage.fork().isExact() ? EXACT_FORK : 0)
                        | (lineage.isHostFixed() ? FIXED_HOST : 0)
                        | (lineage.isCurrent() ? CURRENT : 0));
        out.putInt(backup.feeds().size());
        out.putLong(lineage.series());
        out.putLong(lineage.fork().number());
        out.putLong(lineage.fork().millis());
        out.putLong(lineage.location().inode());
        out.putInt(lineage.line());
        out.put(lineage.location().host()).put(lineage.location().path());
        backup.feeds().forEach(out::put);
    }

    private static void put(StoredFile file, boolean hasChunks, Body out) {
        out.putShort(file.name().length());
        out.put(file.name().getBytes(StandardCharsets.US_ASCII));
        out.putLong(file.bytes());
        out.putInt(file.checksum());
        if (hasChunks) {
            out.putAll(file.chunks(), chunk -> chunk.write(out));
        }
    }

    private static void put(StoredPart part, boolean hasChunks, Body out) {
        put(part.file(), hasChunks, out);
        LogAnchor begin = part.begin();
        out.putLong(begin.number());
        out.putLong(begin.firstSequence());
        out.putLong(begin.basePosition());
        out.putLong(begin.previousNumber());
        out.putLong(begin.previousBytes());
        out.putInt(begin.previousChecksum());
        out.putInt(part.lastChecksum());
        out.putLong(part.createdMillis());
        out.putLong(part.lastMillis());
        out.putLong(part.nextSequence());
    }

    /**
     * Decodes and validates a backup file.
     *
     * @throws LogKVException.Corruption if it is corrupt
     * @throws LogKVException.UnsupportedFormat if a newer release wrote it
     */
    public static StoredBackup read(byte[] bytes, long number) {
        String name = RepositoryFiles.backupName(number);
        MemorySegment header = MemorySegment.ofArray(bytes);
        Envelope.check(header, name, Envelope.KIND_BACKUP, VERSION, HEADER_BYTES, number);
        long length = header.get(Layouts.U64, FILE_BYTES);
        if (length != bytes.length) {
            throw new LogKVException.Corruption(
                    name,
                    Math.min(length, bytes.length),
                    "the file has %s bytes, but its header says %s"
                            .formatted(bytes.length, length));
        }
        int checksum = header.get(Layouts.U32, BODY_CHECKSUM);
        return Body.decode(
                name, bytes, HEADER_BYTES, checksum, () -> read(bytes, name, number, header));
    }

    private static StoredBackup read(byte[] bytes, String name, long number, MemorySegment header) {
        int versionEnd = HEADER_BYTES + header.get(Layouts.U32, VERSION_BYTES);
        Objects.checkFromToIndex(HEADER_BYTES, versionEnd, bytes.length);
        Version version =
                VersionFormat.read(
                        Arrays.copyOfRange(bytes, HEADER_BYTES, versionEnd), name, HEADER_BYTES);
        ByteBuffer lists = Body.reader(bytes, versionEnd);
        boolean hasChunks = Envelope.version(header) >= 3;
        List<StoredFile> files =
                Body.list(header.get(Layouts.U32, FILES), () -> file(lists, hasChunks));
        List<StoredPart> parts =
                Body.list(header.get(Layouts.U32, PARTS), () -> part(lists, hasChunks));
        checkLog(version, parts);
        int flags = 0;
        Lineage lineage = Lineage.UNKNOWN;
        List<String> feeds = List.of(LostFeeds.ANY);
        if (Envelope.version(header) > 1) {
            flags = lists.getInt();
            int feedCount = lists.getInt();
            lineage = lineage(lists, flags);
            feeds = Body.list(feedCount, () -> Body.text(lists));
        }
        if (lists.hasRemaining()) {
            throw new IllegalArgumentException("unexpected bytes at the end");
        }
        return new StoredBackup(
                number,
                Envelope.storeId(header),
                header.get(Layouts.U64, HASH_SEED),
                header.get(Layouts.U64, MADE_MILLIS),
                header.get(Layouts.U64, HELD_BYTES),
                version,
                files,
                parts,
                lineage,
                (flags & EXTRA) != 0,
                feeds);
    }

    private static Lineage lineage(ByteBuffer in, int flags) {
        long series = in.getLong();
        Lineage.Fork fork = new Lineage.Fork(in.getLong(), in.getLong(), (flags & EXACT_FORK) != 0);
        long inode = in.getLong();
        int line = in.getInt();
        Location location = new Location(Body.text(in), Body.text(in), inode);
        if (!location.isKnown()) {
            throw new IllegalArgumentException("the path of the store is empty");
        }
        return new Lineage(
                location,
                series,
                (flags & ADOPTING) != 0,
                fork,
                line,
                (flags & FIXED_HOST) != 0,
                (flags & CURRENT) != 0);
    }

    /** Checks that the log continues from the tables without a gap. */
    private static void checkLog(Version version, List<StoredPart> parts) {
        boolean isWhole = parts.stream().anyMatch(part -> part.begin().equals(version.log()));
        for (int i = 1; i < parts.size(); i++) {
            isWhole &= parts.get(i).continues(parts.get(i - 1));
        }
        if (!isWhole) {
            throw new IllegalArgumentException("the log has a gap");
        }
    }

    private static StoredFile file(ByteBuffer in, boolean hasChunks) {
        byte[] bytes = new byte[Short.toUnsignedInt(in.getShort())];
        in.get(bytes);
        String name = new String(bytes, StandardCharsets.US_ASCII);
        long length = in.getLong();
        var file =
                new StoredFile(
                        name, length, in.getInt(), hasChunks ? chunks(in, length) : List.of());
        if (!RepositoryFiles.isStored(name) || file.bytes() < SegmentHeader.BYTES) {
            throw new IllegalArgumentException("not a store file: " + file);
        }
        return file;
    }

    private static List<Chunk> chunks(ByteBuffer in, long fileBytes) {
        List<Chunk> chunks = new ArrayList<>();
        for (int left = in.getInt(); left > 0; left--) {
            chunks.add(Chunk.read(in, chunks.isEmpty() ? 0 : chunks.getLast().end()));
        }
        if (!chunks.isEmpty()
                && (chunks.getLast().offset() >= fileBytes || chunks.getLast().end() < fileBytes)) {
            throw new IllegalArgumentException("a file does not end in its last chunk");
        }
        return chunks;
    }

    private static StoredPart part(ByteBuffer in, boolean hasChunks) {
        StoredFile file = file(in, hasChunks);
        if (!RepositoryFiles.isLog(file.name())) {
            throw new IllegalArgumentException("not a log segment: " + file);
        }
        LogAnchor begin =
                new LogAnchor(
                        in.getLong(),
                        in.getLong(),
                        in.getLong(),
                        in.getLong(),
                        in.getLong(),
                        in.getInt());
        int lastChecksum = in.getInt();
        long createdMillis = in.getLong();
        long lastMillis = in.getLong();
        return new StoredPart(file, begin, createdMillis, lastChecksum, in.getLong(), lastMillis);
    }
}
