package dev.logkv.server.keyspace;

import dev.logkv.server.storage.Bytes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.SplittableRandom;

/**
 * Chooses the keys that one policy evicts. It only reads, and may wait for the disk. Not
 * thread-safe.
 *
 * <p>A <i>hand</i> circles over the candidates of all databases, as in CLOCK, and reads only their
 * names. Each key gets a <i>rank</i>: its age for LRU, or else a random number. A key is chosen if
 * its rank is in the top quarter of the ranks sampled during the last revolution. Comparing only
 * neighbors would be wrong, because a database or a hash tag may have only hot keys. {@code
 * volatile-ttl} needs no hand: the expiry index already lists the keys in eviction order.
 */
public final class VictimSearch {
    /** The most victims per search, which bounds the result's memory. */
    private static final int VICTIMS_MAX = 1 << 14;

    /** The most keys that one search visits, which bounds how stale its result can be. */
    private static final int VISITS_MAX = 1 << 17;

    /** The most ranks that are sampled per revolution of the hand. */
    private static final int SAMPLE_MAX = 1024;

    /** One revolution evicts about 1/4 of the candidates. */
    private static final int EVICTED_PART = 4;

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Candidate(Database database, byte[] indexKey, byte[] entryKey) {}

    private final EvictionPolicy policy;
    private final Recency recency;
    private final SplittableRandom random;
    private final ArrayDeque<Integer> ranks = new ArrayDeque<>();
    private int handDatabase;
    private byte[] hand = Bytes.EMPTY;
    private long visits;

    // The current search.
    private List<Victim> victims = new ArrayList<>();
    private long missingBytes;

    public VictimSearch(EvictionPolicy policy, Recency recency, long seed) {
        this.policy = policy;
        this.recency = recency;
        random = new SplittableRandom(seed);
    }

    public EvictionPolicy policy() {
        return policy;
    }

    /**
     * Returns whether the policy allows any key to be evicted. It looks for an actual key, because
     * the stored key counts may be wrong.
     */
    public boolean hasCandidates(Keyspace keyspace) {
        boolean found = false;
        for (int i = 0; policy != EvictionPolicy.NOEVICTION && i < keyspace.databaseCount(); i++) {
            found =
                    found
                            || !keyspace.database(i)
                                    .visitKeys(policy.isVolatile(), Bytes.EMPTY, (_, _) -> false);
        }
        return found;
    }

    /**
     * Returns keys to evict that total about {@code bytes} on disk. If a search limit is reached
     * first, the total is smaller, and the next call continues the search.
     */
    public List<Victim> find(Keyspace keyspace, long bytes) {
        victims = new ArrayList<>();
        missingBytes = bytes;
        try {
            if (policy == EvictionPolicy.VOLATILE_TTL) {
                takeSoonest(keyspace);
            } else {
                advanceHand(keyspace);
            }
        } catch (RuntimeException e) {
            // Move the hand to a random position, or it would never get past a corrupt block.
            hand =
                    Arrays.copyOfRange(
                            Bytes.ofLong(random.nextLong(1L << Keyspace.CURSOR_BITS)),
                            1,
                            Long.BYTES);
            if (victims.isEmpty()) {
                throw e;
            }
        }
        return victims;
    }

    private void takeSoonest(Keyspace keyspace) {
        var heads =
                new PriorityQueue<Candidate>(
                        Comparator.comparing(Candidate::indexKey, Arrays::compareUnsigned));
        for (int i = 0; i < keyspace.databaseCount(); i++) {
            addNext(heads, keyspace.database(i), Bytes.EMPTY);
        }
        while (wantsMore() && !heads.isEmpty()) {
            Candidate soonest = heads.remove();
            take(soonest.database(), soonest.entryKey(), (char) 0);
            addNext(heads, soonest.database(), soonest.indexKey());
        }
    }

    private static void addNext(PriorityQueue<Candidate> heads, Database database, byte[] after) {
        database.visitKeys(
                true,
                after,
                (indexKey, entryKey) -> {
                    heads.add(new Candidate(database, indexKey, entryKey));
                    return false;
                });
    }

    /** Collects victims for at most one revolution. The first search only samples ranks. */
    private void advanceHand(Keyspace keyspace) {
        long count = Math.max(1, keyspace.countKeys(policy.isVolatile()));
        long stride = Math.ceilDiv(count, SAMPLE_MAX);
        long end = visits + Math.min(count, VISITS_MAX);
        int rankMin =
                ranks.stream()
                        .sorted(Comparator.reverseOrder())
                        .skip(ranks.size() / EVICTED_PART)
                        .findFirst()
                        .orElse(Integer.MAX_VALUE);
        for (int i = 0; i <= keyspace.databaseCount(); i++) {
            Database database = keyspace.database(handDatabase);
            boolean isAtEnd =
                    database.visitKeys(
                            policy.isVolatile(),
                            hand,
                            (indexKey, entryKey) -> {
                                hand = indexKey;
                                char lastUse = recency.lastUse(entryKey);
                                int rank =
                                        policy.isLru()
                                                ? recency.epochsSince(lastUse)
                                                : random.nextInt(Character.MAX_VALUE);
                                if (visits++ % stride == 0) {
                                    remember(rank, count / stride);
                                }
                                if (rank >= rankMin) {
                                    take(database, entryKey, lastUse);
                                }
                                return visits < end && wantsMore();
                            });
            if (!isAtEnd) {
                return;
            }
            handDatabase = (handDatabase + 1) % keyspace.databaseCount();
            hand = Bytes.EMPTY;
        }
    }

    private void remember(int rank, long sampleSize) {
        ranks.add(rank);
        while (ranks.size() > sampleSize) {
            ranks.remove();
        }
    }

    private void take(Database database, byte[] entryKey, char lastUse) {
        long bytes = database.headerAt(entryKey).diskBytes(missingBytes);
        victims.add(new Victim(database.index(), entryKey, lastUse, bytes));
        missingBytes -= bytes;
    }

    private boolean wantsMore() {
        return missingBytes > 0 && victims.size() < VICTIMS_MAX;
    }
}
