package dev.logkv.cli.migrate.connect;

import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.console.Streams;
import dev.logkv.cli.option.PasswordSource;
import dev.logkv.cli.option.PemFiles;
import dev.logkv.server.client.ClientTls;
import dev.logkv.server.client.Endpoint;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** How to connect to one side of a migration. No message contains the URL or the password. */
public final class Login {

    private static final int DEFAULT_PORT = 6379;

    private static final Pattern URL =
            Pattern.compile(
                    "(?i)redis(?<tls>s)?://(?:(?<user>.*)@)?(?:\\[(?<ip>[\\p{XDigit}:.]+)]"
                            + "|(?<host>[\\w.-]+))(?::(?<port>\\d{1,5}))?(?:/(?<database>\\d{1,9})?)?");

    /** The password and TLS files given on the command line. */
    public record Secrets(
            @Nullable Path password,
            @Nullable Path authorities,
            @Nullable Path certificates,
            @Nullable Path key) {}

    /** "source" or "target". */
    final String side;

    public final Endpoint endpoint;
    public final @Nullable Integer database;
    final @Nullable String user;
    final @Nullable String password;
    final @Nullable ClientTls tls;

    private Login(String side, Matcher url, Secrets files, Streams streams) throws IOException {
        this.side = side;
        String port = url.group("port");
        endpoint =
                new Endpoint(
                        Objects.requireNonNullElse(url.group("ip"), url.group("host")),
                        port == null ? DEFAULT_PORT : Integer.parseInt(port));
        database = url.group("database") == null ? null : Integer.valueOf(url.group("database"));
        user = user(url.group("user"));
        password = PasswordSource.read(files.password(), variable(), streams);
        tls = tls(url.group("tls") != null, files);
    }

    /** Creates the login for a target in this process. */
    public Login(Endpoint endpoint, String password) {
        this.side = "target";
        this.endpoint = endpoint;
        this.password = password;
        database = null;
        user = null;
        tls = null;
    }

    /** Creates a login by parsing a URL and reading the password and TLS files. */
    public static Login of(String side, String url, Secrets files, Streams streams)
            throws IOException {
        Matcher parts = URL.matcher(url);
        if (!parts.matches()) {
            throw CommandFailure.usage(
                    "the "
                            + side
                            + " is not a URL of the form redis[s]://[USER@]HOST[:PORT][/DATABASE]"
                            + (side.equals("source") ? ", nor a file" : ""));
        }
        return new Login(side, parts, files, streams);
    }

    /** Returns the option and variable that can supply the password, for error messages. */
    String passwordSources() {
        return "--" + side + "-password-file or " + variable();
    }

    private String variable() {
        return "LOGKV_" + side.toUpperCase(Locale.ROOT) + "_PASSWORD";
    }

    private @Nullable String user(@Nullable String encoded) {
        if (encoded == null || encoded.isEmpty()) {
            return null;
        }
        if (encoded.contains(":")) {
            throw CommandFailure.usage(
                    "the %s's URL has a password, which other users can see in the list of processes; use %s"
                            .formatted(side, passwordSources()));
        }
        try {
            return URLDecoder.decode(encoded.replace("+", "%2B"), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException _) {
            throw CommandFailure.usage("the " + side + "'s user name has a malformed % escape");
        }
    }

    private @Nullable ClientTls tls(boolean isInUrl, Secrets files) throws IOException {
        if ((files.certificates() == null) != (files.key() == null)) {
            throw CommandFailure.usage(
                    "a client certificate needs both --%s-tls-cert and --%s-tls-key"
                            .formatted(side, side));
        }
        if (!isInUrl && files.key() == null && files.authorities() == null) {
            return null;
        }
        return PemFiles.read(
                () -> ClientTls.read(files.certificates(), files.key(), files.authorities()),
                files.certificates(),
                files.key(),
                files.authorities());
    }
}
