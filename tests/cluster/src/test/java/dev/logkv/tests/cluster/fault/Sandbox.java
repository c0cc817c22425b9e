package dev.logkv.tests.cluster.fault;

import dev.logkv.tests.cluster.harness.Await;
import dev.logkv.tests.cluster.harness.Host;
import dev.logkv.tests.cluster.harness.Programs;
import dev.logkv.tests.cluster.harness.TestNode;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Gives each node a network namespace on a bridge, a small tmpfs and a certificate. It runs in a
 * JVM that was started under {@link #UNSHARE}, so it changes nothing outside, and everything
 * vanishes with that JVM. It needs Linux, util-linux, iproute2, nftables, OpenSSL 3 and a C
 * compiler.
 */
final class Sandbox {
    static final List<String> UNSHARE =
            List.of(
                    "unshare",
                    "--map-root-user",
                    "--net",
                    "--mount",
                    "--pid",
                    "--mount-proc",
                    "--kill-child");

    /** The nodes are 10.77.0.2 and up; the clients are 10.77.0.1. */
    private static final String SUBNET = "10.77.";

    /** An address on the bridge that no host has. */
    static final String UNUSED_ADDRESS = SUBNET + "255.254";

    /** So short that repairs also begin during other faults. */
    private static final Duration REPAIR_AFTER = Duration.ofSeconds(7);

    private static final int PORT = 7000;
    private static final long DISK_BYTES = 2L << 30;
    private static final Path RUN = Path.of("/run");
    private static final Path SLOW_FSYNC = RUN.resolve("slow-fsync.so");
    private static final String RULES = "bridge faults forward";

    private int hosts;

    /**
     * Creates the bridge and the certificate authority.
     *
     * @throws IllegalStateException if this JVM does not have its own namespaces
     */
    Sandbox() throws IOException {
        if (ProcessHandle.current().pid() != 1 || hasNetwork()) {
            throw new IllegalStateException("start this JVM with " + String.join(" ", UNSHARE));
        }
        run("mount -t tmpfs tmpfs " + RUN);
        run("ip link set lo up");
        run("ip link add name nodes type bridge");
        run("ip address add " + SUBNET + "0.1/16 dev nodes");
        run("ip link set nodes address 02:00:00:00:00:01 up");
        run("nft add table bridge faults");
        run("nft add chain " + RULES + " { type filter hook forward priority 0 ; }");
        certify("authority", "");
        Path source = RUN.resolve("slow-fsync.c");
        try (InputStream in = Sandbox.class.getResourceAsStream("slow-fsync.c")) {
            Files.copy(in, source);
        }
        run("cc -shared -fPIC -o " + SLOW_FSYNC + " " + source);
    }

    /** Creates the host of a node, whose disk is mounted at a path. */
    Host newHost(Path disk) {
        String name = "host" + ++hosts;
        String address = SUBNET + (hosts + 1) / 256 + "." + (hosts + 1) % 256;
        run("ip netns add " + name);
        run("ip link add name " + name + " type veth peer name eth0 netns " + name);
        run("ip link set " + name + " master nodes up");
        String enter = "nsenter --net=" + RUN.resolve("netns").resolve(name);
        run(enter + " ip address add " + address + "/16 dev eth0");
        run(enter + " ip link set eth0 up");
        run(enter + " ip link set lo up");
        Programs.run("mount", "--mkdir", "-t", "tmpfs", "-o", "size=" + DISK_BYTES, "tmpfs", disk);
        String tls = issue(name, "IP:" + address);
        String preload =
                " env LD_PRELOAD="
                        + SLOW_FSYNC
                        + " FSYNC_DELAY_FILE="
                        + delayFile(address)
                        + " CRASH_FILE="
                        + crashFile(address);
        return new Host(
                address,
                PORT,
                disk.resolve("node"),
                List.of((enter + preload).split(" ")),
                Map.of(
                        "password",
                        "faults",
                        "clusterTls",
                        tls,
                        "repairAfter",
                        REPAIR_AFTER.toString()),
                () -> {
                    Programs.run("umount", disk);
                    run("ip netns delete " + name);
                });
    }

    /** Makes a node advertise another host, with a certificate that names it. */
    void advertise(TestNode node, String host) {
        String kind = host.matches("(\\d{1,3}\\.){3}\\d{1,3}") ? "IP:" : "DNS:";
        node.set("advertise", host).set("clusterTls", issue(node.toString(), kind + host));
    }

    /** Drops everything that one node sends to another. */
    void dropPackets(TestNode from, TestNode to) {
        drop(from, to, "");
    }

    /** Blocks the connections that one node opens to another, but not those opened to it. */
    void dropRequests(TestNode from, TestNode to) {
        drop(from, to, " tcp dport " + to.host().raftPort());
    }

    void healNetwork() {
        run("nft flush chain " + RULES);
    }

    /** Shrinks a node's disk to what it holds and some more bytes. */
    void fillDisk(TestNode node, long freeBytes) {
        File disk = node.directory().getParent().toFile();
        // This fails if the node has meanwhile written more than the new size allows.
        Await.until(() -> resize(node, disk.getTotalSpace() - disk.getFreeSpace() + freeBytes));
    }

    void freeDisk(TestNode node) {
        resize(node, DISK_BYTES);
    }

    /** Sets how long each fsync of a node takes, including those that have begun. */
    void delayFsyncs(TestNode node, Duration delay) {
        setLength(delayFile(node.host().address()), delay.toMillis());
    }

    /**
     * Has a node killed at a step from now on, or never for 0. Each rename is between two steps.
     */
    void crashAt(TestNode node, int step) {
        setLength(crashFile(node.host().address()), step);
    }

    private static Path crashFile(String address) {
        return RUN.resolve(address + ".crash");
    }

    private static void setLength(Path path, long length) {
        try (var file = new RandomAccessFile(path.toFile(), "rw")) {
            file.setLength(length);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Path delayFile(String address) {
        return RUN.resolve(address + ".delay");
    }

    private static boolean hasNetwork() throws IOException {
        try (Stream<String> routes = Files.lines(Path.of("/proc/self/net/route"))) {
            return routes.count() > 1;
        }
    }

    private static void resize(TestNode node, long bytes) {
        Programs.run("mount", "-o", "remount,size=" + bytes, node.directory().getParent());
    }

    private static void drop(TestNode from, TestNode to, String match) {
        run(
                "nft add rule %s ip saddr %s ip daddr %s%s drop"
                        .formatted(RULES, from.host().address(), to.host().address(), match));
    }

    /** Issues a node's certificate, and returns the setting that uses it. */
    private static String issue(String name, String subjectAltName) {
        certify(
                name,
                " -CA %s -CAkey %s -addext basicConstraints=CA:FALSE -addext subjectAltName=%s"
                        .formatted(certificate("authority"), key("authority"), subjectAltName));
        return certificate(name) + "," + key(name) + "," + certificate("authority");
    }

    private static void certify(String name, String options) {
        run(
                "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -subj /CN=%s -keyout %s -out %s%s"
                        .formatted(name, key(name), certificate(name), options));
    }

    private static Path key(String name) {
        return RUN.resolve(name + ".key");
    }

    private static Path certificate(String name) {
        return RUN.resolve(name + ".pem");
    }

    private static void run(String command) {
        Programs.run((Object[]) command.split(" "));
    }
}
