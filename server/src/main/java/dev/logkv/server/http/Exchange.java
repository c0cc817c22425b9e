package dev.logkv.server.http;

import dev.logkv.server.net.Listener;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** An HTTP connection: answers one request and closes. A request's body is ignored. */
final class Exchange extends SimpleChannelInboundHandler<HttpObject> {

    /** The lifetime of a connection, including the TLS handshake and reading the answer. */
    private static final long LIFETIME_SECONDS = 10;

    /** Confines a page to its own origin, and forbids inline code and HTML built from strings. */
    private static final String POLICY =
            "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self';"
                    + " connect-src 'self'; base-uri 'none'; form-action 'none';"
                    + " frame-ancestors 'none'; require-trusted-types-for 'script'";

    private final Function<HttpRequest, Page> pages;
    private boolean answered;

    Exchange(Function<HttpRequest, Page> pages) {
        this.pages = pages;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        Runnable abort = () -> Listener.abort(context.channel());
        Future<?> timer = context.executor().schedule(abort, LIFETIME_SECONDS, TimeUnit.SECONDS);
        context.channel().closeFuture().addListener(_ -> timer.cancel(false));
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, HttpObject message) {
        if (message instanceof HttpRequest request && !answered) {
            answered = true;
            context.channel().config().setAutoRead(false);
            context.writeAndFlush(response(pages.apply(request)))
                    .addListener(ChannelFutureListener.CLOSE);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        Listener.abort(context.channel());
    }

    private static FullHttpResponse response(Page page) {
        byte[] body = page.body().getBytes(StandardCharsets.UTF_8);
        var response =
                new DefaultFullHttpResponse(
                        HttpVersion.HTTP_1_1, page.status(), Unpooled.wrappedBuffer(body));
        HttpHeaders headers = response.headers();
        headers.set(HttpHeaderNames.CONTENT_TYPE, page.contentType())
                .setInt(HttpHeaderNames.CONTENT_LENGTH, body.length)
                .set(HttpHeaderNames.CONNECTION, "close")
                .set(HttpHeaderNames.CACHE_CONTROL, "no-store")
                .set("x-content-type-options", "nosniff")
                .set(HttpHeaderNames.CONTENT_SECURITY_POLICY, POLICY)
                .set("referrer-policy", "no-referrer");
        if (page.status().equals(HttpResponseStatus.UNAUTHORIZED)) {
            headers.set(
                    HttpHeaderNames.WWW_AUTHENTICATE, "Basic realm=\"LogKV\", charset=\"UTF-8\"");
        } else if (page.status().equals(HttpResponseStatus.METHOD_NOT_ALLOWED)) {
            headers.set(HttpHeaderNames.ALLOW, "GET, HEAD");
        }
        return response;
    }
}
