package dev.logkv.engine.backup;

import dev.logkv.LogKVException;
import dev.logkv.engine.codec.Envelope;
import dev.logkv.engine.codec.Layouts;
import dev.logkv.engine.codec.NumberedName;
import java.lang.foreign.MemorySegment;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The root of a repository in an object store, or of an encrypted one. Format:
 * docs/format/backup.md.
 *
 * @param isReleased whether its writer has finished
 * @param generation see {@link BackupCatalog#generation}
 * @param leaders the last leader of each cluster that has written, oldest first
 * @param backups the chunk with the metadata of each backup, by number
 * @param growth the {@linkplain BackupFormat#growthBytes current log} of the newest backup; empty
 *     if its chunk is up to date
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record Head(
        boolean isReleased,
        long generation,
        List<Leader> leaders,
        SortedMap<Long, Chunk> backups,
        byte[] growth) {

    static final Head EMPTY =
            new Head(true, 0, List.of(), Collections.emptySortedMap(), new byte[0]);

    // On disk: never change.
    static final String PREFIX = "head-";
    private static final int HEADER_BYTES = 48;
    private static final int BODY_CHECKSUM = 40;
    private static final int FIXED_BYTES = 20;
    private static final int LEADER_BYTES = 24;

    private static final short VERSION = 1;
    private static final Pattern NAME = Pattern.compile(PREFIX + "[0-9]{12}");

    /** See {@link dev.logkv.Backup#startAsLeader}. */
    record Leader(UUID cluster, long term) {}

    static String name(long number) {
        return PREFIX + NumberedName.of(number, "");
    }

    static boolean isName(String name) {
        return NAME.matcher(name).matches();
    }

    static long number(String name) {
        return Long.parseLong(name.substring(PREFIX.length()));
    }

    /** Returns whether stored bytes start like an unencrypted object. */
    static boolean isPlain(byte[] stored) {
        return stored.length >= Envelope.BYTES
                && MemorySegment.ofArray(stored).get(Layouts.U64, 0) == Envelope.MAGIC;
    }

    /** Returns whether a later leader, or a later cluster, has written. */
    boolean supersedes(Leader leader) {
        return leaders.stream()
                .anyMatch(
                        known ->
                                known.cluster.equals(leader.cluster)
                                        && (known.term > leader.term
                                                || !known.equals(leaders.getLast())));
    }

    Head claimedBy(@Nullable Leader leader) {
        List<Leader> all = new ArrayList<>(leaders);
        if (leader != null) {
            all.removeIf(known -> known.cluster.equals(leader.cluster));
            all.add(leader);
        }
        return new Head(false, generation, all, backups, growth);
    }

    Head released() {
        return new Head(true, generation, leaders, backups, growth);
    }

    Head inNextGeneration() {
        return new Head(isReleased, generation + 1, leaders, backups, growth);
    }

    Head with(SortedMap<Long, Chunk> others, byte[] log) {
        return new Head(isReleased, generation, leaders, others, log);
    }

    /**
     * Encodes the head.
     *
     * @param writer makes the bytes of each writer unique
     */
    byte[] toBytes(long number, UUID writer) {
        byte[] bytes =
                new byte
                        [HEADER_BYTES
                                + FIXED_BYTES
                                + leaders.size() * LEADER_BYTES
                                + backups.size() * (Long.BYTES + Chunk.ENTRY_BYTES)
                                + growth.length];
        ByteBuffer out = body(bytes);
        out.putInt(isReleased ? 1 : 0).putLong(generation).putInt(leaders.size());
        for (Leader leader : leaders) {
            out.putLong(leader.cluster.getMostSignificantBits())
                    .putLong(leader.cluster.getLeastSignificantBits())
                    .putLong(leader.term);
        }
        out.putInt(backups.size());
        backups.forEach((backup, chunk) -> chunk.write(out.putLong(backup)));
        out.put(growth);
        MemorySegment header = MemorySegment.ofArray(bytes);
        Envelope.write(header, Envelope.KIND_BACKUP_HEAD, VERSION, HEADER_BYTES, writer, number);
        header.set(Layouts.U32, BODY_CHECKSUM, checksum(bytes));
        Envelope.seal(header, HEADER_BYTES);
        return bytes;
    }

    /**
     * Decodes a head.
     *
     * @throws LogKVException.Corruption if it is corrupt
     * @throws LogKVException.UnsupportedFormat if a newer release wrote it
     */
    static Head read(byte[] bytes, long number) {
        MemorySegment header = MemorySegment.ofArray(bytes);
        if (bytes.length >= Envelope.BYTES
                && !Envelope.isOfKind(header, Envelope.KIND_BACKUP_HEAD)) {
            throw new LogKVException.Corruption(name(number), 0, "it is not a head");
        }
        Envelope.check(
                header, name(number), Envelope.KIND_BACKUP_HEAD, VERSION, HEADER_BYTES, number);
        if (header.get(Layouts.U32, BODY_CHECKSUM) != checksum(bytes)) {
            throw new LogKVException.Corruption(
                    name(number), HEADER_BYTES, "checksum mismatch in the body");
        }
        try {
            return read(body(bytes));
        } catch (BufferUnderflowException | IllegalArgumentException e) {
            throw new LogKVException.Corruption(
                    name(number), HEADER_BYTES, "the body is malformed: " + e.getMessage());
        }
    }

    private static Head read(ByteBuffer in) {
        boolean isReleased = in.getInt() != 0;
        long generation = in.getLong();
        List<Leader> leaders = new ArrayList<>();
        for (int left = in.getInt(); left > 0; left--) {
            leaders.add(new Leader(new UUID(in.getLong(), in.getLong()), in.getLong()));
        }
        SortedMap<Long, Chunk> backups = new TreeMap<>();
        for (int left = in.getInt(); left > 0; left--) {
            backups.put(in.getLong(), Chunk.read(in, 0));
        }
        byte[] growth = new byte[in.remaining()];
        in.get(growth);
        return new Head(isReleased, generation, leaders, backups, growth);
    }

    private static ByteBuffer body(byte[] bytes) {
        return ByteBuffer.wrap(bytes).position(HEADER_BYTES).order(ByteOrder.LITTLE_ENDIAN);
    }

    private static int checksum(byte[] bytes) {
        CRC32C crc = new CRC32C();
        crc.update(body(bytes));
        return (int) crc.getValue();
    }
}
