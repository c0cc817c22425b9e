package dev.logkv.tests.applications.defaults;

import dev.logkv.tests.applications.Project;
import java.nio.file.Path;

/** The client libraries. Each is given only addresses, and a master's name for Sentinel. */
enum Library {
    REDISSON,
    SPRING_LETTUCE,
    SPRING_JEDIS,
    NODE_REDIS,
    PHPREDIS;

    Client connect(Deployment deployment, Path logs) {
        return switch (this) {
            case REDISSON -> new RedissonAdapter(deployment);
            case SPRING_LETTUCE -> SpringAdapter.onLettuce(deployment);
            case SPRING_JEDIS -> SpringAdapter.onJedis(deployment);
            case NODE_REDIS ->
                    new ScriptAdapter(
                            "node", Project.nodeRedis().resolve("adapter.js"), deployment, logs);
            case PHPREDIS ->
                    new ScriptAdapter(
                            "php", Project.phpRedis().resolve("adapter.php"), deployment, logs);
        };
    }

    /** Returns false if the library lacks the operation, whatever the server is. */
    boolean supports(Check check, Topology topology) {
        boolean isCluster = topology == Topology.CLUSTER;
        return switch (this) {
            case REDISSON, NODE_REDIS -> true;
            case SPRING_LETTUCE -> !(isCluster && check == Check.TRANSACTION);
            case SPRING_JEDIS ->
                    !(isCluster && (check == Check.TRANSACTION || check == Check.PIPELINE));
            case PHPREDIS ->
                    check != Check.COMPARE_AND_DELETE && !(isCluster && check == Check.PIPELINE);
        };
    }
}
