package dev.logkv.server.http;

import dev.logkv.server.executor.Password;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.util.NetUtil;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The rules that every HTTP request must pass.
 *
 * <p>A web page can point its own host name at this server (DNS rebinding) and then read the
 * answers. Its requests carry that name in {@code Host}, so only IP addresses, {@code localhost}
 * and known names are accepted.
 *
 * @param hostNames the known names, in lower case
 * @param password null if none is needed
 */
public record Access(Set<String> hostNames, @Nullable Password password) {

    /** Returns the answer to a request that is refused, or null if it may proceed. */
    @Nullable Page refusal(HttpRequest request) {
        List<String> hosts = request.headers().getAll(HttpHeaderNames.HOST);
        if (request.decoderResult().isFailure() || hosts.size() > 1) {
            return Page.text(HttpResponseStatus.BAD_REQUEST, "malformed or oversized request");
        }
        // Browsers always send the header; the health checks of some load balancers do not.
        if (!hosts.isEmpty() && !isKnown(hosts.getFirst())) {
            return Page.text(
                    HttpResponseStatus.MISDIRECTED_REQUEST,
                    "unknown host name; use an IP address, or start the server with --http-host NAME");
        }
        if (password != null
                && !password.matches(
                        secret(request.headers().get(HttpHeaderNames.AUTHORIZATION, "")))) {
            return Page.text(
                    HttpResponseStatus.UNAUTHORIZED,
                    "send the server's password, with Basic or Bearer authentication");
        }
        if (!request.method().equals(HttpMethod.GET) && !request.method().equals(HttpMethod.HEAD)) {
            return Page.text(
                    HttpResponseStatus.METHOD_NOT_ALLOWED, "only GET and HEAD are allowed");
        }
        return null;
    }

    private boolean isKnown(String hostAndPort) {
        String host = hostAndPort.replaceFirst("\\.?(:\\d*)?$", "").toLowerCase(Locale.ROOT);
        return host.equals("localhost")
                || hostNames.contains(host)
                || NetUtil.isValidIpV4Address(host)
                || (host.startsWith("[") && NetUtil.isValidIpV6Address(host));
    }

    /** Returns the password of an Authorization header, or nothing. The user name is ignored. */
    private static byte[] secret(String authorization) {
        String[] words = authorization.split(" +", 2);
        if (words.length == 2 && words[0].equalsIgnoreCase("Bearer")) {
            return words[1].getBytes(StandardCharsets.ISO_8859_1); // the bytes as they were sent
        }
        if (words.length == 2 && words[0].equalsIgnoreCase("Basic")) {
            try {
                byte[] pair = Base64.getDecoder().decode(words[1]);
                int colon = new String(pair, StandardCharsets.ISO_8859_1).indexOf(':');
                return colon < 0 ? new byte[0] : Arrays.copyOfRange(pair, colon + 1, pair.length);
            } catch (IllegalArgumentException _) {
                // not Base64
            }
        }
        return new byte[0];
    }
}
