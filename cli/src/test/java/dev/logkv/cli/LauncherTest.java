package dev.logkv.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs the launcher script in a built checkout, with a fake JVM that prints its arguments. */
@DisabledOnOs(OS.WINDOWS) // a shell script
class LauncherTest {

    @TempDir Path temp;

    /** The launcher's build directory, to which the paths of the jars are relative. */
    private static final String BASE = "cli/target/launcher";

    private static final List<String> CORE_JARS =
            List.of("lib/logkv-cli-1.jar", "lib/logkv-1.jar", "lib/picocli-4.jar");

    private static final List<String> SERVER_JARS =
            List.of("lib/logkv-server-1.jar", "lib/logkv-1.jar", "lib/lucene-core-10.jar");

    private static final List<String> NODE_JARS =
            List.of("lib/logkv-cluster-1.jar", "lib/ratis-server-3.jar", "lib/slf4j-api-2.jar");

    private static final List<String> SCRIPT_JARS = List.of("lib/logkv-lua-1.jar");

    private static final List<String> STORAGE_JARS =
            List.of("lib/logkv-s3-1.jar", "lib/sdk-core-2.jar", "lib/slf4j-api-2.jar");

    /** As in a real build, the lists overlap. */
    private static final String LISTS =
            """
            jars_core='%1$s'
            jars_server='%2$s'
            jars_node='%3$s,%2$s'
            jars_scripts='%2$s,%4$s'
            jars_storage='%5$s'
            """
                    .formatted(
                            String.join(",", CORE_JARS),
                            String.join(",", SERVER_JARS),
                            String.join(",", NODE_JARS),
                            String.join(",", SCRIPT_JARS),
                            String.join(",", STORAGE_JARS));

    private static final List<String> STAMPS =
            List.of("cli/target/launcher-core.stamp", "cli/target/launcher-all.stamp");

    private Path checkout;

    @BeforeEach
    void createCheckout() throws IOException {
        checkout = temp.toRealPath().resolve("a checkout");
        Path given = Path.of(System.getProperty("logkv.root", ".."));
        Files.createDirectories(checkout.resolve(".mvn"));
        Files.copy(given.resolve("logkv"), checkout.resolve("logkv"));
        Files.copy(given.resolve(".mvn/fast-build.sh"), checkout.resolve(".mvn/fast-build.sh"));
        copyLauncherFiles(checkout.resolve("packaging"));
        createBuild(BASE, "");
        for (String stamp : STAMPS) {
            create(checkout.resolve(stamp), "");
        }
        installJdk("jdk");
    }

    /** Creates the lists in a directory of the checkout, and their jars with the given content. */
    private void createBuild(String directory, String content) throws IOException {
        Path base = checkout.resolve(directory);
        create(base.resolve("jars.list"), LISTS);
        for (List<String> jars :
                List.of(CORE_JARS, SERVER_JARS, NODE_JARS, SCRIPT_JARS, STORAGE_JARS)) {
            for (String jar : jars) {
                age(create(base.resolve(jar), content), 10);
            }
        }
    }

    /** Copies the directory {@code launcher} into a directory, and returns the copy. */
    static Path copyLauncherFiles(Path parent) throws IOException {
        Path copy = Files.createDirectories(parent.resolve("launcher"));
        try (Stream<Path> files = Files.list(FindJdkTest.root().resolve("packaging/launcher"))) {
            for (Path file : files.toList()) {
                Files.copy(file, copy.resolve(file.getFileName()));
            }
        }
        return copy;
    }

    @Test
    void modulePath_ofAnOrdinaryCommand_lacksTheServer() throws Exception {
        List<String> arguments = run(Map.of(), "get", "serve", "a b");

        assertThat(arguments).endsWith("get", "serve", "a b");
        assertThat(modulePath(arguments)).isEqualTo(CORE_JARS);
    }

