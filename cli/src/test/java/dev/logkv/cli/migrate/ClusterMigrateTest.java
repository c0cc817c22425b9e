package dev.logkv.cli.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code migrate} between LogKV clusters. */
class ClusterMigrateTest {

    @RegisterExtension final Servers servers = new Servers();

    @Test
    @Tag("long")
    void migrate_fromOneShardToThree_movesKeysAndBuckets(@TempDir Path temp) throws Exception {

        Server source = servers.logkvCluster(temp, 1, 1).getFirst();
        List<Server> nodes = servers.logkvCluster(temp, 3, 3);
        Server target = nodes.getLast();
        var keys = new ArrayList<>(Samples.fill(source));
        Samples.fillStreams(source);
        // Each is larger than what one command may write.
        for (int i = 0; i < 40; i++) {
            int part = i;
            source.run("ZADD huge" + Samples.repeat(j -> " " + j + " " + part + "/" + j));
            source.call("APPEND", "long", "x".repeat(100_000));
            source.run("KV.PUT bucket" + i % 8 + " k" + i + " v PXAT " + (Samples.LATER + i));
        }
        keys.addAll(List.of("huge", "long"));

        Servers.assertMigrates(source, target);
        Servers.assertMigrates(source, nodes.getFirst(), "--replace");

        Samples.assertEqual(source, target, keys);
        Samples.assertEqualStreams(source, target);
        for (int i = 0; i < 8; i++) {
            String scan = "KV.SCAN bucket" + i + " WITHEXPIRY";
            assertThat(target.text(scan)).isEqualTo(source.text(scan)).contains("k" + i);
        }
        Server back = servers.logkv();
        Servers.assertMigrates(target, back);
        Samples.assertEqual(source, back, keys);
        assertThat(Servers.migrate(nodes.getFirst(), target, "--replace").exitCode()).isEqualTo(2);
        assertThat(Servers.migrate(back.run("SELECT 1", "SET k v"), target, "--replace").err())
                .contains("not copied: database 1: 1 key;");
    }
}
