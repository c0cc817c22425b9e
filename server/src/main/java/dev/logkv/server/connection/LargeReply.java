package dev.logkv.server.connection;

import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.ReplyPieces;
import dev.logkv.server.spi.Shortage;
import java.io.ByteArrayOutputStream;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A reply that is too large to buffer, and is streamed from the snapshots of its {@link
 * DeferredRead}s. A producer thread from a pool writes it in fixed-size parts, and stays a few
 * parts ahead of the client. That thread uses only the reply's content and the thread-safe fields;
 * all else is confined to the event loop.
 */
public final class LargeReply {
    /** A deferred read, and the offset in the buffered bytes at which its output is inserted. */
    public record Part(int position, boolean resp3, DeferredRead read) {}

    /**
     * The bytes that a connection must take per {@link #TIMEOUT_MILLIS}, of this or an earlier
     * reply. A slower client is closed, because its reply keeps a snapshot open. This is half of
     * the stated minimum rate, since sockets accept output in bursts.
     */
    private static final long PROGRESS_BYTES_MIN = 512 << 10;

    private static final long TIMEOUT_MILLIS = 60_000;

    /**
     * How long the reply's snapshot may retain disk space that writes need, before the reply fails.
     * The delay gives compactions time to free other space.
     */
    private static final long BLOCKING_MILLIS_MAX = 2_000;

    private static final long CHECK_MILLIS = 100;

    /** How often a read that waits in the {@link WorkQueue} checks its timeout and its client. */
    private static final long QUEUE_CHECK_MILLIS = 20;

    /**
     * How long a read may keep its core in the {@link WorkQueue} while it waits for its client, or
     * after that has closed its side. A client such as {@code nc} still reads a prompt reply then.
     */
    private static final long PATIENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** The unsent bytes in the transport above which the producer thread waits. */
    private static final long WINDOW_BYTES = 2L * ReplyPieces.PIECE_BYTES;

    /** The number of parts that may be in flight from the producer to the event loop. */
    private static final int PIECES_AHEAD = 2;

    /**
     * The memory of the producer's buffers and the parts in flight. It exceeds the threshold of
     * {@link Client#hasBacklog}, so the client's next requests wait for this reply.
     */
    public static final long BUFFER_BYTES = (PIECES_AHEAD + 3L) * ReplyPieces.PIECE_BYTES;

    private final byte[] bytes;
    private final List<Part> parts;
    private final ByteArrayOutputStream following = new ByteArrayOutputStream(0);

    /** One permit for each part that the producer may pass to the event loop. */
    private final Semaphore room = new Semaphore(PIECES_AHEAD);

    private volatile boolean isCancelled;
    private volatile boolean isAbandoned;
    private volatile boolean hasSnapshots = true;
    private boolean isStarted;

    /** The permits that are withheld from the producer until the transport drains. */
    private int waitingPieces;

    private long checkedBytes;
    private long checkedMillis;

    /**
     * Creates a reply.
     *
     * @param bytes the already encoded bytes around the deferred reads
     * @param parts the deferred reads, sorted by position
     */
    public LargeReply(byte[] bytes, List<Part> parts) {
        this.bytes = bytes;
        this.parts = parts;
    }

    /** Returns the reply's memory, excluding the working memory that its reads allocate later. */
    long bytes() {
        return BUFFER_BYTES
                + bytes.length
                + parts.stream().mapToLong(part -> part.read().bytes()).sum();
    }

    /** Returns the client's later output, which waits for this reply. */
    ByteArrayOutputStream following() {
        return following;
    }

    /** Marks the reply as started, and returns the producer task, which the caller must run. */
    Runnable start(Client client, Clients clients, Executor loop, InstantSource clock) {
        isStarted = true;
        isAbandoned = client.input().hasEnded();
        checkedMillis = clients.millis();
        checkedBytes = client.output().sentBytes();
        // Withhold the permits at first, because earlier replies may still fill the transport.
        waitingPieces = room.drainPermits();
        resume(client.output().unsentBytes());
        var producer = new Producer(client, clients, loop, clock);
        return Shortage.guard(producer::run, producer::fail);
    }

    /**
     * Cancels the reply. Its snapshots are closed now, or by the producer if started. Idempotent.
     */
    void cancel() {
        if (!isCancelled) {
            isCancelled = true;
            room.release();
            if (!isStarted) {
                closeParts();
            }
        }
    }

    /** Records that the client has closed its side of the connection. */
    void abandon() {
        isAbandoned = true;
    }

    /** Lets the producer continue if the transport has little left to send. */
    void resume(long unsentBytes) {
        if (unsentBytes <= WINDOW_BYTES) {
            room.release(waitingPieces);
            waitingPieces = 0;
        }
    }

    /** Returns whether the client has read too little for too long. Call it regularly. */
    boolean isStalled(ClientOutput output, long millis) {
        if (waitingPieces == 0 || output.sentBytes() - checkedBytes >= PROGRESS_BYTES_MIN) {
            checkedBytes = output.sentBytes();
            checkedMillis = millis;
        }
        return millis - checkedMillis > TIMEOUT_MILLIS;
    }

    /** Returns whether the reply's snapshots retain disk space that writes need. Thread-safe. */
    boolean blocksWrites() {
        return hasSnapshots && parts.stream().anyMatch(part -> part.read().blocksWrites());
    }

    void closeParts() {
        hasSnapshots = false;
        parts.forEach(part -> part.read().close());
    }

    /** Writes the reply on its own thread, and passes the parts to the event loop. */
    private final class Producer implements ReplyPieces.Sink {
        private final Client client;
        private final Clients clients;
        private final Executor loop;
        private final InstantSource clock;
        private final byte[] piece = new byte[ReplyPieces.PIECE_BYTES];
        private int pieceBytes;
        private long workingBytes;
        private long spaceCheckedMillis;
        private long blockingMillis;

