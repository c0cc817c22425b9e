package dev.logkv.cluster.raft;

import dev.logkv.cluster.base.Decoder;
import dev.logkv.cluster.base.Encoder;
import dev.logkv.cluster.base.Problems;
import dev.logkv.cluster.base.RetryException;
import dev.logkv.server.spi.NodeSettings;
import java.io.ByteArrayInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.grpc.GrpcUtil;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.Drainable;
import org.apache.ratis.thirdparty.io.grpc.KnownLength;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.ClientCalls;
import org.apache.ratis.thirdparty.io.grpc.stub.ServerCalls;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelOption;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.jspecify.annotations.Nullable;

/**
 * Sends and serves the requests between nodes that are not part of the Raft protocol. They form a
 * second gRPC service on the Raft port, and so share its mutual TLS. Thread-safe.
 */
public final class PeerNetwork implements Closeable {
    /** The idle time before a connection gets a keepalive ping, and the timeout of that ping. */
    public static final long PING_SECONDS = 10;

    /**
     * The connect timeout. It is short because, after a network partition, a new attempt succeeds
     * sooner than an old attempt that is in TCP's retransmission backoff.
     */
    private static final int CONNECT_MILLIS = 3_000;

    private static final String SERVICE = "logkv.Cluster";
    private static final int MESSAGE_BYTES_MAX = 16 << 20;

    static {
        // Stop the Netty inside Ratis from loading native libraries from temporary files. This runs
        // before Netty's first use, because a RaftHost is created from a PeerNetwork.
        for (String name : List.of("transport.noNative", "handler.ssl.noOpenSsl")) {
            System.getProperties()
                    .putIfAbsent("org.apache.ratis.thirdparty.io.netty." + name, "true");
        }
    }

    /** A kind of request, with its timeout. The names are sent on the wire: never rename them. */
    public enum Method {
        HELLO(3),
        REPORT(5),
        PUBLISH(5),
        JOIN(15),
        REMOVE(15),
        REBALANCE(15),
        CONFIGURE(15),
        CANCEL_REMOVAL(15),
        MOVE_LEADER(15),
        SURVEY(10),
        SPLIT(8),
        RECOVER(15),
        RAISE_FORMAT(15),
        /**
         * Asks for a replica's Raft term and read index. Sent with {@link #stream}, without a
         * timeout.
         */
        TERM(0),
        OPEN_SNAPSHOT(60),
        READ_SNAPSHOT(15),
        CLOSE_SNAPSHOT(5);

        private final long timeoutSeconds;

        Method(long timeoutSeconds) {
            this.timeoutSeconds = timeoutSeconds;
        }
    }

    /**
     * Serves a request from another node. A handler is allowed to block. To refuse the request, it
     * throws an {@link IllegalStateException}.
     */
    public interface Handler {
        void handle(Decoder request, Encoder reply) throws IOException;
    }

    private final @Nullable GrpcTlsConfig tls;
    private final @Nullable SslContext clientTls;
    private final Map<Method, Handler> handlers = new ConcurrentHashMap<>();
    private final Map<String, ManagedChannel> channels = new ConcurrentHashMap<>();

    private final Map<ManagedChannel, PeerStream> streams = new ConcurrentHashMap<>();

    /** The channels that take no new requests, but may have some in progress. */
    private final Set<ManagedChannel> draining = ConcurrentHashMap.newKeySet();

    public PeerNetwork(NodeSettings.@Nullable Credentials credentials) {
        tls = credentials == null ? null : RaftSettings.tls(credentials);
        clientTls = tls == null ? null : GrpcUtil.buildSslContextForClient(tls);
    }

    @Nullable GrpcTlsConfig tls() {
        return tls;
    }

    public void serve(Method method, Handler handler) {
        handlers.put(method, handler);
    }

