package dev.logkv.cli.serve;

import com.sun.management.OperatingSystemMXBean;
import com.sun.management.UnixOperatingSystemMXBean;
import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.console.Streams;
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
 * @param clientsMax as given, or lower if the process may not open as many files
 * @param protection describes the encryption and authentication
 */
record ServerSettings(
        ServerOptions options,
        InetAddress bind,
        int clientsMax,
        String protection,
        MemoryPlan memory) {

    /**
     * File descriptors that clients must leave to the JVM, the store, HTTP connections and
     * connections that are being refused. Without them, the store's writes would fail.
     */
    private static final int DESCRIPTORS_RESERVED = 256;

    /** What cold reads take at a low limit: the files that stay open, and one for each loader. */
    private static final long DESCRIPTORS_OF_READS_MIN = 128;

    /** Above this limit, the engine keeps a quarter of the excess open too, up to a maximum. */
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
        List<InetAddress> binds = given.bind == null ? List.of() : BindAddresses.parse(given.bind);
        InetAddress bind = binds.isEmpty() ? null : binds.getFirst();
        String password =
                given.passwordFile == null
                        ? given.password
                        : PasswordSource.ofFile(given.passwordFile, streams);
        if (bind != null
                && !bind.isLoopbackAddress()
                && password == null
                && given.aclFile == null
                && given.authorities == null) {
            throw CommandFailure.usage(
                    "other machines can reach %s, so clients must authenticate: give --password-file or --acl-file, set %s, or require client certificates with --tls-ca"
                            .formatted(given.bind, PasswordSource.VARIABLE));
        }
        int clientsMax = clientsMax(given.clientsMax, descriptorsMax(), warnings);
        ServerOptions.Builder options =
                ServerOptions.builder().sync(given.sync).clientsMax(clientsMax);
        given.compression.given().ifPresent(options::compression);
        OptionValue.pass("--max-disk", given.diskBytesMax, options::diskBytesMax);
        OptionValue.pass("--maxmemory-policy", given.evictionPolicy, options::evictionPolicy);
        OptionValue.pass("--verify-reads", given.verifyReads, options::verifyReads);
        OptionValue.pass("--scrub-rate", given.scrubBytesPerSecond, options::scrubBytesPerSecond);
        if (bind != null) {
            OptionValue.pass("--bind", binds, addresses -> options.bind(addresses));
        }
        if (given.port != null) {
            options.port(NumberOption.checkedPort("--port", given.port, 0));
        }
        OptionValue.pass("--io-threads", given.ioThreads, options::ioThreads);
        OptionValue.pass("--shard-threads", given.shardThreads, options::shardThreads);
        if (password != null) {
            options.password(password);
        }
        Path aclFile = given.aclFile;
        if (aclFile != null) {
            PemFiles.read(() -> options.aclFile(aclFile), aclFile);
        }
        addTls(given, options);
        addSockets(given, options);
        if (given.httpPort != null) {
            options.httpPort(NumberOption.checkedPort("--http-port", given.httpPort, 0));
            given.httpHosts.forEach(options::httpHost);
        } else if (!given.httpHosts.isEmpty()) {
            throw CommandFailure.usage("--http-host needs --http-port");
        }
        OptionValue.pass(
                "--notify-keyspace-events", given.notifications, options::notifyKeyspaceEvents);
        options.localKeyspaceEvents(given.hasLocalEvents);
        options.shutdownCommand(true);
        given.backup
                .repository()
                .ifPresent(repository -> options.backup(repository, given.backup.policy()));
        addScripts(given.scripts, options);
        NodeOptions.add(given.node, bind, isMember, password, streams, options);
        if (given.backup.restores && given.node.foundsOrJoins() && !given.node.founds) {
            throw CommandFailure.usage(
                    "a node that joins gets its data from the cluster; give --restore-if-empty only with --cluster-init, on the first node");
        }
        String protection =
                (given.authorities != null ? "mutual TLS" : given.key != null ? "TLS" : "no TLS")
                        + (password != null ? ", password" : aclFile == null ? ", no password" : "")
                        + (aclFile != null ? ", ACL file" : "")
                        + (given.scripts.enabled ? ", scripts" : "");
        MemoryPlan memory = planMemory(given, isMember, replicas);
        if (given.scripts.enabled) {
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
        int shards =
                Math.max(
                        1,
                        isMember
                                ? replicas
                                : Objects.requireNonNullElse(given.node.shards, replicas));
        var plan =
                new MemoryPlan(
                        ((OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean())
                                .getTotalMemorySize(),
                        Runtime.getRuntime().maxMemory(),
                        ServerOptions.defaults().storeOptions().build().memoryBudget(),
                        isMember || given.node.foundsOrJoins() ? shards : 0,
                        given.backup
                                .repository()
                                .filter(it -> it.location().contains("://"))
                                .isPresent(),
                        Objects.requireNonNullElse(given.scripts.bytesMax, 0L));
        return given.scripts.enabled && given.scripts.bytesMax == null
                ? plan.withDefaultScript()
                : plan;
    }

    private static void addScripts(ScriptArguments given, ServerOptions.Builder options) {
        if (!given.enabled && (given.timeMax != null || given.bytesMax != null)) {
            throw CommandFailure.usage("--script-time and --script-memory need --scripts");
        }
        options.scripts(given.enabled);
        OptionValue.pass("--script-time", given.timeMax, options::scriptTimeMax);
        if (given.bytesMax != null && (given.bytesMax < 1 << 20 || given.bytesMax > 2L << 30)) {
            throw CommandFailure.usage("--script-memory must be between 1 MiB and 2 GiB");
        }
    }

    private static void addSockets(ServeArguments given, ServerOptions.Builder options) {
        OptionValue.pass("--tcp-keepalive", given.keepAliveSeconds, options::tcpKeepAliveSeconds);
        if (given.unixSocket != null) {
            String mode = Objects.requireNonNullElse(given.unixSocketMode, "600");
            if (!mode.matches("0?[0-7]{3}")) {
                throw CommandFailure.usage(
                        "--unix-socket-mode is '"
                                + mode
                                + "'; must be three octal digits, such as 660");
            }
            options.unixSocket(given.unixSocket, Integer.parseInt(mode, 8));
        } else if (given.unixSocketMode != null) {
            throw CommandFailure.usage("--unix-socket-mode needs --unix-socket");
        }
    }

    private static void addTls(ServeArguments given, ServerOptions.Builder options)
            throws IOException {
        Path certificates = given.certificates;
        Path key = given.key;
        Path authorities = given.authorities;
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

    /** Returns as many of the wanted clients as a limit on open files allows. */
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
