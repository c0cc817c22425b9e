package dev.logkv.server.connection;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;

/**
 * Applies backpressure to clients that send large requests while input memory is scarce.
 *
 * <p>A request frees its memory only after it has arrived completely and has run. If many clients
 * sent large requests at once, the partial requests could fill the memory, and none could finish.
 * The server therefore queues these clients, and stops reading some of their sockets. A client
 * keeps its place in the queue until its request or transaction has run.
 *
 * <p>The client at the front of the queue is always read, up to the per-client input limit, which
 * rules out a deadlock. The other clients share the rest of the total limit: each is read only if
 * its buffered input and the rest of its current argument fit there. For example, with a total of
 * 100 MB and 80 MB per client, the other clients share 20 MB.
 *
 * <p>A client that stops sending is <i>stalled</i>. It loses its place, but is disconnected only if
 * its memory is needed. Timeouts count calls of {@link #tick}, ten per second.
 *
 * <p>Requests that wait for a slow shard keep their places, and can delay the large requests for
 * other shards. The server notices a disconnect only by reading, so it always reads a client that
 * is blocked on keys. A client that waits for reply memory is read only up to 128 KiB of further
 * requests.
 */
final class InputQueue {
    /** Queueing starts once the input of all clients exceeds 1/32 of the total limit. */
    private static final int SCARCE_PART = 32;

    /**
     * The largest socket read. This much of a waiting client's input does not count toward the
     * memory reserved for that client. Otherwise the first reads of many waiting clients would use
     * up the shared memory, and only the first client in the queue would ever be read.
     */
    private static final long READ_BYTES = 64 << 10;

    /**
     * The ticks within which a client that is being read must send {@link Clients#SMALL_BYTES}.
     * Also the ticks after which the first client in the queue may have to yield to waiting
     * clients.
     */
    private static final int TIMEOUT_TICKS = 10;

    /** A client's entry in the queue. */
    private static final class Place {
        /** The client's request number when it joined the queue. */
        private final long requestNumber;

        /** The memory that is reserved for this client's input. */
        private long claimedBytes;

        /** True while the client's socket is not read, for lack of shared memory. */
        private boolean waits;

        /** The total bytes received from the client when its timeout last restarted. */
        private long checkedBytes;

        /** The ticks since the client's timeout last restarted. */
        private int idleTicks;

        /** The ticks that the client has spent at the front while other clients waited. */
        private int firstTicks;

        Place(Client client) {
            requestNumber = client.session().requestNumber();
            checkedBytes = client.input().turn().received();
        }
    }

    private final long scarceBytes;

    /** The memory that the clients behind the first one share. */
    private final long sharedBytes;

    private final SequencedMap<Client, Place> places = new LinkedHashMap<>();

    /** Maps each stalled client to the total bytes that it had sent when it lost its place. */
    private final Map<Client, Long> stalled = new HashMap<>();

    /** The total memory that is reserved for the queued clients, including the first. */
    private long claimedBytes;

    private boolean hasWaiting;

    InputQueue(Limits limits) {
        scarceBytes = limits.totalBytesMax() / SCARCE_PART;
        sharedBytes = limits.totalBytesMax() - limits.inputBytesMax();
    }

    /**
     * Returns whether the server may read from a client's socket now. While memory is scarce, this
     * also queues a client with large input, and updates the memory that is reserved for it.
     *
     * @param inputBytes the memory that the input of all clients takes
     */
    boolean admits(Client client, long inputBytes) {
        if (inputBytes <= scarceBytes && places.isEmpty()) {
            return true;
        }
        Place place = places.get(client);
        if (place == null) {
            if (!client.hasLargeInput()
                    || client.input().turn().received() - stalled.getOrDefault(client, 0L)
                            < Clients.SMALL_BYTES) {
                return true;
            }
            place = new Place(client);
            places.put(client, place);
            stalled.remove(client);
        }
        long held = client.unfinishedBytes();
        long wanted = held + client.input().announcedBytes();
        Place first = places.firstEntry().getValue();
        long others = claimedBytes - first.claimedBytes - place.claimedBytes;
        place.waits =
                !place.equals(first)
                        && wanted > place.claimedBytes
                        && others + wanted > sharedBytes;
        hasWaiting |= place.waits;
        claimedBytes -= place.claimedBytes;
        place.claimedBytes = place.waits ? Math.max(0, held - READ_BYTES) : wanted;
        claimedBytes += place.claimedBytes;
        return !place.waits;
    }

    /** Removes a client from the queue if its request has run, or its input is no longer large. */
    void update(Client client) {
        if (places.isEmpty() && stalled.isEmpty()) {
            return;
        }
        Place place = places.get(client);
        if (!client.hasLargeInput()) {
            stalled.remove(client);
            leave(client);
        } else if (place != null && client.hasFinished(place.requestNumber)) {
            leave(client);
        }
    }

    /**
     * Resets the total of reserved memory, which an {@code OutOfMemoryError} may have left wrong.
     * All clients must have been closed.
     */
    void reset() {
        claimedBytes = 0;
    }

    boolean contains(Client client) {
        return places.containsKey(client);
    }

    /** Returns whether a client's socket is not read, for lack of memory. */
    boolean holdsBack(Client client) {
        return hasWaiting && places.containsKey(client) && places.get(client).waits;
    }

    boolean isStalled(Client client) {
        return stalled.containsKey(client);
    }

    boolean isEmpty() {
        return places.isEmpty();
    }

    /**
     * Advances the timeouts. Removes the clients that have sent too little although the server was
     * ready to read, and marks them as stalled.
     */
    void tick() {
        for (Map.Entry<Client, Place> entry : List.copyOf(places.entrySet())) {
            Client client = entry.getKey();
            Place place = entry.getValue();
            long received = client.input().turn().received();
            if (place.waits
                    || client.awaitsServer()
                    || received - place.checkedBytes >= Clients.SMALL_BYTES) {
                place.checkedBytes = received;
                place.idleTicks = 0;
            } else if (++place.idleTicks >= TIMEOUT_TICKS) {
                stalled.put(client, received);
                leave(client);
            }
        }
        // Move a slow client from the front of the queue to the back, so that it does not keep the
        // front's higher memory limit while other clients wait. Do so only if all reserved memory
        // totals at most 1.5 times the shared memory.
        Map.Entry<Client, Place> first = places.firstEntry();
        if (hasWaiting
                && first != null
                && ++first.getValue().firstTicks >= TIMEOUT_TICKS
                && claimedBytes <= sharedBytes + sharedBytes / 2) {
            first.getValue().firstTicks = 0;
            places.putLast(first.getKey(), first.getValue());
            resumeWaiting();
        }
    }

    private void leave(Client client) {
        Place left = places.remove(client);
        claimedBytes -= left == null ? 0 : left.claimedBytes;
        if (left != null && hasWaiting) {
            resumeWaiting();
        }
    }

    /** Checks again for each waiting client whether its socket may be read. */
    private void resumeWaiting() {
        hasWaiting = false;
        places.forEach((other, place) -> {
            if (place.waits) {
                other.updateReading();
            }
        });
    }
}
