package dev.logkv.tests.applications.defaults;

import static org.junit.jupiter.api.Assertions.assertAll;

import dev.logkv.build.Effort;
import dev.logkv.build.InSuite;
import dev.logkv.tests.cluster.harness.TestCluster;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.function.Executable;

/**
 * Every {@link Library} runs every {@link Check} on each topology. LogKV and Redis must give the
 * same results, so a failure on Redis shows a faulty check. {@code -Dlogkv.only} selects cases such
 * as {@code REDISSON/LOCK}.
 */
@InSuite("defaults")
class DefaultSettingsTest {
    /** The checks in which a client may turn to a follower, or wait for one. */
    private static final List<Check> ON_FOLLOWERS =
            List.of(Check.MANY_GETS_AFTER_SETS, Check.ALL_KEYS, Check.LOCK, Check.SUBSCRIBE);

    @RegisterExtension final TestCluster cluster = new TestCluster();

    @Test
    void redis_standalone_passesAllChecks() {
        try (var redis = new RedisServers(cluster)) {
            assertChecksPass(redis.standalone());
        }
    }

    @Test
    void redis_withSentinel_passesAllChecks() {
        try (var redis = new RedisServers(cluster)) {
            assertChecksPass(redis.withSentinel());
        }
    }

    @Test
    void redis_unevenCluster_passesAllChecks() {
        try (var redis = new RedisServers(cluster)) {
            assertChecksPass(redis.unevenCluster());
        }
    }

    @Test
    void logKV_standalone_passesAllChecks() {
        assertChecksPass(new LogKVServers(cluster).standalone());
    }

    @Test
    void logKV_withSentinel_passesAllChecks() {
        assertChecksPass(new LogKVServers(cluster).withSentinel());
    }

    @Test
    void logKV_unevenCluster_passesAllChecks() {
        var servers = new LogKVServers(cluster);
        servers.startCluster();
        assertAll(
                () -> assertChecksPass(servers.withTwoMasters()),
                () -> assertChecksPass(servers.withOneMaster(), ON_FOLLOWERS));
    }

    private void assertChecksPass(Deployment deployment) {
        assertChecksPass(deployment, List.of(Check.values()));
    }

    private void assertChecksPass(Deployment deployment, List<Check> script) {
        var libraries = new ArrayList<Executable>();
        for (Library library : Library.values()) {
            List<Check> checks =
                    script.stream()
                            .filter(check -> library.supports(check, deployment.topology()))
                            .filter(check ->
                                    check != Check.MANY_GETS_AFTER_SETS
                                            || deployment.awaitReplicas() == null)
                            .filter(check -> Effort.selects(library + "/" + check))
                            .toList();
            if (!checks.isEmpty()) {
                libraries.add(() -> assertChecksPass(deployment, library, checks));
            }
        }
        assertAll(deployment.masters().size() + " master(s)", libraries);
    }

    private void assertChecksPass(Deployment deployment, Library library, List<Check> checks) {
        try (Client client = library.connect(deployment, cluster.logs())) {
            assertAll(
                    library.toString(),
                    checks.stream().map(check -> () -> run(check, client, deployment)));
        }
    }

    private static void run(Check check, Client client, Deployment deployment) {
        try {
            deployment.flushAll();
            Runnable catchUp = client.readsFromReplicas() ? deployment.awaitReplicas() : null;
            check.run(client, catchUp == null ? () -> {} : catchUp);
        } catch (RuntimeException | AssertionError e) {
            throw new AssertionError(check + ": " + e, e);
        }
    }
}