    ServerServiceDefinition service() {
        ServerServiceDefinition.Builder service = ServerServiceDefinition.builder(SERVICE);
        for (Method method : Method.values()) {
            service.addMethod(
                    descriptor(method),
                    method == Method.TERM
                            ? ServerCalls.asyncBidiStreamingCall(replies ->
                                    PeerStream.answering(
                                            replies,
                                            (request, reply) -> answer(method, request, reply)))
                            : ServerCalls.asyncUnaryCall((request, reply) -> {
                                if (answer(method, request, reply)) {
                                    reply.onCompleted();
                                }
                            }));
        }
        return service.build();
    }

    /**
     * Sends a request to a Raft address, and never throws. The result fails with an {@link
     * IllegalStateException}, which is a {@link RetryException} unless the node has refused
     * permanently.
     */
    public CompletableFuture<Decoder> send(String address, Method method, Encoder request) {
        var result = new CompletableFuture<byte[]>();
        ManagedChannel channel;
        try {
            channel = channels.computeIfAbsent(address, this::connect);
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(
                    new IllegalStateException(
                            "cannot connect to " + address + ": " + Problems.rootMessage(e)));
        }
        ClientCalls.asyncUnaryCall(
                channel.newCall(
                        descriptor(method),
                        CallOptions.DEFAULT.withDeadlineAfter(
                                method.timeoutSeconds, TimeUnit.SECONDS)),
                request.toBytes(),
                new StreamObserver<>() {
                    @Override
                    public void onNext(byte[] reply) {
                        result.complete(reply);
                    }

                    @Override
                    public void onError(Throwable failure) {
                        if (Status.fromThrowable(failure).getCode() != Status.Code.ABORTED) {
                            drain(address, channel);
                        }
                        result.completeExceptionally(translate(address, failure));
                    }

                    @Override
                    public void onCompleted() {}
                });
        return result.thenApply(reply -> new Decoder(reply, "a reply from " + address));
    }

