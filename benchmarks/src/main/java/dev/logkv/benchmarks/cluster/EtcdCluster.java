package dev.logkv.benchmarks.cluster;

import dev.logkv.benchmarks.server.Dataset;
import dev.logkv.benchmarks.server.Part;
import dev.logkv.benchmarks.server.Poll;
import dev.logkv.benchmarks.server.RespProtocol;
import dev.logkv.benchmarks.server.Sandbox;
import dev.logkv.benchmarks.server.Server;
import dev.logkv.benchmarks.server.ServerKind;
import dev.logkv.benchmarks.suite.Json;
import java.io.IOException;
import java.io.InputStream;
import java.net.Proxy;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import tools.jackson.databind.JsonNode;

/** Three etcd members on loopback, with their default settings. */
public record EtcdCluster(List<Server> members, Duration timeout) {

    public static EtcdCluster start(Part part, Sandbox sandbox) throws IOException {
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

    /** Returns a writer on the JSON gateway, which is slower than gRPC by much less than a wait. */
    public Handovers.Group writer(int valueBytes) throws IOException, InterruptedException {
        return new Writer(this, leader(), new Dataset(valueBytes));
    }

    /** Its member stays the same during a change, and then forwards its writes to the leader. */
    private static final class Writer implements Handovers.Group {
        private static final String PREFIX = "handover";

        private final EtcdCluster etcd;
        private final Dataset dataset;
        private volatile Server member;
        private int acknowledged;

        Writer(EtcdCluster etcd, Server member, Dataset dataset) {
            this.etcd = etcd;
            this.member = member;
            this.dataset = dataset;
        }

        @Override
        public List<Server> nodes() {
            return etcd.members();
        }

        @Override
        public Server leader() throws IOException, InterruptedException {
            // A leader drops a forwarded write silently while it hands over, but refuses its own.
            member = etcd.leader();
            return member;
        }

        @Override
        public void move(Server leader, Server successor) throws IOException {
            String id =
                    etcd.post(successor, "maintenance/status", Map.of())
                            .at("/header/member_id")
                            .asString();
            etcd.post(leader, "maintenance/transfer-leadership", Map.of("targetID", id));
        }

        @Override
        public void write() throws IOException, InterruptedException {
            var put =
                    Map.of(
                            "key",
                            base64(PREFIX + acknowledged),
                            "value",
                            base64(dataset.value(acknowledged)));
            for (long began = System.nanoTime(); ; Thread.sleep(ShardWriter.RETRY_PAUSE)) {
                try {
                    etcd.post(member, "kv/put", put);
                    acknowledged++;
                    return;
                } catch (IOException e) {
                    if (System.nanoTime() - began > etcd.timeout().toNanos()) {
                        throw e;
                    }
                }
            }
        }

        @Override
        public void verify() throws IOException {
            // The colon follows the digits.
            var range =
                    Map.of(
                            "key",
                            base64(PREFIX),
                            "range_end",
                            base64(PREFIX + ":"),
                            "count_only",
                            true);
            int count = etcd.post(member, "kv/range", range).path("count").asInt(0);
            if (count != acknowledged) {
                throw new IOException("etcd has " + count + " of " + acknowledged + " keys");
            }
        }

        private static String base64(String text) {
            return Base64.getEncoder().encodeToString(RespProtocol.ascii(text));
        }
    }

    private JsonNode post(Server member, String method, Map<String, ?> request) throws IOException {
        URLConnection connection = open(member, "/v3/" + method);
        connection.setDoOutput(true);
        connection.getOutputStream().write(Json.LINES.writeValueAsBytes(request));
        try (InputStream in = connection.getInputStream()) {
            return Json.LINES.readTree(in.readAllBytes());
        }
    }

    private String metrics(Server member) throws IOException {
        try (InputStream in = open(member, "/metrics").getInputStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private URLConnection open(Server member, String path) throws IOException {
        URLConnection connection =
                URI.create(Server.url(member.port()) + path).toURL().openConnection(Proxy.NO_PROXY);
        connection.setReadTimeout(Math.toIntExact(timeout.toMillis()));
        return connection;
    }
}
