package dev.logkv.server.connection;

import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Decides which of the deferred reads that work for long, such as searches, may run. They run in
 * the order of their arrival, and only as many as cores and memory allow. The first one waits only
 * for the memory of reads whose clients are slow, which end or time out. Thread-safe.
 */
final class WorkQueue {
    private final int runningMax;
    private final long sharedBytesMax;
    private final Set<Place> places = new LinkedHashSet<>();

    /** The reads that have given up their core to wait for their clients. */
    private final Set<Place> stalled = new HashSet<>();

    /**
     * Creates an empty queue.
     *
     * @param sharedBytesMax the working memory for all reads but the first
     */
    WorkQueue(int runningMax, long sharedBytesMax) {
        this.runningMax = runningMax;
        this.sharedBytesMax = sharedBytesMax;
    }

    /** Adds a read at the end. It must {@linkplain Place#leave leave} in every case. */
    synchronized Place join() {
        var place = new Place();
        places.add(place);
        return place;
    }

    private synchronized boolean mayRun(Place place) {
        long sharedBytes = stalled.stream().mapToLong(other -> other.bytes).sum();
        int position = 0;
        boolean isInFront = false;
        for (Iterator<Place> front = places.iterator();
                front.hasNext() && position < runningMax;
                position++) {
            Place other = front.next();
            if (other.equals(place) && position == 0) {
                return sharedBytes <= sharedBytesMax;
            }
            isInFront |= other.equals(place);
            sharedBytes += position == 0 ? 0 : other.bytes;
        }
        return isInFront && sharedBytes <= sharedBytesMax;
    }

    /** The position of one read. */
    final class Place {
        private volatile long bytes;

        /** Records the read's working memory. */
        void use(long size) {
            bytes = size;
        }

        /** Waits for at most a time until the read may run, and returns whether it may. */
        @SuppressWarnings("WaitNotInLoop") // the caller repeats the call
        boolean await(long millis) throws InterruptedException {
            synchronized (WorkQueue.this) {
                if (!mayRun(this)) {
                    WorkQueue.this.wait(millis);
                }
                return mayRun(this);
            }
        }

        /** Gives up the read's core for good. Its memory counts until it leaves. */
        void stall() {
            synchronized (WorkQueue.this) {
                if (places.remove(this)) {
                    stalled.add(this);
                    WorkQueue.this.notifyAll();
                }
            }
        }

        void leave() {
            synchronized (WorkQueue.this) {
                stalled.remove(this);
                places.remove(this);
                WorkQueue.this.notifyAll();
            }
        }
    }
}
