package dev.logkv.server.routing;

import static dev.logkv.server.testing.FakeCluster.OTHER;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.testing.AclFiles;
import dev.logkv.server.testing.FakeReplica.HeldCommit;
import dev.logkv.server.testing.TestNode;
import dev.logkv.testkit.RespClient;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Tests what can change while an admitted request waits for its lane's next round. */
@Timeout(60)
class AdmissionTest {
    private static final String USERS = "user default on nopass ~* &* +@all";

    @RegisterExtension final TestNode node = new TestNode(3);

    @Test
    void request_whosePermissionIsRevokedMeanwhile_isRefused(@TempDir Path directory)
            throws Exception {
        Path file = AclFiles.write(directory, USERS);
        node.restart(3, options -> options.aclFile(file));
        HeldCommit commit = occupyTheLane();
        RespClient writer = admitIncrement();
        AclFiles.write(directory, USERS + " -incr");
        node.expect("ACL LOAD", "+OK");

        commit.succeed();

        assertThat(writer.read()).startsWith("-NOPERM ");
        node.expect("GET b", "1");
        assertThat(node.run("INFO commandstats"))
                .containsPattern("cmdstat_incr:calls=0,.*rejected_calls=1,");
    }

    @Test
    void request_overtakenByAPause_waitsForItsEnd() throws Exception {
        HeldCommit commit = occupyTheLane();
        RespClient writer = admitIncrement();
        node.expect("CLIENT PAUSE 600000 WRITE", "+OK");

        commit.succeed();

        node.awaitWaiting(1);
        node.expect("GET b", "1");
        node.expect("CLIENT UNPAUSE", "+OK");
        assertThat(writer.read()).isEqualTo(":2");
    }

    @Test
    void request_whoseLaneLosesTheLeadMeanwhile_isRedirected() throws Exception {
        HeldCommit commit = occupyTheLane();
        RespClient writer = admitIncrement();
        node.cluster().setLeader(0, OTHER);

        commit.succeed();

        assertThat(writer.read()).startsWith("-MOVED 3300 ");
    }

    @Test
    void request_whoseClientIsKilledMeanwhile_neverRuns() throws Exception {
        HeldCommit commit = occupyTheLane();
        admitIncrement();
        node.expect("CLIENT KILL TYPE NORMAL", ":2");

        commit.succeed();

        node.expect("GET b", "1");
    }

    @Test
    void unwatch_inAnotherLane_releasesTheKeysOfAllLanes() {
        node.run("WATCH b", "WATCH c", "GET a", "UNWATCH", "WATCH {b}2");
        assertThat(node.send("SET b 1").read()).isEqualTo("+OK");
        assertThat(node.send("SET c 1").read()).isEqualTo("+OK");

        node.run("MULTI", "GET b");

        node.expect("EXEC", "[1]");
    }

    private HeldCommit occupyTheLane() throws InterruptedException {
        node.replica(0).holdNextCommit();
        node.send("SET b 1");
        return node.replica(0).awaitCommit();
    }

    private RespClient admitIncrement() {
        RespClient writer = node.send("INCR b");
        node.client().runUntil("CLIENT LIST", list -> list.contains("cmd=incr"));
        return writer;
    }
}
