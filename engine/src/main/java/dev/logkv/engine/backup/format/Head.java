package dev.logkv.engine.backup.format;

import static java.util.Collections.emptySortedMap;

import dev.logkv.LogKVException;
import dev.logkv.engine.backup.format.Roster.Member;
import dev.logkv.engine.backup.format.Roster.Standing;
import dev.logkv.engine.base.encoding.Envelope;
import dev.logkv.engine.base.encoding.Layouts;
import dev.logkv.engine.base.encoding.NumberedName;
import dev.logkv.engine.serving.Leader;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.regex.Pattern;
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
            new Head(Use.RELEASED, 0, Roster.EMPTY, List.of(), emptySortedMap(), 0, new byte[0]);

    // On disk: never change.
    public static final String PREFIX = "head-";
    private static final int HEADER_BYTES = 48;
    private static final int BODY_CHECKSUM = 40;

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
        private Body write(Body out) {
            return out.put(storeId).put(branch);
        }

        private static Owner read(ByteBuffer in) {
            return new Owner(Body.id(in), Body.id(in));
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

    /** Returns the last leader of a cluster, if the cluster has written. */
    public Optional<Leader> leaderOf(UUID cluster) {
        return leaders.stream().filter(last -> last.cluster().equals(cluster)).findAny();
    }

    /** Returns whether the leader that wrote last belongs to the given cluster. */
    public boolean isOf(UUID cluster) {
        return leader().filter(last -> last.cluster().equals(cluster)).isPresent();
    }

    /** Returns the node of a cluster that backs the shard up, or null if none is recorded. */
    public @Nullable UUID node(UUID cluster) {
        return roster.member(cluster).map(member -> member.id().branch()).orElse(null);
    }

    /** Returns the member that stands for the store from which a cluster was made, in shard 0. */
    public Optional<Member> founder() {

        return roster.members().stream()
                .filter(member -> leaderOf(member.id().storeId()).isEmpty())
                .findAny();
    }

    /** Returns whether the store from which a cluster was made has adopted the repository again. */
    public boolean hasOnlyFounder() {
        return leader().isPresent() && roster.members().size() == 1 && founder().isPresent();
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
        var out = new Body(HEADER_BYTES);
        out.putInt(USES.indexOf(use)).putLong(generation).putLong(growing);
        out.putInt(roster.stamp()).putInt(roster.members().size());
        for (Member member : roster.members()) {
            member.id().write(out.putLong(member.series()));
            out.putLong(member.place()).putInt(STANDINGS.indexOf(member.standing()));
            out.putLong(member.sequence()).putLong(member.keptMillis());
        }
        out.putAll(roster.refused(), loser -> loser.write(out));
        out.putInt(leaders.size());
        for (Leader leader : leaders) {
            out.put(leader.cluster()).putInt(leader.shard()).putLong(leader.term());
            out.putInt(leader.firstSlot()).putInt(leader.lastSlot());
        }
        out.putInt(backups.size());
        backups.forEach((backup, chunk) -> chunk.write(out.putLong(backup)));
        byte[] bytes = out.put(growth).toBytes();
        MemorySegment header = MemorySegment.ofArray(bytes);
        Envelope.write(header, Envelope.KIND_BACKUP_HEAD, VERSION, HEADER_BYTES, writer, number);
        header.set(Layouts.U32, BODY_CHECKSUM, Body.checksum(bytes, HEADER_BYTES));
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
        int checksum = header.get(Layouts.U32, BODY_CHECKSUM);
        Supplier<Head> reader =
                () -> read(Body.reader(bytes, HEADER_BYTES), Envelope.version(header) == 1);
        return Body.decode(name(number), bytes, HEADER_BYTES, checksum, reader);
    }

    private static Head read(ByteBuffer in, boolean isVersion1) {
        int flags = in.getInt();
        Use use = USES.get(isVersion1 ? flags & 1 : flags);
        long generation = in.getLong();
        long growing = isVersion1 ? 0 : in.getLong();
        int stamp = isVersion1 ? 0 : in.getInt();
        List<Member> members = Body.list(isVersion1 ? 0 : in.getInt(), () -> member(in));
        List<Owner> refused = Body.list(isVersion1 ? 0 : in.getInt(), () -> Owner.read(in));
        Owner owner = isVersion1 && (flags & OWNED) != 0 ? Owner.read(in) : null;
        List<Leader> leaders = Body.list(in.getInt(), () -> leader(in));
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
        var roster = new Roster(members, refused, stamp);
        return new Head(use, generation, roster, leaders, backups, growing, growth);
    }

    private static Member member(ByteBuffer in) {
        return new Member(
                in.getLong(),
                Owner.read(in),
                in.getLong(),
                STANDINGS.get(in.getInt()),
                in.getLong(),
                in.getLong());
    }

    private static Leader leader(ByteBuffer in) {
        return new Leader(Body.id(in), in.getInt(), in.getLong(), in.getInt(), in.getInt());
    }
}
