package dev.logkv.server.resp;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Runs a handler, and passes its reply on in parts, so that a reply of any size takes bounded
 * memory. Not thread-safe.
 *
 * <p>Some handlers insert a count before elements that they have already written. Output cannot be
 * sent while such a count is missing, so the rest of that run discards its output and only collects
 * the counts. A second run then sends the remaining output with the counts in place. The handler
 * must write the same bytes each time.
 */
public final class ReplyPieces {
    /** Receives the reply. */
    public interface Sink {
        /**
         * Receives the next bytes of the reply. {@code count} is 0 for a part that is discarded.
         */
        void write(byte[] bytes, int from, int count);

        /** Implements {@link ReplyBuffer#noteLongWork}, and may throw to cancel the handler. */
        default boolean awaitTurn() {
            return true;
        }
    }

    public static final int PIECE_BYTES = 64 << 10;

    private final Sink sink;

    /** The collected count headers, keyed by the output offset at which each must be inserted. */
    private final TreeMap<Long, byte[]> insertions = new TreeMap<>();

    private long sentBytes;
    private long writtenBytes;
    private boolean isCounting;
    private boolean isRepeating;

    private ReplyPieces(Sink sink) {
        this.sink = sink;
    }

    /**
     * Writes a handler's reply. An error of the handler becomes the reply, if nothing has been
     * sent.
     *
     * @throws CommandException if the handler fails after a part of the reply was sent
     */
    public static void write(Consumer<ReplyBuffer> handler, boolean resp3, Sink sink) {
        var pieces = new ReplyPieces(sink);
        try {
            pieces.runAll(handler, resp3);
        } catch (CommandException e) {
            if (pieces.sentBytes > 0) {
                throw e;
            }
            new ReplyPieces(sink).run(reply -> reply.error(e.reply()), resp3);
        }
    }

    /**
     * Sends a part of the handler's output, unless counts are being collected or the first run has
     * sent it.
     *
     * @param offset the part's position in the output
     * @param awaitsCount whether a count must still be inserted in or before this part
     */
    void take(long offset, byte[] bytes, int count, boolean awaitsCount) {
        writtenBytes = offset + count;
        isCounting |= awaitsCount && !isRepeating;
        if (isCounting || offset < sentBytes) {
            sink.write(bytes, 0, 0);
            return;
        }
        sentBytes = writtenBytes;
        int from = 0;
        while (!insertions.isEmpty() && insertions.firstKey() < writtenBytes) {
            Map.Entry<Long, byte[]> next = insertions.pollFirstEntry();
            int to = (int) (next.getKey() - offset);
            sink.write(bytes, from, to - from);
            sink.write(next.getValue(), 0, next.getValue().length);
            from = to;
        }
        sink.write(bytes, from, count - from);
    }

    /**
     * Records a count header for the second run to insert at an offset. At equal offsets, a later
     * header goes first, because it belongs to an enclosing aggregate.
     */
    void insert(long offset, byte[] bytes) {
        if (!isRepeating) {
            insertions.merge(offset, bytes, ReplyPieces::prepend);
        }
    }

    boolean awaitTurn() {
        return sink.awaitTurn();
    }

    private void runAll(Consumer<ReplyBuffer> handler, boolean resp3) {
        run(handler, resp3);
        if (isCounting) {
            long counted = writtenBytes;
            isCounting = false;
            isRepeating = true;
            run(handler, resp3);
            if (writtenBytes != counted) {
                throw new IllegalStateException("a reply has changed between two runs");
            }
        }
    }

    private void run(Consumer<ReplyBuffer> handler, boolean resp3) {
        ReplyBuffer reply = ReplyBuffer.inPieces(this, resp3);
        handler.accept(reply);
        reply.checkComplete(0);
        reply.passOn();
    }

    private static byte[] prepend(byte[] inner, byte[] outer) {
        return ByteBuffer.allocate(outer.length + inner.length).put(outer).put(inner).array();
    }
}
