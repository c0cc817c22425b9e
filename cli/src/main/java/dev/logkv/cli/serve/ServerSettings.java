package dev.logkv.cli.serve;

import static dev.logkv.cli.serve.ServeOption.ACL_FILE;
import static dev.logkv.cli.serve.ServeOption.ALLOW_NO_PASSWORD;
import static dev.logkv.cli.serve.ServeOption.BIND;
import static dev.logkv.cli.serve.ServeOption.COMPRESSION;
import static dev.logkv.cli.serve.ServeOption.HTTP_HOST;
import static dev.logkv.cli.serve.ServeOption.JSON_TYPE;
import static dev.logkv.cli.serve.ServeOption.MAX_CLIENTS;
import static dev.logkv.cli.serve.ServeOption.PASSWORD_FILE;
import static dev.logkv.cli.serve.ServeOption.SCRIPTS;
import static dev.logkv.cli.serve.ServeOption.SCRIPT_MEMORY;
import static dev.logkv.cli.serve.ServeOption.SHARDS;
import static dev.logkv.cli.serve.ServeOption.TLS_CA;
import static dev.logkv.cli.serve.ServeOption.TLS_CERT;
import static dev.logkv.cli.serve.ServeOption.TLS_KEY;
import static dev.logkv.cli.serve.ServeOption.UNIX_SOCKET;
import static dev.logkv.cli.serve.ServeOption.UNIX_SOCKET_MODE;

import com.sun.management.OperatingSystemMXBean;
import com.sun.management.UnixOperatingSystemMXBean;
import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.config.RedisSettings;
import dev.logkv.cli.console.Streams;
import dev.logkv.cli.option.CompressionArgument;
import dev.logkv.cli.option.PasswordSource;
import dev.logkv.cli.option.PemFiles;
import dev.logkv.server.ServerOptions;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * The checked settings of the {@code serve} command.
 *
 * @param bind the address of a standalone server
 * @param clientsMax the configured client limit, lowered if the limit on open files requires it
 * @param protection describes the encryption and authentication
 */
