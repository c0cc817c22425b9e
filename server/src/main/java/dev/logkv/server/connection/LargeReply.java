package dev.logkv.server.connection;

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

/**
 * A reply with {@link DeferredRead}s. A thread of its own produces it, a few pieces ahead of what
 * the client has read. That thread uses only the reply's content and the thread-safe fields; all
 * else is confined to the event loop.
 */
public final class LargeReply {
    /** A read, and its place among the reply's other bytes. */
    public record Part(int position, boolean resp3, DeferredRead read) {}

    /** A reader must take this much per {@link #PATIENCE_MILLIS}, since it holds a snapshot. */
    static final long PROGRESS_BYTES_MIN = 1 << 20;

    static final long PATIENCE_MILLIS = 60_000;

    /** It fails once its snapshot has blocked writes for this long. Compactions get that time. */
    private static final long BLOCKING_MILLIS_MAX = 2_000;

    private static final long CHECK_MILLIS = 100;

    /** The output that the transport may hold before the thread waits. */
    private static final long WINDOW_BYTES = 2L * ReplyPieces.PIECE_BYTES;

    /** The pieces that may be on their way to the event loop. */
    private static final int PIECES_AHEAD = 2;

    /** The thread's buffers and those pieces. It exceeds a backlog, so the next turn waits. */
    static final long BUFFER_BYTES = (PIECES_AHEAD + 3L) * ReplyPieces.PIECE_BYTES;

    private final byte[] bytes;
    private final List<Part> parts;
    private final ByteArrayOutputStream following = new ByteArrayOutputStream(0);
    private final Semaphore room = new Semaphore(PIECES_AHEAD);
    private volatile boolean isCancelled;
    private volatile boolean hasSnapshots = true;
    private boolean isStarted;
    private int waitingPieces;
    private long deliveredBytes;
    private long checkedBytes;
    private long checkedMillis;

    /** Takes the parts in the order of their positions. */
    public LargeReply(byte[] bytes, List<Part> parts) {
        this.bytes = bytes;
        this.parts = parts;
    }

    /** Returns the memory that it takes from the start. */
    long bytes() {
        return BUFFER_BYTES
                + bytes.length
                + parts.stream().mapToLong(part -> part.read().bytes()).sum();
    }

    /** Returns the client's later output, which waits for this reply. */
    ByteArrayOutputStream following() {
        return following;
    }

    /** Returns the work of its thread, which must then run. */
    Runnable start(Client client, Clients clients, Executor loop, InstantSource clock) {
        isStarted = true;
        checkedMillis = clients.millis();
        waitingPieces = room.drainPermits(); // earlier replies may still fill the transport
        resume(client.output().unsentBytes());
        var producer = new Producer(client, clients, loop, clock);
        return Shortage.guard(producer::run, producer::fail);
    }

    /** Releases its data, or has its thread do so. Repeating this is harmless. */
    void cancel() {
        if (!isCancelled) {
            isCancelled = true;
            room.release();
            if (!isStarted) {
                closeParts();
            }
        }
    }

    /** Lets the thread continue if the transport has little left to send. */
    void resume(long unsentBytes) {
        if (unsentBytes <= WINDOW_BYTES) {
            room.release(waitingPieces);
            waitingPieces = 0;
        }
    }

    /** Returns whether the client has read too little for too long. Call it regularly. */
    boolean isStalled(long millis) {
        if (waitingPieces == 0 || deliveredBytes - checkedBytes >= PROGRESS_BYTES_MIN) {
            checkedBytes = deliveredBytes;
            checkedMillis = millis;
        }
        return millis - checkedMillis > PATIENCE_MILLIS;
    }

    /** Any thread may call this. */
    boolean blocksWrites() {
        return hasSnapshots && parts.stream().anyMatch(part -> part.read().blocksWrites());
    }

    void closeParts() {
        hasSnapshots = false;
        parts.forEach(part -> part.read().close());
    }

    /** The state of the thread. */
    private final class Producer {
        private final Client client;
        private final Clients clients;
        private final Executor loop;
        private final InstantSource clock;
        private final byte[] piece = new byte[ReplyPieces.PIECE_BYTES];
        private int pieceBytes;
        private long workingBytes;
        private long spaceCheckedMillis;
        private long blockingMillis;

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
            post(() -> clients.failLargeReply(client, cause));
        }

        private void produce() {
            try {
                int from = 0;
                for (Part part : parts) {
                    write(bytes, from, part.position() - from);
                    from = part.position();
                    ReplyPieces.write(
                            reply -> part.read().writeTo(reply, this::use),
                            part.resp3(),
                            this::write);
                }
                write(bytes, from, bytes.length - from);
            } finally {
                closeParts();
            }
            send(); // the last piece may wait for the client, and needs no snapshot
        }

        private void write(byte[] source, int from, int count) {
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
            byte[] full = Arrays.copyOf(piece, pieceBytes);
            pieceBytes = 0;
            post(
                    () -> {
                        waitingPieces++;
                        deliveredBytes += full.length;
                        clients.writePiece(client, full);
                    });
        }

        /** Working memory counts as unread output, so that all threads together stay bounded. */
        private void use(long size) {
            long more = size - workingBytes;
            if (more > 0) {
                awaitRoom(); // keeps it from running far ahead of the count
                workingBytes = size;
                post(
                        () -> {
                            clients.holdOutput(client, more);
                            room.release();
                        });
            }
        }

        private void awaitRoom() {
            try {
                do {
                    checkSpace();
                } while (!room.tryAcquire(CHECK_MILLIS, TimeUnit.MILLISECONDS));
            } catch (InterruptedException _) {
                throw new CancellationException();
            }
            checkActive();
        }

        /** The event loop cannot do this, because its commit may be waiting for that space. */
        private void checkSpace() {
            long elapsed = Math.abs(clock.millis() - spaceCheckedMillis);
            if (elapsed >= CHECK_MILLIS) {
                spaceCheckedMillis = clock.millis();
                // One sample after a long gap must not decide.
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
                loop.execute(
                        () -> {
                            try {
                                if (!isCancelled) {
                                    task.run();
                                }
                            } catch (RuntimeException | Error e) {
                                clients.failLargeReply(client, e);
                            }
                        });
            } catch (RejectedExecutionException _) {
                isCancelled = true; // the server has stopped
                room.release();
            }
        }
    }
}
