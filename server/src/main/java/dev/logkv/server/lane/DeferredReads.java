package dev.logkv.server.lane;

import dev.logkv.server.command.Call;
import dev.logkv.server.command.Command;
import dev.logkv.server.command.Flag;
import dev.logkv.server.command.Scope;
import dev.logkv.server.connection.DeferredRead;
import dev.logkv.server.connection.Gather;
import dev.logkv.server.connection.LargeReply;
import dev.logkv.server.keyspace.Key;
import dev.logkv.server.keyspace.Keyspace;
import dev.logkv.server.node.Failures;
import dev.logkv.server.resp.ReplyBuffer;
import dev.logkv.server.resp.RequestParser;
import dev.logkv.server.storage.Overlay;
import java.util.concurrent.CancellationException;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Defers reads with large replies until their round (a batch of commands) has committed, so that
 * they neither delay other clients nor buffer the whole reply.
 *
 * <p>A read first runs normally, and is aborted when its reply exceeds a limit. A {@link
 * LargeReply} later runs it again. To give the same result, the read keeps a snapshot, a copy of
 * the pending writes, the time and its random seed.
 */
final class DeferredReads {
    /**
     * The upper bound of the reply size at which a read is deferred. The work up to that size is
     * done twice, and delays other clients.
     */
    private static final long BUFFERED_BYTES_MAX = 4 << 20;

    /**
     * The lower bound of the reply size at which a read is normally deferred. A deferred reply
     * needs about this much memory anyway.
     */
    private static final long BUFFERED_BYTES_MIN = 256 << 10;

    /** The reply size at which a read is deferred once its transaction's reply is already large. */
    private static final long SMALL_BYTES_MAX = 256;

    // The estimated heap sizes of a Read and a View, without arguments and pending writes.
    private static final long READ_BYTES = 200;
    private static final long VIEW_BYTES = 4 << 10;

    /**
     * A frozen keyspace, which a request's deferred reads share until the request writes again.
     *
     * @param writes the overlay's write count when the keyspace was frozen
     */
    record View(Keyspace keyspace, long writes) {}

    private final Keyspace keyspace;
    private final Failures failures;
    private final long bufferedBytesMax;

    DeferredReads(Keyspace keyspace, ReplyBuffer replies, Failures failures) {
        this.keyspace = keyspace;
        this.failures = failures;
        Overlay overlay = keyspace.overlay();
        long limit = overlay.budget().commandBytesMax();
        bufferedBytesMax =
                Math.clamp(limit / 4, Math.min(limit, BUFFERED_BYTES_MIN), BUFFERED_BYTES_MAX);
        // Prefer buffering if the command uses much working memory, for example to sort. A deferred
        // read would retain that memory, which is larger than the reply.
        replies.preferBufferingIf(() -> overlay.budget().reservedBytes() > bufferedBytesMax / 4);
    }

    /** Runs a handler, or defers it if its reply turns out to be large. */
    void run(Execution execution, Call call, long seed) {
        Command command = call.command();
        Gather gather = execution.request().gather();
        if (!command.isDeferrable()
                || execution.isInScript()
                || (gather != null && !command.has(Flag.JOINS_REPLIES))
                || execution.client().transport().isInProcess()) {
            runChecked(call, gather == null && command.scope() == Scope.KEY);
            return;
        }
        ReplyBuffer reply = call.reply();
        int from = reply.position();
        // Once a transaction's reply is large, defer even small reads, unless a write since the
        // last deferred read would require another frozen view.
        View view = execution.view();
        boolean isCrowded =
                reply.replyBytes() > bufferedBytesMax
                        && (view == null || view.writes() == keyspace.overlay().writes());
        int shards = gather == null ? 1 : gather.clusterShards();
        reply.deferAbove(isCrowded ? SMALL_BYTES_MAX : bufferedBytesMax / shards);
        try {
            runChecked(call, gather == null);
        } catch (ReplyBuffer.Deferral _) {
            reply.checkMayStream(LargeReply.BUFFER_BYTES);
            reply.truncate(from);
            defer(execution, call, seed);
        } finally {
            reply.stopDeferring();
        }
    }

    private static void runChecked(Call call, boolean hasOneReply) {
        long before = call.reply().balance();
        call.command().run(call);
        if (hasOneReply && !call.command().has(Flag.RUNS_TRANSACTION)) {
            call.reply().checkComplete(before);
        }
    }

    private void defer(Execution execution, Call call, long seed) {
        Overlay overlay = keyspace.overlay();
        // Record now that the round has seen expired data, in case the deferred read does. That
        // read runs after the commit, which is too late to record it.
        var _ = overlay.noteExpiry(true);
        View view = execution.view();
        boolean isNew = view == null || view.writes() != overlay.writes();
        long bytes =
                READ_BYTES
                        + RequestParser.heapBytes(call.request())
                        + (isNew ? VIEW_BYTES + overlay.bytes() : 0);
        overlay.budget().retain(bytes);
        if (view == null || isNew) {
            view =
                    new View(
                            keyspace.fork(keyspace.ranks().frozen()).apply(overlay.freeze()),
                            overlay.writes());
            view.keyspace().setKeepsExpired(true);
        }
        var read =
                new Read(
                        execution.stepOf(call, seed, false),
                        call.readyKey(),
                        view.keyspace(),
                        isNew,
                        bytes,
                        execution.tally().defer(call),
                        failures);
        execution.defer(
                view, new LargeReply.Part(call.reply().replyBytes(), call.reply().isResp3(), read));
    }

    private record Read(
            Step step,
            @Nullable Key readyKey,
            Keyspace keyspace,
            boolean ownsView,
            long bytes,
            LongConsumer counter,
            Failures failures)
            implements DeferredRead {
        @Override
        public void writeTo(ReplyBuffer reply, LongConsumer memory) {
            Overlay overlay = keyspace.overlay();
            overlay.budget().meterMemory(memory);
            overlay.begin();
            try {
                step.run(keyspace, reply, readyKey);
            } catch (CancellationException e) {
                throw e;
            } catch (RuntimeException | Error e) {
                throw failures.ofCommand(e);
            } finally {
                overlay.rollBack();
            }
        }

        @Override
        public void count(long nanos) {
            counter.accept(nanos);
        }

        @Override
        public boolean blocksWrites() {
            return ownsView && keyspace.overlay().isOutdatedIn(Evictor::lacksRoom);
        }

        @Override
        public void close() {
            if (ownsView) {
                var _ = keyspace.overlay().drain();
            }
        }
    }
}
