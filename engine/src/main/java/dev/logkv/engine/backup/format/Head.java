package dev.logkv.engine.backup.format;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.encoding.Envelope;
import dev.logkv.engine.base.encoding.Layouts;
import dev.logkv.engine.base.encoding.NumberedName;
import dev.logkv.engine.serving.Leader;
import dev.logkv.engine.tree.version.StoreIds;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The root object of a repository, which lists the backups and identifies their writer. Format:
 * docs/format/backup.md.
 *
 * @param isReleased whether its writer has finished
 * @param generation see {@link dev.logkv.engine.backup.repository.BackupCatalog#generation}
 * @param owner the store that is backed up continuously, even if it has no backup yet; null if
 *     none. For a shard, it has the id of that store's node
 * @param leaders the last leader of each cluster that has written, oldest first
 * @param backups the chunk with the metadata of each backup, by number
 * @param growth the {@linkplain BackupFormat#growthBytes current log} of the newest backup; empty
 *     if its chunk is up to date
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record Head(
        boolean isReleased,
        long generation,
        @Nullable Owner owner,
        List<Leader> leaders,
        SortedMap<Long, Chunk> backups,
        byte[] growth) {

    public static final Head EMPTY =
            new Head(true, 0, null, List.of(), Collections.emptySortedMap(), new byte[0]);

    // On disk: never change.
    public static final String PREFIX = "head-";
    private static final int HEADER_BYTES = 48;
    private static final int BODY_CHECKSUM = 40;
    private static final int FIXED_BYTES = 20;
    private static final int LEADER_BYTES = 36;
    private static final int OWNER_BYTES = 32;
    private static final int RELEASED = 1;
    private static final int OWNED = 2;

    private static final short VERSION = 1;
    private static final Pattern NAME = Pattern.compile(PREFIX + "[0-9]{12}");

    /** Identifies a store among its restored and repaired copies. */
    public record Owner(UUID storeId, UUID branch) {
        public long restoredMillis() {
            return StoreIds.restoredMillis(branch).orElse(0);
        }
    }

    /**
     * Decides whether a writer may take over a repository, given the head that it would replace.
     */
    public interface Claim {
        /** Returns the head with its new owner or leader, or throws to refuse the takeover. */
        Head apply(Head found) throws IOException;
    }

    public static String name(long number) {
        return PREFIX + NumberedName.of(number, "");
    }

    public static boolean isName(String name) {
        return NAME.matcher(name).matches();
    }

    public static long number(String name) {
        return Long.parseLong(name.substring(PREFIX.length()));
    }

    /** Returns whether stored bytes start like an unencrypted object. */
    public static boolean isPlain(byte[] stored) {
        return stored.length >= Envelope.BYTES
                && MemorySegment.ofArray(stored).get(Layouts.U64, 0) == Envelope.MAGIC;
    }

    /** Returns the leader that has written last. */
    public Optional<Leader> leader() {
        return leaders.reversed().stream().findFirst();
    }

    public Optional<UUID> cluster() {
        return leader().map(Leader::cluster);
    }

    /** Returns whether the leader that wrote last belongs to the given cluster. */
    public boolean isOf(UUID cluster) {
        return cluster().equals(Optional.of(cluster));
    }

    /** Returns the node of a cluster that backs the shard up, or null if none is recorded. */
    public @Nullable UUID node(UUID cluster) {
        return owner != null && isOf(cluster) ? owner.storeId : null;
    }

    public Head ledBy(Leader leader, @Nullable UUID node) {
        List<Leader> all = new ArrayList<>(leaders);
        all.removeIf(known -> known.cluster().equals(leader.cluster()));
        all.add(leader);
        return new Head(
                isReleased,
                generation,
                node == null ? null : new Owner(node, new UUID(0, 0)),
                all,
                backups,
                growth);
    }

    public Head ownedBy(Owner store) {
        return new Head(isReleased, generation, store, leaders, backups, growth);
    }

    public Head claimed() {
        return new Head(false, generation, owner, leaders, backups, growth);
    }

    public Head released() {
        return new Head(true, generation, owner, leaders, backups, growth);
    }

    public Head inGeneration(long least) {
        return new Head(isReleased, Math.max(generation, least), owner, leaders, backups, growth);
    }

    public Head without(Collection<Long> numbers) {
        if (numbers.isEmpty()) {
            return this;
        }
        SortedMap<Long, Chunk> others = new TreeMap<>(backups);
        others.keySet().removeAll(numbers);
        return with(others, growth);
    }

    public Head with(SortedMap<Long, Chunk> others, byte[] log) {
        return new Head(isReleased, generation, owner, leaders, others, log);
    }

    /**
     * Encodes the head.
     *
     * @param writer the writer's id, which ensures that no two writers produce the same bytes
     */
    public byte[] toBytes(long number, UUID writer) {
        byte[] bytes =
                new byte
                        [HEADER_BYTES
                                + FIXED_BYTES
                                + (owner == null ? 0 : OWNER_BYTES)
                                + leaders.size() * LEADER_BYTES
                                + backups.size() * (Long.BYTES + Chunk.ENTRY_BYTES)
                                + growth.length];
        ByteBuffer out = body(bytes);
        out.putInt((isReleased ? RELEASED : 0) | (owner == null ? 0 : OWNED)).putLong(generation);
        if (owner != null) {
            putId(out, owner.storeId);
            putId(out, owner.branch);
        }
        out.putInt(leaders.size());
        for (Leader leader : leaders) {
            putId(out, leader.cluster());
            out.putInt(leader.shard())
                    .putLong(leader.term())
                    .putInt(leader.firstSlot())
                    .putInt(leader.lastSlot());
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
    public static Head read(byte[] bytes, long number) {
        MemorySegment header = MemorySegment.ofArray(bytes);
        if (bytes.length >= Envelope.BYTES
                && !Envelope.isOfKind(header, Envelope.KIND_BACKUP_HEAD)) {
            throw new LogKVException.Corruption(
                    name(number), 0, "it is not the head of a backup repository");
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
        int flags = in.getInt();
        boolean isReleased = (flags & RELEASED) != 0;
        long generation = in.getLong();
        Owner owner = (flags & OWNED) == 0 ? null : new Owner(getId(in), getId(in));
        List<Leader> leaders = new ArrayList<>();
        for (int left = in.getInt(); left > 0; left--) {
            leaders.add(new Leader(getId(in), in.getInt(), in.getLong(), in.getInt(), in.getInt()));
        }
        SortedMap<Long, Chunk> backups = new TreeMap<>();
        for (int left = in.getInt(); left > 0; left--) {
            backups.put(in.getLong(), Chunk.read(in, 0));
        }
        byte[] growth = new byte[in.remaining()];
        in.get(growth);
        return new Head(isReleased, generation, owner, leaders, backups, growth);
    }

    private static void putId(ByteBuffer out, UUID id) {
        out.putLong(id.getMostSignificantBits()).putLong(id.getLeastSignificantBits());
    }

    private static UUID getId(ByteBuffer in) {
        return new UUID(in.getLong(), in.getLong());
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
