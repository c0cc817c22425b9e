package dev.logkv.server.http;

import dev.logkv.server.acl.User;
import dev.logkv.server.acl.Users;
import dev.logkv.server.command.CommandTable;
import dev.logkv.server.node.Acl;
import dev.logkv.server.resp.Text;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.util.NetUtil;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The rules that every HTTP request must pass.
 *
 * <p>A web page can point its own host name at this server (DNS rebinding) and then read the
 * answers. Its requests carry that name in {@code Host}, so only IP addresses, {@code localhost}
 * and known names are accepted.
 *
 * @param hostNames the known names, in lower case
 * @param isExposed whether other machines can connect without a certificate
 */
public record Access(Set<String> hostNames, boolean isExposed, Acl acl, CommandTable commands) {
    private static final byte[] DEFAULT_USER = Text.bytes(User.DEFAULT_NAME);

    /** The commands that a user must be allowed to run to see the status page. */
    private static final List<String> OF_STATUS = List.of("INFO", "SLOWLOG GET");

    /** Returns the answer to a request that is refused, or null if it may proceed. */
    @Nullable Page refusal(HttpRequest request) {
        List<String> hosts = request.headers().getAll(HttpHeaderNames.HOST);
        if (request.decoderResult().isFailure() || hosts.size() > 1) {
            return Page.text(HttpResponseStatus.BAD_REQUEST, "malformed or oversized request");
        }
        // Allow a missing Host header: browsers always send it, but some load balancers do not.
        if (!hosts.isEmpty() && !isKnown(hosts.getFirst())) {
            return Page.text(
                    HttpResponseStatus.MISDIRECTED_REQUEST,
                    "unknown host name; use an IP address, or start the server with --http-host NAME");
        }
        String authorization = request.headers().get(HttpHeaderNames.AUTHORIZATION, "");
        User user = userOf(authorization);
        List<String> commands = commandsOf(request.uri());
        boolean needsPassword =
                isExposed && user != null && user.isOpen() && commands.equals(OF_STATUS);
        boolean hasOtherUsers = acl.hasFile() || acl.users().all().size() > 1;
        if (needsPassword && !(hasOtherUsers && authorization.isEmpty())) {
            return Page.text(
                    HttpResponseStatus.FORBIDDEN,
                    "without a password, only /health and /metrics are served");
        }
        boolean isAllowed =
                user != null
                        && !needsPassword
                        && commands.stream().allMatch(command -> mayRun(user, command));
        // A browser asks for a password only after status 401.
        if (user == null || (!isAllowed && authorization.isEmpty())) {
            return Page.text(
                    HttpResponseStatus.UNAUTHORIZED,
                    "send a user and its password with Basic authentication, or the default user's password as a Bearer token");
        }
        if (!isAllowed) {
            return Page.text(
                    HttpResponseStatus.FORBIDDEN,
                    "this page needs a user that may run " + String.join(" and ", commands));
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

    /**
     * Returns the commands that a user must be allowed to run to see a page, because the page shows
     * their replies. Health checks reveal little, and require no command.
     */
    private static List<String> commandsOf(String uri) {
        return switch (uri.split("\\?", 2)[0]) {
            case "/health", "/health/leader", "/health/ready" -> List.of();
            case "/metrics" -> List.of("INFO");
            default -> OF_STATUS;
        };
    }

    private boolean mayRun(User user, String command) {
        byte[][] request = Stream.of(command.split(" ")).map(Text::bytes).toArray(byte[][]::new);
        return user.check(commands.find(request), request, 0) == null;
    }

    /** Returns the user of an Authorization header, or null if it does not authenticate one. */
    private @Nullable User userOf(String authorization) {
        Users users = acl.users();
        String[] words = authorization.split(" +", 2);
        if (words.length == 2 && words[0].equalsIgnoreCase("Bearer")) {
            // The token is the password itself, without Base64 encoding.
            return users.authenticate(DEFAULT_USER, Text.bytes(words[1]));
        }
        String[] pair =
                words.length == 2 && words[0].equalsIgnoreCase("Basic")
                        ? decode(words[1]).split(":", 2)
                        : new String[0];
        if (pair.length < 2) {
            return users.anonymous();
        }
        // Without an ACL file, a user name that the server does not know logs in as the default
        // user, because existing clients may send any name with that user's password.
        boolean isNamed =
                acl.hasFile() ? !pair[0].isEmpty() : users.find(Text.bytes(pair[0])) != null;
        return users.authenticate(
                isNamed ? Text.bytes(pair[0]) : DEFAULT_USER, Text.bytes(pair[1]));
    }

    private static String decode(String base64) {
        try {
            return Text.of(Base64.getDecoder().decode(base64));
        } catch (IllegalArgumentException _) {
            return "";
        }
    }
}