    /**
     * Sends a {@link Method#TERM} request on the {@link PeerStream} to a Raft address, and never
     * throws. The request has no timeout. Its handler and any callbacks on the returned future must
     * not block, because they run on network threads.
     */
    public CompletableFuture<Decoder> stream(String address, Encoder request) {
        try {
            PeerStream stream =
                    streams.compute(
                            channels.computeIfAbsent(address, this::connect),
                            (channel, old) ->
                                    old != null && !old.isClosed()
                                            ? old
                                            : new PeerStream(
                                                    channel.newCall(
                                                            descriptor(Method.TERM),
                                                            CallOptions.DEFAULT.withExecutor(
                                                                    Runnable::run))));
            return stream.send(request.toBytes()).thenApply(reply -> new Decoder(reply, "a reply"));
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /**
     * Returns the executor for an incoming call: a direct executor for {@link Method#TERM}, whose
     * handler never blocks, and otherwise null, which selects gRPC's default.
     */
    static @Nullable Executor executorOf(ServerCall<?, ?> call, Metadata headers) {
        return Method.TERM.name().equals(call.getMethodDescriptor().getBareMethodName())
                ? Runnable::run
                : null;
    }

    /** Sends a request like {@link #send}, and waits for the reply. */
    public Decoder call(String address, Method method, Encoder request) {
        try {
            return send(address, method, request).join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    /**
     * Closes the connections to all addresses outside the set, once their pending requests finish.
     */
    public void retain(Set<String> addresses) {
        channels.keySet().stream()
                .filter(address -> !addresses.contains(address))
                .forEach(this::disconnect);
    }

    /**
     * Drops the connection to an address, as a failed request does. The next request resolves the
     * address again and reconnects.
     */
    public void disconnect(String address) {
        ManagedChannel channel = channels.get(address);
        if (channel != null) {
            drain(address, channel);
        }
    }

    /** Closes all connections immediately, which fails the requests in progress. */
    @Override
    public void close() {
        retain(Set.of());
        draining.forEach(ManagedChannel::shutdownNow);
    }

    private void drain(String address, ManagedChannel channel) {
        draining.removeIf(ManagedChannel::isTerminated);
        draining.add(channel);
        channels.remove(address, channel);
        channel.shutdown();
        streams.forEach((each, stream) -> {
            if (each.isShutdown() && streams.remove(each, stream)) {
                stream.close();
            }
        });
    }

    private boolean answer(Method method, byte[] request, StreamObserver<byte[]> observer) {
        var reply = new Encoder();
        try {
            Handler handler = handlers.get(method);
            if (handler == null) {
                throw new RetryException("the node is starting");
            }
            handler.handle(new Decoder(request, "a request from another node"), reply);
        } catch (IOException | RuntimeException e) {
            Status status =
                    e instanceof RetryException ? Status.ABORTED : Status.FAILED_PRECONDITION;
            observer.onError(status.withDescription(Problems.rootMessage(e)).asException());
            return false;
        }
        observer.onNext(reply.toBytes());
        return true;
    }

    private static IllegalStateException translate(String address, Throwable failure) {
        Status status = Status.fromThrowable(failure);
        String description = String.valueOf(status.getDescription());
        return switch (status.getCode()) {
            case FAILED_PRECONDITION -> new IllegalStateException(description);
            case ABORTED -> new RetryException(description);
            case DEADLINE_EXCEEDED -> new RetryException(address + " does not answer");
            case UNIMPLEMENTED ->
                    new IllegalStateException(
                            "the node at "
                                    + address
                                    + " runs an earlier release; upgrade it first");
            default -> new RetryException("cannot reach " + address + ": " + explain(failure));
        };
    }

    /** Adds the likely cause to the messages of the JDK and gRPC for mismatched TLS settings. */
    private static String explain(Throwable failure) {
        String message = Problems.rootMessage(failure);
        if (message.contains("certification path")) {
            return "its certificate is not from this node's cluster CA";
        }
        if (message.contains("Received fatal alert")) {
            return "it refuses this node's certificate, which must be from its cluster CA: "
                    + message;
        }
        if (message.contains("not an SSL/TLS record")) {
            return "it does not use cluster TLS, but this node does";
        }
        return message.contains("Network closed")
                ? "it closed the connection; it has stopped, or its cluster TLS settings differ"
                : message;
    }

    private ManagedChannel connect(String address) {
        NettyChannelBuilder builder =
                NettyChannelBuilder.forTarget(
                                "dns:///" + address.replace("[", "%5B").replace("]", "%5D"))
                        .proxyDetector(_ -> null)
                        .disableRetry()
                        .keepAliveTime(PING_SECONDS, TimeUnit.SECONDS)
                        .keepAliveTimeout(PING_SECONDS, TimeUnit.SECONDS)
                        .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS)
                        .maxInboundMessageSize(MESSAGE_BYTES_MAX);
        return (clientTls == null ? builder.usePlaintext() : builder.sslContext(clientTls)).build();
    }

    private static MethodDescriptor<byte[], byte[]> descriptor(Method method) {
        return MethodDescriptor.newBuilder(new Bytes(), new Bytes())
                .setType(
                        method == Method.TERM
                                ? MethodDescriptor.MethodType.BIDI_STREAMING
                                : MethodDescriptor.MethodType.UNARY)
                .setFullMethodName(SERVICE + "/" + method.name())
                .build();
    }

    /**
     * A message that writes its bytes directly to gRPC's output stream. gRPC would otherwise copy
     * them through a new buffer of 8 KiB.
     */
    private static final class Message extends ByteArrayInputStream implements Drainable {
        Message(byte[] bytes) {
            super(bytes);
        }

        @Override
        public int drainTo(OutputStream target) throws IOException {
            return (int) transferTo(target);
        }
    }

    private static final class Bytes implements MethodDescriptor.Marshaller<byte[]> {
        @Override
        public InputStream stream(byte[] message) {
            return new Message(message);
        }

        @Override
        public byte[] parse(InputStream message) {
            try {
                return message.readNBytes(
                        message instanceof KnownLength ? message.available() : Integer.MAX_VALUE);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
