package dev.logkv.cli.serve;

import com.sun.management.UnixOperatingSystemMXBean;
import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.command.InputFile;
import dev.logkv.cli.console.Streams;
import dev.logkv.server.ServerOptions;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The checked settings of the {@code serve} command.
 *
 * @param clientsMax as given, or lower if the process may not open as many files
 * @param protection describes the encryption and authentication
 */
record ServerSettings(ServerOptions options, InetAddress bind, int clientsMax, String protection) {

    /**
     * File descriptors that clients must leave to the JVM, the store, HTTP connections and
     * connections that are being refused. Without them, the store's writes would fail.
     */
    private static final int DESCRIPTORS_RESERVED = 256;

    private static final int PORT_MAX = 65_535;

    /** Checks the arguments and reads the files that they name. Binds no port. */
    static ServerSettings of(ServeArguments given, Streams streams, Consumer<String> warnings)
            throws IOException {
        InetAddress bind = resolve(given.bind);
        String password = password(given, streams);
        if (!bind.isLoopbackAddress() && password == null && given.authorities == null) {
            throw CommandFailure.usage(
                    "other machines can reach %s, so clients must authenticate: give --password-file, set %s, or require client certificates with --tls-ca"
                            .formatted(given.bind, PasswordSource.VARIABLE));
        }
        int clientsMax = clientsMax(given.clientsMax, descriptorsMax(), warnings);
        ServerOptions.Builder options =
                ServerOptions.builder()
                        .bind(bind)
                        .port(checkedPort("--port", given.port))
                        .sync(given.sync)
                        .clientsMax(clientsMax);
        if (password != null) {
            options.password(password);
        }
        addTls(given, options);
        if (given.httpPort != null) {
            options.httpPort(checkedPort("--http-port", given.httpPort));
            given.httpHosts.forEach(options::httpHost);
        } else if (!given.httpHosts.isEmpty()) {
            throw CommandFailure.usage("--http-host needs --http-port");
        }
        String protection =
                (given.authorities != null ? "mutual TLS" : given.key != null ? "TLS" : "no TLS")
                        + (password != null ? ", password" : ", no password");
        return new ServerSettings(options.build(), bind, clientsMax, protection);
    }

    private static void addTls(ServeArguments given, ServerOptions.Builder options)
            throws IOException {
        List<Path> files =
                Stream.of(given.certificates, given.key, given.authorities)
                        .flatMap(Stream::ofNullable)
                        .toList();
        if (files.isEmpty()) {
            return;
        }
        if (given.certificates == null || given.key == null) {
            throw CommandFailure.usage("TLS needs both --tls-cert and --tls-key");
        }
        for (Path file : files) {
            new InputFile(file).bytes(); // checks that it exists
        }
        try {
            if (given.authorities == null) {
                options.tls(given.certificates, given.key);
            } else {
                options.mutualTls(given.certificates, given.key, given.authorities);
            }
        } catch (IllegalArgumentException e) {
            throw CommandFailure.badInput(String.valueOf(e.getMessage()));
        }
    }

    /** Returns as many of the wanted clients as a limit on open files allows. */
    static int clientsMax(int wanted, long descriptorsMax, Consumer<String> warnings) {
        if (wanted < 1) {
            throw CommandFailure.usage("--max-clients is " + wanted + "; must be at least 1");
        }
        long possible = descriptorsMax - DESCRIPTORS_RESERVED;
        if (possible >= wanted) {
            return wanted;
        }
        String problem =
                String.format(
                        Locale.ROOT,
                        "the limit on open files is %,d, but --max-clients %d needs %,d; raise it with 'ulimit -n' or systemd's LimitNOFILE",
                        descriptorsMax,
                        wanted,
                        (long) wanted + DESCRIPTORS_RESERVED);
        if (possible < 1) {
            throw CommandFailure.unusable(problem);
        }
        warnings.accept(
                String.format(Locale.ROOT, "accepting only %,d clients: %s", possible, problem));
        return (int) possible;
    }

    private static long descriptorsMax() {
        return ManagementFactory.getOperatingSystemMXBean()
                                instanceof UnixOperatingSystemMXBean unix
                        && unix.getMaxFileDescriptorCount() > 0
                ? unix.getMaxFileDescriptorCount()
                : Long.MAX_VALUE;
    }

    private static @Nullable String password(ServeArguments given, Streams streams)
            throws IOException {
        return given.passwordFile != null
                ? PasswordSource.ofFile(given.passwordFile, streams)
                : PasswordSource.ofVariable(System.getenv(PasswordSource.VARIABLE));
    }

    private static InetAddress resolve(String name) {
        try {
            if (!name.isBlank()) {
                return InetAddress.getAllByName(name)[0];
            }
        } catch (UnknownHostException _) {
            // reported below
        }
        throw CommandFailure.usage(
                "--bind '" + name + "' is neither an IP address nor a known host name");
    }

    private static int checkedPort(String option, int port) {
        if (port < 0 || port > PORT_MAX) {
            throw CommandFailure.usage(option + " is " + port + "; must be between 0 and 65535");
        }
        return port;
    }
}
