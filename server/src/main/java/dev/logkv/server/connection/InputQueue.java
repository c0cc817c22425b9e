package dev.logkv.server.connection;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;

/**
 * Decides which clients with large unfinished input are read while memory is scarce. Each has a
 * place until its request or transaction has run.
 *
 * <p>The first is always read, up to its own limit, so half-received requests cannot deadlock. The
 * others share the rest of the total: each is read if all of its current argument fits. A client
 * that stops sending loses its place, and is closed only if its memory is needed.
 */
final class InputQueue {
    /** The queue is used once all input takes this part of its limit. */
    private static final int SCARCE_PART = 32;

    /** A waiting client claims none of its first read, or a crowd would be served one by one. */
    private static final long READ_BYTES = 64 << 10;

    /** A client that is read must send {@link Clients#SMALL_BYTES} in this many ticks. */
    private static final int PATIENCE_TICKS = 10;

    private static final class Place {
        private final long requestNumber;
        private long claimedBytes;
        private boolean waits;
        private long checkedBytes;
        private int idleTicks;
        private int firstTicks;

        Place(Client client) {
            requestNumber = client.session().requestNumber();
            checkedBytes = client.input().receivedBytes();
        }
    }

    private final long scarceBytes;
    private final long sharedBytes;
    private final SequencedMap<Client, Place> places = new LinkedHashMap<>();

    /** The clients that have lost their place, and how much they had sent by then. */
    private final Map<Client, Long> stalled = new HashMap<>();

    private long claimedBytes;
    private boolean hasWaiting;

    InputQueue(Limits limits) {
        scarceBytes = limits.totalBytesMax() / SCARCE_PART;
        sharedBytes = limits.totalBytesMax() - limits.inputBytesMax();
    }

    /** Returns whether a client may be read now, given the input of all clients. */
    boolean admits(Client client, long inputBytes) {
        if (inputBytes <= scarceBytes && places.isEmpty()) {
            return true;
        }
        Place place = places.get(client);
        if (place == null) {
            if (!client.hasLargeInput()
                    || client.input().receivedBytes() - stalled.getOrDefault(client, 0L)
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

    /** Releases the place of a client whose request has run, or that has ended. */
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

    /** Forgets what an interrupted task has counted. No client may be left. */
    void reset() {
        claimedBytes = 0;
    }

    boolean contains(Client client) {
        return places.containsKey(client);
    }

    boolean isStalled(Client client) {
        return stalled.containsKey(client);
    }

    boolean isEmpty() {
        return places.isEmpty();
    }

    /** Takes the places of the clients that hardly send, although they could. */
    void tick() {
        for (Map.Entry<Client, Place> entry : List.copyOf(places.entrySet())) {
            Client client = entry.getKey();
            Place place = entry.getValue();
            long received = client.input().receivedBytes();
            if (place.waits
                    || client.awaitsServer()
                    || received - place.checkedBytes >= Clients.SMALL_BYTES) {
                place.checkedBytes = received;
                place.idleTicks = 0;
            } else if (++place.idleTicks >= PATIENCE_TICKS) {
                stalled.put(client, received);
                leave(client);
            }
        }
        // A slow sender of a modest request must not reserve the room for the largest one.
        Map.Entry<Client, Place> first = places.firstEntry();
        if (hasWaiting
                && first != null
                && ++first.getValue().firstTicks >= PATIENCE_TICKS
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

    private void resumeWaiting() {
        hasWaiting = false;
        places.forEach(
                (other, place) -> {
                    if (place.waits) {
                        other.updateReading();
                    }
                });
    }
}
