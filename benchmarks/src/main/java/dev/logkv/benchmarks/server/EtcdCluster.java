package dev.logkv.benchmarks.server;

import java.io.IOException;
import java.io.InputStream;
import java.net.Proxy;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;

/** Three etcd members on loopback, with their default settings. */
record EtcdCluster(List<Server> members, Duration timeout) {

    static EtcdCluster start(Part part, Sandbox sandbox) throws IOException {
        part.progress("starting etcd");
        var peers = new LinkedHashMap<String, String>();
        var initial = new StringJoiner(",");
        for (int i = 0; i < ClusterPart.REPLICAS; i++) {
            String url = Server.url(part.nextPort());
            peers.put("member" + i, url);
            initial.add("member" + i + "=" + url);
        }
        var members = new ArrayList<Server>();
        for (Map.Entry<String, String> peer : peers.entrySet()) {
            Server member = part.server(sandbox, ServerKind.ETCD, true, List.of());
            member.launch(
                    "--name=" + peer.getKey(),
                    "--listen-peer-urls=" + peer.getValue(),
                    "--initial-advertise-peer-urls=" + peer.getValue(),
                    "--initial-cluster=" + initial);
            members.add(member);
        }
        return new EtcdCluster(members, sandbox.timeout());
    }

    /** Returns the leader, because requests through another member would take longer. */
    Server leader() throws IOException, InterruptedException {
        return Poll.until(
                "etcd to elect a leader",
                timeout,
                members,
                () -> {
                    for (Server member : members) {
                        if (metrics(member).lines().anyMatch("etcd_server_is_leader 1"::equals)) {
                            return member;
                        }
                    }
                    return null;
                });
    }

    private String metrics(Server member) throws IOException {
        URLConnection connection =
                URI.create(Server.url(member.port()) + "/metrics")
                        .toURL()
                        .openConnection(Proxy.NO_PROXY);
        connection.setReadTimeout(Math.toIntExact(timeout.toMillis()));
        try (InputStream in = connection.getInputStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