    @Test
    void serve_alsoAfterDebug_getsAllJarsAndBothCompilers() throws Exception {
        for (String command : List.of("serve data", "--debug serve data")) {
            List<String> arguments = run(Map.of(), command.split(" "));

            assertThat(modulePath(arguments)).containsAll(CORE_JARS).containsAll(SERVER_JARS);
            assertThat(modulePath(arguments)).doesNotHaveDuplicates();
            assertThat(entries(arguments, "-cp"))
                    .doesNotHaveDuplicates()
                    .doesNotContainAnyElementsOf(SERVER_JARS);
            assertThat(arguments)
                    .contains("-Dio.netty.noUnsafe=true", "-XX:+UseSerialGC", "-Xmn32m")
                    .contains(
                            "-XX:CompileCommandFile="
                                    + checkout.resolve("packaging/launcher/jit-commands"))
                    .doesNotContain("-XX:TieredStopAtLevel=1");
        }
    }

    @Test
    void classPath_withRatis_isForServers() throws Exception {
        String unsafe = "--sun-misc-unsafe-memory-access=allow";
        for (String command : List.of("serve", "demo --cluster")) {
            List<String> arguments = run(Map.of(), command.split(" "));

            assertThat(arguments).as(command).contains(unsafe);
            assertThat(entries(arguments, "-cp")).containsAll(NODE_JARS);
            assertThat(modulePath(arguments))
                    .containsAll(SERVER_JARS)
                    .doesNotContainAnyElementsOf(NODE_JARS);
        }
        for (String command :
                List.of("cluster status", "compact --server=h:1", "demo", "get d --cluster")) {
            List<String> arguments = run(Map.of(), command.split(" "));

            assertThat(arguments).as(command).doesNotContain(unsafe, "-cp");
            assertThat(modulePath(arguments)).doesNotContainAnyElementsOf(NODE_JARS);
        }
    }

    @Test
    void backupAndRestore_getTheClustersJars_onlyIfTheyMayReadAShard() throws Exception {
        Path node = checkout.resolve("node");
        Path store = Files.createDirectories(node.resolve("shards/0/store"));
        for (String command :
                List.of(
                        "backup " + node,
                        "backup " + store,
                        "restore " + node,
                        "restore s3://b",
                        "backups " + node,
                        "backups s3://b")) {
            assertThat(entries(run(Map.of(), command.split(" ", 2)), "-cp"))
                    .as(command)
                    .containsAll(NODE_JARS);
        }
        for (String command : List.of("backup", "backups", "restore")) {
            assertThat(run(Map.of(), command, "from", "to")).doesNotContain("-cp");
        }
    }

    @Test
    void serve_whoseSettingsMayBeInAFile_getsLuaAndS3() throws Exception {
        List<String> arguments = run(Map.of(), "serve");

        assertThat(arguments).contains("--enable-native-access=ALL-UNNAMED");
        assertThat(entries(arguments, "-cp")).containsAll(SCRIPT_JARS).containsAll(STORAGE_JARS);
        assertThat(modulePath(arguments)).doesNotContainAnyElementsOf(SCRIPT_JARS);
    }

    @Test
    void s3AndEncryption_areOnlyForBackupsThatUseThem() throws Exception {
        for (String argument : List.of("s3://bucket", "--backup-key-file=k")) {
            assertThat(entries(run(Map.of(), "backups", argument), "-cp"))
                    .containsAll(STORAGE_JARS);
        }
        List<String> without = run(Map.of(), "get", "d", "s3://bucket");

        assertThat(without).doesNotContain("-cp");
        assertThat(modulePath(without)).doesNotContainAnyElementsOf(STORAGE_JARS);
    }

    @Test
    void migrateAndRepair_getTheServersJars() throws Exception {
        assertThat(modulePath(run(Map.of(), "repair"))).containsAll(SERVER_JARS);
        assertThat(modulePath(run(Map.of(), "--debug", "migrate"))).containsAll(SERVER_JARS);
    }

    @Test
    void javaOptions_followTheLaunchersOwn_andReplaceItsCollector() throws Exception {
        List<String> arguments =
                run(Map.of("LOGKV_JAVA_OPTIONS", "-Xmx2g  -XX:+UseG1GC -Xlog:gc*"), "serve", "d");

        assertThat(arguments)
                .containsSequence("-Xmx2g", "-XX:+UseG1GC", "-Xlog:gc*", "-p")
                .doesNotContain("-XX:+UseSerialGC", "-Xmn32m");
    }