record ServerSettings(
        ServerOptions options,
        InetAddress bind,
        int clientsMax,
        String protection,
        MemoryPlan memory) {

    private static final int CLIENTS_DEFAULT = 16_384;

    /**
     * File descriptors that clients must leave to the JVM, the store, HTTP connections and
     * connections that are being refused. Without them, the store's writes would fail.
     */
    private static final int DESCRIPTORS_RESERVED = 256;

    /**
     * The minimum number of file descriptors reserved for disk reads: for the files that the engine
     * keeps open, and one for each thread that loads uncached data.
     */
    private static final long DESCRIPTORS_OF_READS_MIN = 128;

    /**
     * If the limit on open files exceeds this value, a quarter of the excess is also reserved for
     * disk reads, up to {@link #DESCRIPTORS_OF_READS_MAX}.
     */
    private static final int DESCRIPTORS_LOW_LIMIT = 16_384;

    private static final int DESCRIPTORS_OF_READS_MAX = 8_192;

    /**
     * Checks the arguments and reads the files that they name. Binds no port.
     *
     * @param isMember whether the directory belongs to a cluster
     * @param replicas the number of shards in the directory
     */
    static ServerSettings of(
            ServeArguments given,
            boolean isMember,
            int replicas,
            Streams streams,
            Consumer<String> warnings)
            throws IOException {
        given.redis().flatMap(RedisSettings::moduleWarning).ifPresent(warnings);
        List<InetAddress> binds =
                given.has(BIND) ? BindAddresses.parse(given.get(BIND, String.class)) : List.of();
        InetAddress bind = binds.isEmpty() ? null : binds.getFirst();
        String password =
                given.has(PASSWORD_FILE)
                        ? PasswordSource.ofFile(given.get(PASSWORD_FILE, Path.class), streams)
                        : given.password();
        Path aclFile = given.find(ACL_FILE, Path.class);
        boolean hasUserLines = given.redis().filter(RedisSettings::hasUsers).isPresent();
        if (bind != null
                && !bind.isLoopbackAddress()
                && password == null
                && aclFile == null
                && !hasUserLines
                && !given.has(ALLOW_NO_PASSWORD)
                && !given.has(TLS_CA)) {
            given.redis().ifPresent(RedisSettings::checkSecretWasRead);
            throw CommandFailure.usage(
                    "other machines can reach %s, so clients must authenticate: give --password-file or --acl-file, set %s, or require client certificates with --tls-ca. If only trusted clients can reach this network, give --allow-no-password, or set LOGKV_ALLOW_NO_PASSWORD=yes"
                            .formatted(given.get(BIND, String.class), PasswordSource.VARIABLE));
        }
        int clientsMax =
                clientsMax(given.orElse(MAX_CLIENTS, CLIENTS_DEFAULT), descriptorsMax(), warnings);
        ServerOptions.Builder options =
                ServerOptions.builder().clientsMax(clientsMax).shutdownCommand(true);
        NodeOptions.checkStart(given, isMember);
        given.passTo(options);
        given.get(COMPRESSION, CompressionArgument.class).given().ifPresent(options::compression);
        if (bind != null) {
            BIND.blame(() -> options.bind(binds));
        }
        if (password != null) {
            options.password(password);
        }
        if (aclFile != null) {
            PemFiles.read(() -> options.aclFile(aclFile), aclFile);
        }
        given.redis().ifPresent(redis -> redis.forEachUser(options::user));
        addTls(given, options);
        addUnixSocket(given, options);
        given.orElse(HTTP_HOST, List.<String>of()).forEach(options::httpHost);
        given.repository()
                .ifPresent(repository -> options.backup(repository, given.backupPolicy()));
        given.restore().ifPresent(options::restoreIfEmpty);
        Long scriptBytes = given.find(SCRIPT_MEMORY, Long.class);
        if (scriptBytes != null && (scriptBytes < 1 << 20 || scriptBytes > 2L << 30)) {
            throw CommandFailure.usage("--script-memory must be between 1 MiB and 2 GiB");
        }
        NodeOptions.add(given, bind, isMember, password, streams, options);
        String protection =
                (given.has(TLS_CA) ? "mutual TLS" : given.has(TLS_KEY) ? "TLS" : "no TLS")
                        + (password != null
                                ? ", password"
                                : aclFile == null && !hasUserLines ? ", no password" : "")
                        + (aclFile != null ? ", ACL file" : "")
                        + (hasUserLines ? ", users" : "")
                        + (given.has(SCRIPTS) ? ", scripts" : "")
                        + (given.has(JSON_TYPE) ? ", JSON" : "");
        MemoryPlan memory = planMemory(given, isMember, replicas);
        if (given.has(SCRIPTS)) {
            options.scriptBytesMax(memory.script());
        }
        memory.warning().ifPresent(warnings);
        return new ServerSettings(
                options.build(),
                Objects.requireNonNullElse(bind, InetAddress.getLoopbackAddress()),
                clientsMax,
                protection,
                memory);
    }

    private static MemoryPlan planMemory(ServeArguments given, boolean isMember, int replicas) {
        int shards = Math.max(1, isMember ? replicas : given.orElse(SHARDS, replicas));
        var plan =
                new MemoryPlan(
                        ((OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean())
                                .getTotalMemorySize(),
                        Runtime.getRuntime().maxMemory(),
                        ServerOptions.defaults().storeOptions().build().memoryBudget(),
                        isMember || given.foundsOrJoins() ? shards : 0,
                        given.repository().filter(it -> it.location().contains("://")).isPresent(),
                        given.orElse(SCRIPT_MEMORY, 0L));
        if (!given.has(SCRIPTS) || given.has(SCRIPT_MEMORY)) {
            return plan;
        }
        // Redis does not limit a script's memory, so --as-redis-server uses the largest limit that
        // fits.
        return given.redis().isPresent() ? plan.withLargestScript() : plan.withDefaultScript();
    }

    private static void addUnixSocket(ServeArguments given, ServerOptions.Builder options) {
        if (given.has(UNIX_SOCKET)) {
            String mode = given.orElse(UNIX_SOCKET_MODE, "600");
            if (!mode.matches("0?[0-7]{3}")) {
                throw CommandFailure.usage(
                        "--unix-socket-mode is '"
                                + mode
                                + "'; must be three octal digits, such as 660");
            }
            options.unixSocket(given.get(UNIX_SOCKET, Path.class), Integer.parseInt(mode, 8));
        }
    }

    private static void addTls(ServeArguments given, ServerOptions.Builder options)
            throws IOException {
        Path certificates = given.find(TLS_CERT, Path.class);
        Path key = given.find(TLS_KEY, Path.class);
        Path authorities = given.find(TLS_CA, Path.class);
        if (certificates != null && key != null) {
            PemFiles.read(
                    () ->
                            authorities == null
                                    ? options.tls(certificates, key)
                                    : options.mutualTls(certificates, key, authorities),
                    certificates,
                    key,
                    authorities);
        } else if (certificates != null || key != null || authorities != null) {
            throw CommandFailure.usage("TLS needs both --tls-cert and --tls-key");
        }
    }

    /**
     * Returns the client limit: {@code wanted}, or less with a warning if the limit on open files
     * is too low.
     */
    static int clientsMax(int wanted, long descriptorsMax, Consumer<String> warnings) {
        if (wanted < 1) {
            throw CommandFailure.usage("--max-clients is " + wanted + "; must be at least 1");
        }
        long excess = descriptorsMax - DESCRIPTORS_LOW_LIMIT;
        long ofReads =
                DESCRIPTORS_OF_READS_MIN + Math.clamp(excess / 4, 0, DESCRIPTORS_OF_READS_MAX);
        long spare = descriptorsMax - DESCRIPTORS_RESERVED;
        long possible = spare - Math.min(ofReads, spare / 2);
        if (possible >= wanted) {
            return wanted;
        }
        String problem =
                String.format(
                        Locale.ROOT,
                        "the limit on open files is %,d, which is too low for --max-clients %d; raise it with 'ulimit -n' or systemd's LimitNOFILE",
                        descriptorsMax,
                        wanted);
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
}
