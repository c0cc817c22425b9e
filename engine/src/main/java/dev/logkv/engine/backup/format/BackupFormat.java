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
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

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

    /** The size of the lineage, excluding its strings. */
    private static final int LINEAGE_BYTES = 44;

    private static final int HASH_SEED = 40;
    private static final int MADE_MILLIS = 48;
    private static final int HELD_BYTES = 56;
    private static final int FILE_BYTES = 64;
    private static final int VERSION_BYTES = 72;
    private static final int FILES = 76;
    private static final int PARTS = 80;
    private static final int BODY_CHECKSUM = 84;

    /**
     * The size of a file entry, excluding its name. The part entry's size below excludes its file
     * entry.
     */
    private static final int FILE_ENTRY_BYTES = 14;

    private static final int PART_ENTRY_BYTES = 72;

    private BackupFormat() {}

    /** Encodes a backup, in the oldest format version that can hold it. */
    public static byte[] toBytes(StoredBackup backup) {
        byte[] version = VersionFormat.toBytes(backup.version());
        boolean hasLineage = backup.lineage().location().isKnown();
        byte[] lineage = hasLineage ? lineageBytes(backup) : new byte[0];
        boolean isNewest =
                backup.lineage().isCurrent()
                        || backup.references()
                                .flatMap(file -> file.chunks().stream())
                                .anyMatch(Chunk::isPacked);
        boolean hasChunks =
                isNewest || backup.references().anyMatch(file -> !file.chunks().isEmpty());
        int length =
                HEADER_BYTES
                        + version.length
                        + lineage.length
                        + backup.parts().size() * PART_ENTRY_BYTES
                        + backup.references().mapToInt(file -> entryBytes(file, hasChunks)).sum();
        byte[] bytes = new byte[length];
        ByteBuffer body = buffer(bytes, HEADER_BYTES, length);
        body.put(version);
        backup.files().forEach(file -> put(file, hasChunks, body));
        backup.parts().forEach(part -> put(part, hasChunks, body));
        body.put(lineage);
        MemorySegment header = MemorySegment.ofArray(bytes);
        Envelope.write(
                header,
                Envelope.KIND_BACKUP,
                (short) (isNewest ? VERSION : hasChunks ? 3 : hasLineage ? 2 : 1),
                HEADER_BYTES,
                backup.storeId(),
                backup.number());
        header.set(Layouts.U64, HASH_SEED, backup.hashSeed());
        header.set(Layouts.U64, MADE_MILLIS, backup.madeMillis());
        header.set(Layouts.U64, HELD_BYTES, backup.heldBytes());
        header.set(Layouts.U64, FILE_BYTES, length);
        header.set(Layouts.U32, VERSION_BYTES, version.length);
        header.set(Layouts.U32, FILES, backup.files().size());
        header.set(Layouts.U32, PARTS, backup.parts().size());
        header.set(Layouts.U32, BODY_CHECKSUM, bodyChecksum(bytes));
        Envelope.seal(header, HEADER_BYTES);
        return bytes;
    }

    /**
     * Encodes the fields that change when a continuous backup appends log records: its time, its
     * log and its feeds.
     */
    public static byte[] growthBytes(StoredBackup backup) {
        List<byte[]> feeds =
                backup.feeds().stream().map(feed -> feed.getBytes(StandardCharsets.UTF_8)).toList();
        int length =
                Long.BYTES
                        + 2 * Integer.BYTES
                        + backup.parts().stream()
                                .mapToInt(part -> PART_ENTRY_BYTES + entryBytes(part.file(), true))
                                .sum()
                        + feeds.stream().mapToInt(feed -> Integer.BYTES + feed.length).sum();
        byte[] bytes = new byte[length];
        ByteBuffer out = buffer(bytes, 0, length);
        out.putLong(backup.madeMillis()).putInt(backup.parts().size());
        backup.parts().forEach(part -> put(part, true, out));
        out.putInt(feeds.size());
        feeds.forEach(feed -> out.putInt(feed.length).put(feed));
        return bytes;
    }

    /** Returns the time in the result of {@link #growthBytes}. */
    public static long madeMillis(byte[] growth) {
        return buffer(growth, 0, growth.length).getLong();
    }

    /** Applies the result of {@link #growthBytes} to an earlier state of the backup. */
    public static StoredBackup withGrowth(StoredBackup backup, byte[] growth) {
        ByteBuffer in = buffer(growth, 0, growth.length);
        try {
            long madeMillis = in.getLong();
            List<StoredPart> parts = new ArrayList<>();
            for (int left = in.getInt(); left > 0; left--) {
                parts.add(part(in, true));
            }
            checkLog(backup.version(), parts);
            List<String> feeds = new ArrayList<>();
            for (int left = in.getInt(); left > 0; left--) {
                feeds.add(text(in));
            }
            return backup.with(parts, madeMillis, feeds);
        } catch (BufferUnderflowException
                | IndexOutOfBoundsException
                | IllegalArgumentException e) {
            throw new LogKVException.Corruption(
                    backup.name(), 0, "its log in the head is malformed: " + e.getMessage());
        }
    }

    private static int entryBytes(StoredFile file, boolean hasChunks) {
        return FILE_ENTRY_BYTES
                + file.name().length()
                + (hasChunks ? Integer.BYTES + file.chunks().size() * Chunk.ENTRY_BYTES : 0);
    }

    private static byte[] lineageBytes(StoredBackup backup) {
        Lineage lineage = backup.lineage();
        List<byte[]> texts =
                Stream.concat(
                                Stream.of(lineage.location().host(), lineage.location().path()),
                                backup.feeds().stream())
                        .map(text -> text.getBytes(StandardCharsets.UTF_8))
                        .toList();
        byte[] bytes =
                new byte
                        [LINEAGE_BYTES
                                + texts.stream()
                                        .mapToInt(text -> Integer.BYTES + text.length)
                                        .sum()];
        ByteBuffer out = buffer(bytes, 0, bytes.length);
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
        texts.forEach(text -> out.putInt(text.length).put(text));
        return bytes;
    }

    private static void put(StoredFile file, boolean hasChunks, ByteBuffer out) {
        out.putShort((short) file.name().length());
        out.put(file.name().getBytes(StandardCharsets.US_ASCII));
        out.putLong(file.bytes());
        out.putInt(file.checksum());
        if (hasChunks) {
            out.putInt(file.chunks().size());
            file.chunks().forEach(chunk -> chunk.write(out));
        }
    }

    private static void put(StoredPart part, boolean hasChunks, ByteBuffer out) {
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
        if (header.get(Layouts.U32, BODY_CHECKSUM) != bodyChecksum(bytes)) {
            throw new LogKVException.Corruption(
                    name, HEADER_BYTES, "checksum mismatch in the body");
        }
        try {
            return read(bytes, name, number, header);
        } catch (BufferUnderflowException
                | IndexOutOfBoundsException
                | IllegalArgumentException e) {
            throw new LogKVException.Corruption(
                    name, HEADER_BYTES, "the body is malformed: " + e.getMessage());
        }
    }

    private static StoredBackup read(byte[] bytes, String name, long number, MemorySegment header) {
        int versionEnd = HEADER_BYTES + header.get(Layouts.U32, VERSION_BYTES);
        Objects.checkFromToIndex(HEADER_BYTES, versionEnd, bytes.length);
        Version version =
                VersionFormat.read(
                        Arrays.copyOfRange(bytes, HEADER_BYTES, versionEnd), name, HEADER_BYTES);
        ByteBuffer lists = buffer(bytes, versionEnd, bytes.length);
        boolean hasChunks = Envelope.version(header) >= 3;
        List<StoredFile> files = new ArrayList<>();
        for (int left = header.get(Layouts.U32, FILES); left > 0; left--) {
            files.add(file(lists, hasChunks));
        }
        List<StoredPart> parts = new ArrayList<>();
        for (int left = header.get(Layouts.U32, PARTS); left > 0; left--) {
            parts.add(part(lists, hasChunks));
        }
        checkLog(version, parts);
        int flags = 0;
        Lineage lineage = Lineage.UNKNOWN;
        List<String> feeds = new ArrayList<>();
        if (Envelope.version(header) < 2) {
            feeds.add(LostFeeds.ANY);
        } else {
            flags = lists.getInt();
            int feedCount = lists.getInt();
            lineage = lineage(lists, flags);
            while (feeds.size() < feedCount) {
                feeds.add(text(lists));
            }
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
        Location location = new Location(text(in), text(in), inode);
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

    private static String text(ByteBuffer in) {
        int length = in.getInt();
        byte[] bytes = new byte[Objects.checkIndex(length, in.remaining() + 1)];
        in.get(bytes);
        return new String(bytes, StandardCharsets.UTF_8);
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
        StoredFile file =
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

    private static ByteBuffer buffer(byte[] bytes, int from, int to) {
        return ByteBuffer.wrap(bytes, from, to - from).order(ByteOrder.LITTLE_ENDIAN);
    }

    private static int bodyChecksum(byte[] bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, HEADER_BYTES, bytes.length - HEADER_BYTES);
        return (int) crc.getValue();
    }
}