    /** Returns the entries of the module path, relative to the build directory. */
    private List<String> modulePath(List<String> arguments) {
        return entries(arguments, "-p");
    }

    private List<String> entries(List<String> arguments, String option) {
        return Stream.of(arguments.get(arguments.indexOf(option) + 1).split(":"))
                .map(entry -> checkout.resolve(BASE).relativize(Path.of(entry)).toString())
                .toList();
    }

    @Test
    void jars_thatMavenBuiltByHand_areTaken_unlessASourceIsNewer() throws Exception {
        deleteStamps();
        installMaven("echo no build here; exit 1");
        age(create(checkout.resolve("pom.xml"), ""), 30);
        age(create(checkout.resolve("target/published-pom.xml"), ""), 20);
        createBuild("cli/target", "by hand");
        create(checkout.resolve("engine/target/logkv.jar"), "by hand");

        assertThat(run(Map.of(), "get", "a")).endsWith("get", "a");
        assertThat(run(Map.of(), "serve", "--scripts")).endsWith("serve", "--scripts");
        assertThat(checkout.resolve(BASE).resolve(CORE_JARS.getFirst())).hasContent("by hand");
        assertThat(checkout.resolve(BASE).resolve(CORE_JARS.getLast())).hasContent("by hand");
        assertThat(checkout.resolve("engine/target/launcher/logkv.jar")).hasContent("by hand");

        deleteStamps();
        age(checkout.resolve("pom.xml"), 15);
        assertThat(start(Map.of(), "get", "a")).isEqualTo(1);
        assertThat(Files.readString(temp.resolve("out"))).contains("no build here");
    }

    @Test
    void jars_ofAManualBuildThatOmittedAModule_areNotTaken() throws Exception {
        deleteStamps();
        installMaven("echo no build here; exit 1");
        age(create(checkout.resolve("pom.xml"), ""), 30);
        age(create(checkout.resolve("target/published-pom.xml"), ""), 20);
        createBuild("cli/target", "by hand");
        create(checkout.resolve("engine/target/logkv.jar"), "by hand");
        age(checkout.resolve("cli/target/lib/logkv-1.jar"), 25);

        assertThat(start(Map.of(), "get", "a")).isEqualTo(1);
        assertThat(Files.readString(temp.resolve("out"))).contains("no build here");
    }

    @Test
    void build_omitsTheExtensions_untilACommandNeedsThem() throws Exception {
        deleteStamps();
        age(create(checkout.resolve("pom.xml"), ""), 30);
        installMaven(
                """
                echo "$*" >>calls
                echo '[INFO] --- compiler:3:compile (default-compile) @ logkv-cli ---'
                mkdir -p cli/target/launcher/lib
                cp jars.list cli/target/launcher
                [ -f cli/target/launcher/lib/first ] || echo "$*" >cli/target/launcher/lib/first
                """);
        create(checkout.resolve("jars.list"), LISTS);

        assertThat(run(Map.of(), "demo")).contains("logkv: compiling logkv-cli");
        for (String command : List.of("cluster status", "demo --cluster", "serve d", "get a")) {
            run(Map.of(), command.split(" "));
        }

        assertThat(Files.readAllLines(checkout.resolve("calls")))
                .allMatch(call -> !call.contains("-Plint"))
                .allMatch(call -> call.contains("-Dlogkv.output=target/launcher"))
                .satisfiesExactly(
                        first -> assertThat(first).contains("-Dlogkv.launcher=core"),
                        second -> assertThat(second).contains("-Dlogkv.launcher=all"));
        assertThat(checkout.resolve(BASE).resolve("lib/first")).content().contains("launcher=core");
    }

    @Test
    void build_ofTheExtensions_leavesTheJarOfARunningCommandIntact() throws Exception {
        Files.delete(checkout.resolve(STAMPS.getLast()));
        String name = BASE + "/" + CORE_JARS.getFirst();
        Path jar = create(checkout.resolve(name), "old");
        installMaven("echo new >" + name);

        try (var open = Files.newInputStream(jar)) {
            run(Map.of(), "serve");

            assertThat(jar).hasContent("new");
            assertThat(open).hasContent("old");
        }
    }

