package dev.logkv.server.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.LogKV;
import dev.logkv.build.Budget;
import dev.logkv.build.Effort;
import dev.logkv.build.InSuite;
import dev.logkv.server.DeclaredNames;
import dev.logkv.server.LogKVServer;
import dev.logkv.server.ServerOptions;
import dev.logkv.server.acl.AclFile;
import dev.logkv.server.testing.AclFiles;
import dev.logkv.server.testing.TestNode;
import dev.logkv.testkit.RespClient;
import dev.logkv.testkit.RespClient.Aggregate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Compares categories and permissions with those of {@code redis-server}. */
@InSuite("redis")
class RedisAclTest {
    private static final long SEED = Effort.seed(1);
    private static final int REQUESTS_MIN = 20_000;
    private static final int USERS = 200;

    /** The commands with keys or channels that the workload lacks. */
    private static final List<String> OTHERS =
            List.of(
                    "EVAL s 0",
                    "EVAL s 2 a1 b2 c",
                    "EVALSHA s 1 a1",
                    "EVAL_RO s 2 a1 b2",
                    "EVALSHA_RO s 1 a1",
                    "MEMORY USAGE a1",
                    "OBJECT ENCODING a1",
                    "OBJECT REFCOUNT a1",
                    "PUBLISH a1 m",
                    "SPUBLISH b2 m",
                    "SUBSCRIBE a1 b2",
                    "SSUBSCRIBE a1 b2",
                    "PSUBSCRIBE *1 *",
                    "PSUBSCRIBE *1",
                    "UNSUBSCRIBE a1",
                    "CONFIG GET save",
                    "CLIENT ID",
                    "AUTH x");

    private final Random random = new Random(SEED);

    @RegisterExtension final TestNode node = new TestNode(1);

    @TempDir private Path directory;

    @Test
    void categories_ofSharedCommands_areTheSame() throws IOException {
        try (var redis = new RedisProcess(directory);
                var reference = new RespClient(redis.address())) {
            RespClient client = node.connect();
            var shared = new TreeSet<>(client.list("COMMAND", "LIST"));
            shared.retainAll(reference.list("COMMAND", "LIST"));

            assertThat(client.list("ACL", "CAT")).containsAll(reference.list("ACL", "CAT"));
            assertThat(shared)
                    .hasSizeGreaterThan(200)
                    .allSatisfy(name ->
                            assertThat(categories(client, name))
                                    .isEqualTo(categories(reference, name)));
        }
    }

    @Test
    void dryRun_withAFileThatRedisHasSaved_givesTheSameVerdicts() throws IOException {
        Path file = Files.createFile(directory.resolve("users.acl"));
        try (var redis = new RedisProcess(directory, "--aclfile", file.toString());
                var reference = new RespClient(redis.address())) {
            defineUsers(reference);
            assertThat(reference.run("ACL SAVE")).isEqualTo("+OK");
            // Redis's own file is the reference, should it differ from the users that it has saved.
            assertThat(reference.run("ACL LOAD")).isEqualTo("+OK");
            ServerOptions options = ServerOptions.builder().port(0).aclFile(file).build();
            try (LogKV store = LogKV.inMemory();
                    LogKVServer server = LogKVServer.start(store, options);
                    var client = new RespClient(server.address())) {
                assertThat(client.run("ACL USERS")).isEqualTo(reference.run("ACL USERS"));
                compareVerdicts(reference, client);
            }
        }
    }

    private void compareVerdicts(RespClient reference, RespClient client) {
        var mismatches = new TreeMap<String, String>();
        var verdicts = new TreeMap<String, Integer>();
        var workload = new Workload(SEED, Reference.REDIS_7_0);
        int count = 0;
        for (Budget budget = Budget.start(REQUESTS_MIN); budget.allows(count); ) {
            var batch = new ArrayList<>(workload.next());
            batch.add(Request.of(pick(OTHERS).split(" ")));
            for (Request request : batch) {
                count++;
                String user = "u" + random.nextInt(USERS);
                Object[] dryRun =
                        Stream.concat(Stream.of("ACL", "DRYRUN", user), request.words().stream())
                                .toArray();
                String expected = reference.call(dryRun);
                String actual = client.call(dryRun);
                verdicts.merge(actual.replaceFirst("(?s)'.*'", ""), 1, Integer::sum);
                // Redis 7.0 finds no key in a PFMERGE without sources, and so checks none.
                boolean isUnchecked =
                        request.name().equals("PFMERGE") && request.words().size() == 2;
                if (!isUnchecked && !agrees(actual, expected)) {
                    mismatches.putIfAbsent(
                            request.name(),
                            user
                                    + " "
                                    + request
                                    + ": "
                                    + Request.show(actual + ", not " + expected, 200));
                }
            }
        }
        System.out.println("seed " + SEED + ": " + verdicts);
        assertThat(String.join("\n", mismatches.values())).isEmpty();
        assertThat(verdicts.get("+OK")).isBetween(count / 10, count / 10 * 9);
    }

    /** LogKV refuses a request whose keys it cannot find. Redis leaves that to the command. */
    private static boolean agrees(String actual, String expected) {
        return abbreviate(actual).equals(abbreviate(expected))
                || actual.equals("-ERR Invalid arguments specified for command");
    }

    /** Redis ends a quoted name at a zero byte, and LogKV shortens a long one. */
    private static String abbreviate(String reply) {
        return reply.replaceFirst("(?s)('[^\0]{0,100}).*'", "$1'");
    }

    private void defineUsers(RespClient reference) {
        List<String> commands = reference.list("COMMAND", "LIST").stream().sorted().toList();
        List<String> categories = reference.list("ACL", "CAT");
        for (int user = 0; user < USERS; user++) {
            String rules = selector(commands, categories);
            while (random.nextInt(3) == 0) {
                rules += " (" + selector(commands, categories) + ")";
            }
            assertThat(reference.run("ACL SETUSER u" + user + " on >pw " + rules)).isEqualTo("+OK");
        }
        // Redis abbreviates what it saves, so no other line is certain to have every name.
        assertThat(
                        AclFile.read(
                                AclFiles.write(directory, "user u +" + String.join(" +", commands)),
                                DeclaredNames.ALL))
                .hasSize(1);
    }

    /** Gives keys and channels their permissions by their last character. */
    private String selector(List<String> commands, List<String> categories) {
        var rules = new ArrayList<>(List.of(pick(List.of("+@all", "+@all", "+@all", "+select|1"))));
        for (int i = random.nextInt(6); i > 0; i--) {
            rules.add(
                    pick(List.of("+", "-"))
                            + (random.nextBoolean() ? "@" + pick(categories) : pick(commands)));
        }
        for (String end : List.of("0", "1", "2", "[^012]")) {
            rules.add(pick(List.of("~*", "~*", "%R~*", "%W~*", "~none")) + end);
            rules.add(pick(List.of("&*", "&none")) + end);
        }
        return String.join(" ", rules);
    }

    private String pick(List<String> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private static Set<String> categories(RespClient client, String command) {
        var reply = (Aggregate) client.send("COMMAND", "INFO", command).readTree();
        var labels = (Aggregate) ((Aggregate) reply.elements().getFirst()).elements().get(6);
        return labels.elements().stream().map(Object::toString).collect(Collectors.toSet());
    }
}
