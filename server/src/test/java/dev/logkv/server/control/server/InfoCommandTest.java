package dev.logkv.server.control.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.testing.TestServer;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests {@code INFO} and the statistics that it reports. */
class InfoCommandTest {
    @RegisterExtension final TestServer server = new TestServer();

    @Test
    @EnabledOnOs(OS.LINUX)
    void info_fieldsThatDashboardsRead_haveValues() {
        String info =
                server.client()
                        .runUntil("INFO", reply -> !reply.contains("instantaneous_ops_per_sec:0"));
        for (String field :
                List.of(
                        "instantaneous_ops_per_sec",
                        "used_memory_rss",
                        "used_memory_peak_human",
                        "total_system_memory")) {
            assertThat(info).containsPattern(field + ":[1-9]");
        }
        assertThat(info)
                .contains(
                        "aof_last_write_status:ok",
                        "used_cpu_user_main_thread:",
                        "pubsub_clients:0");
        assertThat(server.run("INFO latencystats"))
                .containsPattern("latency_percentiles_usec_info:p50=[1-9]");
    }

    @Test
    void info_sections_areSelectedByName() {
        assertThat(titles("INFO"))
                .containsExactly(
                        "Server",
                        "Clients",
                        "Memory",
                        "Persistence",
                        "Stats",
                        "Replication",
                        "CPU",
                        "Modules",
                        "Errorstats",
                        "Cluster",
                        "Store",
                        "Keyspace");
        assertThat(titles("INFO all"))
                .hasSize(15)
                .contains("Commandstats")
                .isEqualTo(titles("INFO default commandstats latencystats search"));
        assertThat(titles("INFO cpu SERVER cpu nosuch")).containsExactly("Server", "CPU");
        server.expect(
                "INFO cluster replication",
                "# Replication\r\nrole:master\r\nconnected_slaves:0\r\nmaster_repl_offset:0\r\n\r\n# Cluster\r\ncluster_enabled:0\r\n");
        server.run("HELLO 3");
        server.expect("INFO nosuch", "txt:");
    }

    @Test
    void info_fieldsThatClientsRead_arePresent() {
        List.of("SET a 1", "SET b 1 EX 9", "SELECT 3", "SET c 1").forEach(server::run);
        assertThat(server.run("INFO").lines())
                .contains(
                        "redis_version:7.2.11",
                        "tcp_port:" + server.server().address().getPort(),
                        "loading:0",
                        "maxmemory_policy:noeviction",
                        "store_sequence:" + server.store().stats().sequence(),
                        "db0:keys=2,expires=1,avg_ttl=0",
                        "db3:keys=1,expires=0,avg_ttl=0");
    }

    @Test
    void info_compressionRatio_isThatOfTheTables() {
        assertThat(server.run("INFO").lines()).contains("store_compression_ratio:0.00");
        server.run("SET k " + "v".repeat(900));
        server.store().flush();

        double ratio = server.store().stats().tree().compressionRatio();
        assertThat(ratio).isGreaterThan(1);
        assertThat(server.run("INFO").lines())
                .contains(String.format(Locale.ROOT, "store_compression_ratio:%.2f", ratio));
    }

    @Test
    void statistics_afterAReset_countExactlyWhatFollows() {
        List.of(
                        "NOSUCH",
                        "GET k",
                        "CONFIG RESETSTAT",
                        "SET k v PX 10",
                        "MGET k k absent",
                        "INCR k",
                        "GET",
                        "MULTI",
                        "LLEN k",
                        "EXEC")
                .forEach(server::run);
        server.advance(11);
        server.run("GET k");
        String info = server.run("INFO all");
        assertThat(info.lines())
                .contains(
                        "total_commands_processed:8",
                        "total_error_replies:3",
                        "keyspace_hits:3",
                        "keyspace_misses:2",
                        "expired_keys:1",
                        "errorstat_ERR:count=2",
                        "errorstat_WRONGTYPE:count=1",
                        "connected_clients:1");
        assertThat(info.replaceAll("usec=\\d+,usec_per_call=[\\d.]+,", "").lines())
                .contains(
                        "cmdstat_get:calls=1,rejected_calls=1,failed_calls=0",
                        "cmdstat_llen:calls=1,rejected_calls=0,failed_calls=1",
                        "cmdstat_config|resetstat:calls=1,rejected_calls=0,failed_calls=0");
    }

    @Test
    void statistics_networkBytes_areThoseOfRequestsAndReplies() {
        server.run("CONFIG RESETSTAT");
        assertThat(server.client().sendRaw("INFO stats\r\n").read().lines())
                .contains("total_net_input_bytes:12", "total_net_output_bytes:5");
    }

    @Test
    void statistics_blockedCommandIsServed_countsOneCall() {
        server.block("BLPOP list 0");
        assertThat(server.run("INFO clients").lines()).contains("blocked_clients:1");
        server.run("RPUSH list a");
        assertThat(server.run("INFO all"))
                .contains("blocked_clients:0\r", "cmdstat_blpop:calls=1,");
    }

    private List<String> titles(String command) {
        return server.run(command)
                .lines()
                .filter(line -> line.startsWith("# "))
                .map(line -> line.substring(2))
                .toList();
    }
}