    private void installMaven(String script) throws IOException {
        Path maven = create(checkout.resolve("mvnw"), "#!/bin/sh\n" + script);
        assertThat(maven.toFile().setExecutable(true)).isTrue();
    }

    private void deleteStamps() throws IOException {
        for (String stamp : STAMPS) {
            Files.delete(checkout.resolve(stamp));
        }
    }

    private static void age(Path file, long seconds) throws IOException {
        Instant time = Instant.parse("2026-01-01T00:00:00Z").minusSeconds(seconds);
        Files.setLastModifiedTime(file, FileTime.from(time));
    }

    @Test
    void jdk_isLookedForAgain_whenAnotherIsAskedFor_orItIsGone() throws Exception {
        Map<String, String> asked = Map.of("JAVA_HOME", "/somewhere");
        assertThat(run(asked)).startsWith("jdk");
        installJdk("other");

        assertThat(run(asked)).as("found before").startsWith("jdk");
        assertThat(run(Map.of("JAVA_HOME", "/elsewhere"))).startsWith("other");
        installJdk("third");
        Files.delete(temp.resolve("other/bin/java"));
        assertThat(run(Map.of("JAVA_HOME", "/elsewhere"))).startsWith("third");
    }

    /** Version managers have JAVA_HOME lead to the version that is chosen at the time. */
    @Test
    void jdkThatALinkLedTo_isTaken_alsoWhenTheLinkLeadsElsewhere() throws Exception {
        installJdk("older");
        installJdk("jdk");
        Path link = Files.createSymbolicLink(temp.resolve("current"), temp.resolve("jdk"));
        Files.writeString(
                checkout.resolve("packaging/launcher/find-jdk25.sh"), "echo '" + link + "'\n");
        assertThat(run(Map.of())).startsWith("jdk");

        Files.delete(link);
        Files.createSymbolicLink(link, temp.resolve("older"));

        assertThat(run(Map.of())).startsWith("jdk");
    }

    @Test
    void locale_isUtf8_alsoAtTheSecondStart() throws Exception {
        for (String locale : List.of("C", "C.UTF-8", "POSIX", "C", "no_SUCH")) {
            List<String> arguments = run(Map.of("LC_ALL", locale));

            assertThat(arguments.get(1)).as(locale).isEqualTo("C.UTF-8");
        }
    }

    /** Has the launcher find a JDK, whose JVM prints its name, its locale and its arguments. */
    private void installJdk(String name) throws IOException {
        Path home = temp.resolve(name);
        Path java =
                create(
                        home.resolve("bin/java"),
                        "#!/bin/sh\ncase $1 in -XX:AOTCacheOutput=*) : >\"${1#*=}\" ;; esac\n"
                                + "printf '%s\\n' "
                                + name
                                + " \"$LC_ALL\" \"$@\"\n");
        assertThat(java.toFile().setExecutable(true)).isTrue();
        Files.writeString(
                checkout.resolve("packaging/launcher/find-jdk25.sh"), "echo '" + home + "'\n");
    }

    /** Returns the lines that the JVM prints. */
    private List<String> run(Map<String, String> environment, String... arguments)
            throws IOException, InterruptedException {
        int status = start(environment, arguments);
        List<String> lines = Files.readAllLines(temp.resolve("out"));
        assertThat(status).as("%s", lines).isZero();
        return lines;
    }

    private int start(Map<String, String> environment, String... arguments)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>();
        command.add("/bin/sh");
        command.add(checkout.resolve("logkv").toString());
        command.addAll(List.of(arguments));
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().putAll(environment);
        return builder.redirectErrorStream(true)
                .redirectOutput(temp.resolve("out").toFile())
                .start()
                .waitFor();
    }

    private static Path create(Path file, String content) throws IOException {
        Files.createDirectories(file.getParent());
        return Files.writeString(file, content);
    }
}
