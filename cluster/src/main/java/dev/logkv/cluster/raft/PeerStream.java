package dev.logkv.cluster.raft;

import dev.logkv.cluster.base.RetryException;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.jspecify.annotations.Nullable;

/**
 * A long-lived gRPC call to a node that carries many small requests, which are answered in order.
 * It avoids the headers and thread switches of one call per request. Thread-safe.
 */
final class PeerStream extends ClientCall.Listener<byte[]> {
    /** The stream is closed if this many requests are unanswered. */
    private static final int UNANSWERED_MAX = 1024;

    private final ClientCall<byte[], byte[]> call;
    private final ArrayDeque<CompletableFuture<byte[]>> unanswered = new ArrayDeque<>();
    private volatile boolean isClosed;

    PeerStream(ClientCall<byte[], byte[]> call) {
        this.call = call;
        call.start(this, new Metadata());
        call.request(Integer.MAX_VALUE);
    }

    boolean isClosed() {
        return isClosed;
    }

    /**
     * Sends a request. The returned future completes on the network's event loop, so its callbacks
     * must not block.
     */
    synchronized CompletableFuture<byte[]> send(byte[] request) {
        if (unanswered.size() >= UNANSWERED_MAX) {
            close();
        }
        if (isClosed) {
            return CompletableFuture.failedFuture(ended());
        }
        var reply = new CompletableFuture<byte[]>();
        unanswered.add(reply);
        call.sendMessage(request);
        return reply;
    }

    synchronized void close() {
        isClosed = true;
        call.cancel("the stream is no longer used", null);
    }

    @Override
    public void onMessage(byte[] message) {
        CompletableFuture<byte[]> reply = next();
        if (reply != null) {
            reply.complete(message);
        }
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
        isClosed = true;
        for (var reply = next(); reply != null; reply = next()) {
            reply.completeExceptionally(ended());
        }
    }

    private synchronized @Nullable CompletableFuture<byte[]> next() {
        return unanswered.poll();
    }

    private static RetryException ended() {
        return new RetryException("the connection has ended");
    }

    /**
     * Returns the server side of a stream. It ignores further requests once {@code answer} has
     * returned false.
     */
    static StreamObserver<byte[]> answering(
            StreamObserver<byte[]> replies, BiPredicate<byte[], StreamObserver<byte[]>> answer) {
        return new StreamObserver<>() {
            private boolean isOpen = true;

            @Override
            public void onNext(byte[] request) {
                isOpen = isOpen && answer.test(request, replies);
            }

            @Override
            public void onError(Throwable failure) {}

            @Override
            public void onCompleted() {
                if (isOpen) {
                    replies.onCompleted();
                }
            }
        };
    }
}