        /** The current read's time without its waits, minus the current {@link System#nanoTime}. */
        private long workNanos;

        private final long startNanos = System.nanoTime();

        /** The current read's place, once it has turned out to work for long. */
        private WorkQueue.@Nullable Place place;

        /** The time that the producer has waited for the client to take a part. */
        private long stalledNanos;

        private boolean hasSent;

        Producer(Client client, Clients clients, Executor loop, InstantSource clock) {
            this.clock = clock;
            spaceCheckedMillis = clock.millis();
            this.client = client;
            this.clients = clients;
            this.loop = loop;
        }

        void run() {
            produce();
            post(() -> clients.endLargeReply(client, bytes() + workingBytes));
        }

        void fail(Throwable cause) {
            post(() -> close(cause));
        }

        /**
         * Closes the connection. No error is sent, because part of the reply may have been sent
         * already.
         */
        private void close(Throwable cause) {
            clients.evict(client, "its large reply has failed: " + cause.getMessage());
        }

        private void produce() {
            try {
                int from = 0;
                for (Part part : parts) {
                    write(bytes, from, part.position() - from);
                    from = part.position();
                    produce(part);
                }
                write(bytes, from, bytes.length - from);
            } finally {
                closeParts();
            }
            // Send the last part only after closing the snapshots, because sending may block until
            // the client reads.
            send();
        }

        private void produce(Part part) {
            DeferredRead read = part.read();
            workNanos = -System.nanoTime();
            stalledNanos = 0;
            try {
                ReplyPieces.write(reply -> read.writeTo(reply, this::use), part.resp3(), this);
            } finally {
                leaveQueue();
                read.count(workNanos + System.nanoTime());
            }
        }

        @Override
        public boolean awaitTurn() {
            checkActive();
            if (isAbandoned && !hasSent && System.nanoTime() - startNanos > PATIENCE_NANOS) {
                throw new CommandException("ERR the client closed while this search ran");
            }
            if (stalledNanos > PATIENCE_NANOS) {
                return true; // the client sets the pace
            }
            checkSpace();
            place = place == null ? clients.workQueue().join() : place;
            workNanos += System.nanoTime();
            try {
                return place.await(QUEUE_CHECK_MILLIS);
            } catch (InterruptedException _) {
                throw new CancellationException();
            } finally {
                workNanos -= System.nanoTime();
            }
        }

        private void leaveQueue() {
            if (place != null) {
                place.leave();
                place = null;
            }
        }

        @Override
        public void write(byte[] source, int from, int count) {
            checkActive();
            for (int done = 0; done < count; ) {
                if (pieceBytes == piece.length) {
                    send();
                }
                int part = Math.min(count - done, piece.length - pieceBytes);
                System.arraycopy(source, from + done, piece, pieceBytes, part);
                pieceBytes += part;
                done += part;
            }
        }

        private void send() {
            awaitRoom();
            hasSent = true;
            byte[] full = Arrays.copyOf(piece, pieceBytes);
            pieceBytes = 0;
            post(() -> {
                waitingPieces++;
                client.output().writePiece(full);
            });
        }

        /**
         * Counts the growth of a read's working memory. Outside the {@link WorkQueue}, it is
         * charged to the client's unread output, so that the output limit bounds all producer
         * threads together.
         */
        private void use(long size) {
            if (place != null) {
                place.use(size);
            } else if (size > workingBytes) {
                // Take a permit until the event loop has counted this memory, so that the producer
                // cannot allocate far more than has been counted.
                awaitRoom();
                long more = size - workingBytes;
                workingBytes = size;
                post(() -> {
                    clients.holdOutput(client, more);
                    room.release();
                });
            }
        }

        private void awaitRoom() {
            workNanos += System.nanoTime();
            try {
                boolean hasRoom;
                do {
                    checkSpace();
                    stalledNanos -= System.nanoTime();
                    hasRoom = room.tryAcquire(CHECK_MILLIS, TimeUnit.MILLISECONDS);
                    stalledNanos += System.nanoTime();
                    if (place != null && stalledNanos > PATIENCE_NANOS) {
                        place.stall(); // a slow client must not keep a core from the other reads
                    }
                } while (!hasRoom);
            } catch (InterruptedException _) {
                throw new CancellationException();
            } finally {
                workNanos -= System.nanoTime();
            }
            checkActive();
        }

        /**
         * Aborts the reply if its snapshot has blocked writes for too long. The event loop cannot
         * make this check, because its commit may be waiting for the same disk space.
         */
        private void checkSpace() {
            long elapsed = Math.abs(clock.millis() - spaceCheckedMillis);
            if (elapsed >= CHECK_MILLIS) {
                spaceCheckedMillis = clock.millis();
                // Cap the interval, so that one check after a long gap cannot abort the reply.
                elapsed = Math.min(elapsed, BLOCKING_MILLIS_MAX / 2);
                blockingMillis = blocksWrites() ? blockingMillis + elapsed : 0;
                if (blockingMillis > BLOCKING_MILLIS_MAX) {
                    throw new CancellationException(
                            "its snapshot retains disk space that writes need");
                }
            }
        }

        private void checkActive() {
            if (isCancelled) {
                throw new CancellationException();
            }
        }

        private void post(Runnable task) {
            try {
                loop.execute(() -> {
                    try {
                        if (!isCancelled) {
                            task.run();
                        }
                    } catch (RuntimeException | Error e) {
                        close(e);
                    }
                });
            } catch (RejectedExecutionException _) {
                isCancelled = true; // the server has stopped
                room.release();
            }
        }
    }
}
