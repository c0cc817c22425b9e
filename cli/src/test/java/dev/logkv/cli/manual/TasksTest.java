package dev.logkv.cli.manual;

import static dev.logkv.cli.manual.Page.ROOT;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.InSuite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Types the {@code console} blocks of the operator's tasks into a shell, and compares the output
 * with the pages. A story names sections in an order in which each finds the state that it needs,
 * so that few servers have to start. Its other lines are what happens in between.
 */
class TasksTest {
    private static final Path PAGES = ROOT.resolve("docs/operate");
    private static final Pattern SECTION = Pattern.compile("(\\S+\\.md)#(\\S+)");

    private static final String SERVER =
            """
            back-up.md#prepare-a-repository-and-a-key
            back-up.md#back-up-a-server
            $ redis-cli -p 7001 set order:1 paid
            OK
            $ redis-cli -p 7001 set cart:1 tea exat 4000000000
            OK
            back-up.md#back-up-on-a-schedule-instead
            $ redis-cli -p 7001 shutdown
            $ rm -r data
            restore.md#restore-a-server
            back-up.md#test-the-backup
            restore.md#restore-a-scheduled-backup
            $ redis-cli -p 7001 flushall; ln -s 7001.log logkv.log
            OK
            $ cat logkv.log
            ... FLUSHALL ...
            undo.md#find-the-time
            undo.md#roll-a-server-back
            $ redis-cli -p 7001 del cart:1
            (integer) 1
            $ redis-cli -p 7001 set order:1 wrong ex 100000
            OK
            undo.md#copy-single-keys-back
            $ redis-cli -p 7001 get order:1
            "paid"
            $ redis-cli -p 7001 ttl order:1
            (integer) -1
            $ redis-cli -p 7001 expiretime cart:1
            (integer) 4000000000
            sizing.md#measure-the-live-data
            disk-full.md#find-what-takes-the-space
            compaction.md#a-server
            upgrade.md#make-a-backup-to-go-back-to
            upgrade.md#upgrade-a-server
            corruption.md#a-server-or-a-program
            $ rm -r data; mv repaired data
            $ logkv serve data --port 7001
            grow.md#turn-a-server-into-a-cluster
            $ redis-cli -p 7001 get order:1
            "paid"
            """;

    private static final String CLUSTER =
            """
            back-up.md#prepare-a-repository-and-a-key
            back-up.md#back-up-a-cluster
            $ redis-cli -c -p 7001 set order:1 paid
            OK
            restore.md#restore-a-cluster
            upgrade.md#upgrade-a-cluster
            $ crash 7003; rm -r node3
            replace-node.md#replace-a-disk
            $ crash 7002; crash 7003; rm -r node2 node3
            lost-majority.md#check-the-cluster
            lost-majority.md#continue-from-the-last-replica
            grow.md#add-a-node
            grow.md#split-the-shards
            grow.md#rebalance
            replace-node.md#remove-a-running-node
            $ stopped 7004; rm -r node4; crash 7003
            replace-node.md#check-the-cluster
            replace-node.md#replace-a-machine
            $ crash 7002; crash 7004
            lost-majority.md#create-a-new-cluster-from-the-survivors
            $ redis-cli -p 7001 get order:1
            "paid"
            """;

    private static final String MIGRATION =
            """
            $ redis-server --bind 127.0.0.1 --port 6390 >redis.log &
            $ redis-cli -p 6390 info server
            # Server
            ...
            $ redis-cli -p 6390 mset order:1 paid order:2 open; redis-cli -p 6390 save
            OK
            OK
            move-from-redis.md#prepare
            move-from-redis.md#make-a-trial-copy
            move-from-redis.md#move-with-the-writers-stopped
            move-from-redis.md#1-follow-redis
            $ redis-cli -p 6390 set order:2 paid
            OK
            move-from-redis.md#2-cut-over
            move-from-redis.md#3-switch-the-application
            $ redis-cli -p 7001 get order:2
            "paid"
            $ redis-cli -p 7001 set order:3 open
            OK
            $ redis-server --bind 127.0.0.1 --port 6390 >redis.log &
            $ redis-cli -p 6390 info persistence | grep ^loading:
            loading:0
            move-back-to-redis.md#copy-the-data
            $ redis-cli -p 6390 get order:3
            "open"
            """;

    @Test
    @InSuite("tutorials")
    void tasks_ofAServer_printWhatThePagesShow(@TempDir Path temp) throws IOException {
        follow(SERVER, temp);
    }

    @Test
    @InSuite("tutorials")
    void tasks_ofACluster_printWhatThePagesShow(@TempDir Path temp) throws IOException {
        follow(CLUSTER, temp);
    }

    @Test
    @InSuite("tutorials")
    void tasks_ofAMigration_printWhatThePagesShow(@TempDir Path temp) throws IOException {
        follow(MIGRATION, temp);
    }

    @Test
    void stories_containEveryBlockOfThePages() throws IOException {
        String all = transcript(SERVER + CLUSTER + MIGRATION);

        try (var files = Files.newDirectoryStream(PAGES, "*.md")) {
            for (Path file : files) {
                assertThat(Page.read(file).blocks("console"))
                        .as("the blocks of %s", file)
                        .allMatch(all::contains);
            }
        }
    }

    @Test
    void alerts_areInTroubleshooting_andNameAnExistingRunbook() {
        String rules = Page.read(ROOT.resolve("deploy/chart/monitoring/alerts.yaml")).text();
        Page troubleshooting = Page.read(PAGES.resolve("troubleshooting.md"));
        List<String> alerts = Page.find("alert: (\\w+)", rules);

        assertThat(Page.find("`(LogKV\\w+)`", troubleshooting.section("alerts").text()))
                .isNotEmpty()
                .containsExactlyInAnyOrderElementsOf(alerts);
        assertThat(Page.find("runbook: (\\S+)", rules))
                .hasSameSizeAs(alerts)
                .allSatisfy(runbook -> {
                    List<String> parts = List.of(runbook.split("#", 2));
                    assertThat(Page.read(ROOT.resolve(parts.getFirst())).anchors())
                            .containsAll(parts.subList(1, parts.size()));
                });
    }

    /** A directory stands in for the bucket. */
    private static void follow(String story, Path directory) throws IOException {
        Files.createDirectories(directory.resolve("bucket/orders"));
        String transcript = new Ports().replaceIn(transcript(story)).replace("s3://", "");
        try (var terminal = new Terminal(directory, ROOT.resolve("examples"))) {
            new Operator(terminal).follow(Step.parse(transcript));
        }
    }

    private static String transcript(String story) {
        return story.lines().map(TasksTest::expand).collect(joining());
    }

    private static String expand(String line) {
        var link = SECTION.matcher(line);
        if (!link.matches()) {
            return line + "\n";
        }
        Page section = Page.read(PAGES.resolve(link.group(1))).section(link.group(2));
        return String.join("", section.blocks("console"));
    }
}
