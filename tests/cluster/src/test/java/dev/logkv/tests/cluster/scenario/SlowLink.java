package dev.logkv.tests.cluster.scenario;

import dev.logkv.tests.cluster.harness.Host;
import dev.logkv.tests.cluster.harness.Programs;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * A throttled link from this JVM's network namespace to a second one. The JVM must have been
 * started under {@link #UNSHARE}, so that nothing outside changes or outlives it.
 *
 * <p>Both ends have loopback addresses, on which nodes need no TLS.
 */
final class SlowLink {
    static final List<String> UNSHARE =
            List.of(
                    "unshare --map-root-user --net --mount --pid --mount-proc --kill-child"
                            .split(" "));

    private static final String NEAR = "127.1.0.1";
    private static final String FAR = "127.1.0.2";
    private static final String ENTER_FAR = "nsenter --net=/run/netns/far";

    private final int nearHosts;
    private int hosts;

    /** Creates the link. The first {@code nearHosts} hosts are at this end, and later ones not. */
    SlowLink(int megabitsPerSecond, int nearHosts) {
        if (ProcessHandle.current().pid() != 1) {
            throw new IllegalStateException("start this JVM with " + String.join(" ", UNSHARE));
        }
        this.nearHosts = nearHosts;
        Programs.run(
                "sh",
                "-ec",
                """
                mount -t tmpfs tmpfs /run
                ip netns add far
                ip link add name slow type veth peer name slow netns far
                """);
        String end =
                """
                ip link set lo up
                ip address delete 127.0.0.1/8 dev lo
                ip address add 127.0.0.1/32 dev lo
                echo 1 >/proc/sys/net/ipv4/conf/slow/route_localnet
                ip address add $0/24 dev slow scope link
                ip link set slow up
                tc qdisc add dev slow root tbf rate $1mbit burst 128kb latency 100ms
                """;
        Programs.run("sh", "-ec", end, NEAR, megabitsPerSecond);
        Programs.run("ip", "netns", "exec", "far", "sh", "-ec", end, FAR, megabitsPerSecond);
    }

    Host newHost(Path directory) {
        boolean isNear = ++hosts <= nearHosts;
        List<String> around = isNear ? List.of() : List.of(ENTER_FAR.split(" "));
        return new Host(
                isNear ? NEAR : FAR, 7000 + 10 * hosts, directory, around, Map.of(), () -> {});
    }
}
