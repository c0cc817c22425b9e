package dev.logkv.engine.backup.format;

import dev.logkv.LogKVException;
import dev.logkv.engine.backup.format.Roster.Member;
import dev.logkv.engine.backup.format.Roster.Standing;
import dev.logkv.engine.base.encoding.Envelope;
import dev.logkv.engine.base.encoding.Layouts;
import dev.logkv.engine.base.encoding.NumberedName;
import dev.logkv.engine.serving.Leader;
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
 * @param generation see {@link dev.logkv.engine.backup.repository.BackupCatalog#generation}
 * @param leaders the last leader of each cluster that has written, oldest first
 * @param backups the chunk with the metadata of each backup, by number
 * @param growing the number of the backup whose log grows
 * @param growth its {@linkplain BackupFormat#growthBytes current log}; empty if its chunk is up to
 *     date
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record Head(
        Use use,
        long generation,
        Roster roster,
        List<Leader> leaders,
        SortedMap<Long, Chunk> backups,
        long growing,
        byte[] growth) {
    public static final Head EMPTY =
            new Head(
                    Use.RELEASED,
                    0,
                    Roster.EMPTY,
                    List.of(),
                    Collections.emptySortedMap(),
                    0,
                    new byte[0]);

    // On disk: never change.
    public static final String PREFIX = "head-";
    private static final int HEADER_BYTES = 48;
    private static final int BODY_CHECKSUM = 40;
    private static final int FIXED_BYTES = 40;
    private static final int OWNER_BYTES = 32;
    private static final int LEADER_BYTES = 36;
    private static final int MEMBER_BYTES = 68;
    private static final short VERSION = 2;
    private static final List<Use> USES = List.of(Use.RUNNING, Use.RELEASED, Use.BRIEF);
    private static final List<Standing> STANDINGS =
            List.of(Standing.CURRENT, Standing.BEHIND, Standing.DIVERGED);

    /** The flag of version 1 that an owner follows. */
    private static final int OWNED = 2;

    private static final Pattern NAME = Pattern.compile(PREFIX + "[0-9]{12}");

    /** The state of the head's writer. */
    public enum Use {
        RUNNING,
        RELEASED,
        /** It finishes by itself, so a continuous backup that it has fenced off waits for that. */
        BRIEF
    }

    /** Identifies a store among its restored and repaired copies. */
    public record Owner(UUID storeId, UUID branch) {
        private void write(ByteBuffer out) {
            putId(out, storeId);
            putId(out, branch);
        }
    }

    /**
     * Decides whether a writer may take over a repository, given the head that it would replace.
     */
    public interface Claim {
        /** Returns the head with its new writer, or throws to refuse the takeover. */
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

    /** Returns whether the leader that wrote last belongs to the given cluster. */
    public boolean isOf(UUID cluster) {
        return leader().filter(last -> last.cluster().equals(cluster)).isPresent();
    }

    /** Returns the node of a cluster that backs the shard up, or null if none is recorded. */
    public @Nullable UUID node(UUID cluster) {
        return roster.member(cluster).map(member -> member.id().branch()).orElse(null);
    }

    /** Returns the member that stands for the store from which a shard's cluster was made. */
    public Optional<Member> founder() {
        return roster.members().stream()
                .filter(member ->
                        leaders.stream()
                                .noneMatch(any -> any.cluster().equals(member.id().storeId())))
                .findAny();
    }

    public boolean isReleased() {
        return use == Use.RELEASED;
    }

    public Head ledBy(Leader leader) {
        List<Leader> all = new ArrayList<>(leaders);
        all.removeIf(known -> known.cluster().equals(leader.cluster()));
        all.add(leader);
        return new Head(use, generation, roster, all, backups, growing, growth);
    }

    public Head with(Use other) {
        return new Head(other, generation, roster, leaders, backups, growing, growth);
    }

    public Head with(Roster other) {
        return new Head(use, generation, other, leaders, backups, growing, growth);
    }

    public Head with(SortedMap<Long, Chunk> others, long grown, byte[] log) {
        return new Head(use, generation, roster, leaders, others, grown, log);
    }

    public Head inGeneration(long least) {
        return new Head(
                use, Math.max(generation, least), roster, leaders, backups, growing, growth);
    }

    public Head without(Collection<Long> numbers) {
        if (numbers.isEmpty()) {
            return this;
        }
        SortedMap<Long, Chunk> others = new TreeMap<>(backups);
        others.keySet().removeAll(numbers);
        return numbers.contains(growing)
                ? with(others, 0, new byte[0])
                : with(others, growing, growth);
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
                                + roster.members().size() * MEMBER_BYTES
                                + roster.refused().size() * OWNER_BYTES
                                + leaders.size() * LEADER_BYTES
                                + backups.size() * (Long.BYTES + Chunk.ENTRY_BYTES)
                                + growth.length];
        ByteBuffer out = body(bytes);
        out.putInt(USES.indexOf(use)).putLong(generation).putLong(growing);
        out.putInt(roster.stamp()).putInt(roster.members().size());
        for (Member member : roster.members()) {
            member.id().write(out.putLong(member.series()));
            out.putLong(member.place()).putInt(STANDINGS.indexOf(member.standing()));
            out.putLong(member.sequence()).putLong(member.keptMillis());
        }
        out.putInt(roster.refused().size());
        roster.refused().forEach(loser -> loser.write(out));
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
            return read(body(bytes), Envelope.version(header) == 1);
        } catch (BufferUnderflowException
                | IndexOutOfBoundsException
                | IllegalArgumentException e) {
            throw new LogKVException.Corruption(
                    name(number), HEADER_BYTES, "the body is malformed: " + e.getMessage());
        }
    }

    private static Head read(ByteBuffer in, boolean isVersion1) {
        int flags = in.getInt();
        Use use = USES.get(isVersion1 ? flags & 1 : flags);
        long generation = in.getLong();
        long growing = isVersion1 ? 0 : in.getLong();
        int stamp = isVersion1 ? 0 : in.getInt();
        List<Member> members = new ArrayList<>();
        for (int left = isVersion1 ? 0 : in.getInt(); left > 0; left--) {
            members.add(
                    new Member(
                            in.getLong(),
                            new Owner(getId(in), getId(in)),
                            in.getLong(),
                            STANDINGS.get(in.getInt()),
                            in.getLong(),
                            in.getLong()));
        }
        List<Owner> refused = new ArrayList<>();
        for (int left = isVersion1 ? 0 : in.getInt(); left > 0; left--) {
            refused.add(new Owner(getId(in), getId(in)));
        }
        Owner owner = isVersion1 && (flags & OWNED) != 0 ? new Owner(getId(in), getId(in)) : null;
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
        if (owner != null && !leaders.isEmpty()) {
            var node = new Owner(leaders.getLast().cluster(), owner.storeId);
            members.add(new Member(0, node, 0, Standing.CURRENT, -1, Roster.NO_PERIOD));
        }
        growing = isVersion1 && !backups.isEmpty() ? backups.lastKey() : growing;
        return new Head(
                use,
                generation,
                new Roster(members, refused, stamp),
                leaders,
                backups,
                growing,
                growth);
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
