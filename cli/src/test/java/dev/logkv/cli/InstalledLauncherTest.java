package dev.logkv.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the installed launcher script with a fake JVM that records its arguments. */
@DisabledOnOs(OS.WINDOWS) // a shell script
@Tag("slow")
@Tag("portable")
class InstalledLauncherTest {

    @TempDir Path temp;

    private Path installation;
    private Path launcher;
    private Path jdk;
    private Path home;
    private Map<String, String> userVariables = Map.of();

    @BeforeEach
    void install() throws IOException {
        Path root = FindJdkTest.root();
        installation = temp.toRealPath().resolve("an installation");
        launcher = installation.resolve("bin/logkv");
        Path parts = LauncherTest.copyLauncherFiles(installation);
        Files.createDirectories(installation.resolve("bin"));
        Files.writeString(
                parts.resolve("jars.list"),
                """
                jars_core='lib/logkv-1.0.jar'
                jars_server='lib/logkv-server-1.0.jar'
                jars_node=''
                jars_scripts=''
                jars_storage=''
                """);
        // The kernel's files are replaced with files in the working directory.
        Files.writeString(
                launcher,
                Files.readString(root.resolve("logkv"))
                        .replace("/proc/self/", "./")
                        .replace("/sys/fs/cgroup", "./groups"));
        String layout = Files.readString(root.resolve("packaging/launcher/installation.sh"));
        Files.writeString(
                parts.resolve("installation.sh"), layout.replace("${project.version}", "1.0"));

        home = Files.createDirectory(temp.resolve("a home"));
        jdk = temp.toRealPath().resolve("a jre");
        installRuntime("25.0.3+9");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "JAVA_TOOL_OPTIONS",
                "JDK_JAVA_OPTIONS",
                "_JAVA_OPTIONS",
                "LOGKV_JAVA_OPTIONS"
            })
    void defaults_yieldToTheUsersOptions(String variable) throws Exception {
        String[] defaults = {
            "-XX:+UseSerialGC",
            "-Xmn32m",
            "-XX:MinRAMPercentage=25",
            "-XX:-UsePerfData",
            "-XX:LoopOptsCount=5",
            "-Xlog:disable",
            "-Xshare:auto"
        };
        userVariables = Map.of(variable, "-Dunrelated=-Xmx");
        assertThat(run(launcher, "serve")).contains(defaults);

        Files.writeString(temp.resolve("options"), "# -XX:LoopUnrollLimit=9\n-XX:+UseG1GC\n");
        userVariables =
                Map.of(
                        variable,
                        "-XX:VMOptionsFile=options '-XX:MaxRAMPercentage=70' -XX:+UsePerfData -XX:LoopOptsCount=9 -Xlog:gc* -Xshare:off");
        assertThat(run(launcher, "serve"))
                .doesNotContain(defaults)
                .contains("-XX:LoopUnrollLimit=0");
    }

    @Test
    void arguments_andJars_reachTheJvm_throughLinks() throws Exception {
        Path link = Files.createSymbolicLink(temp.resolve("logkv"), launcher);
        Path linkToLink = Files.createSymbolicLink(temp.resolve("again"), Path.of("logkv"));

        for (Path called : List.of(launcher, link, linkToLink)) {
            List<String> arguments = run(called, "scan", "a b");

            assertThat(arguments).endsWith("scan", "a b");
            assertThat(arguments.get(arguments.indexOf("-p") + 1))
                    .isEqualTo(installation.resolve("lib/logkv-1.0.jar").toString());
        }
    }

    @Test
    void caches_areMadeByTheSecondStart_inTheHomeOfTheUser() throws Exception {
        assertThat(run(launcher, "put")).contains("-Xshare:auto");
        assertThat(files(home)).containsExactly("launcher.found");

        String cache = home.resolve(".cache/logkv/1.0/classes.aot").toString();
        assertThat(run(launcher, "put")).contains("-XX:AOTCache=" + cache);
        assertThat(files(home))
                .containsExactly("classes-get.aot", "classes.aot", "classes.jvm", "launcher.found");
    }

    @Test
    void caches_haveNoMachineCode_andReplaceThoseOfAnEarlierLauncher() throws Exception {
        run(launcher, "put");
        Path state = home.resolve(".cache/logkv/1.0");
        Files.writeString(state.resolve("launcher.jvm"), "JAVA_RUNTIME_VERSION=\"25.0.3+9\"\n");
        Files.createFile(state.resolve("launcher.aot"));
        Files.createFile(state.resolve("launcher-get.aot"));

        assertThat(run(launcher, "get"))
                .contains("-XX:AOTCache=" + state.resolve("classes-get.aot"));
        run(launcher, "serve", "--make-cache");

        assertThat(files(state)).doesNotContain("launcher.aot", "launcher-get.aot");
        for (Path cache :
                List.of(
                        state.resolve("classes.aot"),
                        state.resolve("classes-get.aot"),
                        installation.resolve("launcher/serve.aot"))) {
            assertThat(cache).content().contains("-XX:-AOTAdapterCaching", "-XX:-AOTStubCaching");
        }
    }

    @Test
    void serve_neverWaitsForCaches_andGetsTheServersJars() throws Exception {
        run(launcher, "serve");
        List<String> arguments = run(launcher, "serve");

        assertThat(files(home)).containsExactly("launcher.found");
        assertThat(arguments.get(arguments.indexOf("-p") + 1)).contains("logkv-server-1.0.jar");
    }

    @Test
    void serve_usesTheCacheForItsRole_thatWasMadeOnRequest() throws Exception {
        Path cache = installation.resolve("launcher/serve.aot");
        Path ofNodes = cache.resolveSibling("serve-node.aot");
        Path member = Files.createDirectories(home.resolve("member/node")).getParent();
        Files.createFile(member.resolve("node/identity"));

        assertThat(run(launcher, "serve", "--make-cache"))
                .containsExactly("logkv: wrote " + cache, "logkv: wrote " + ofNodes);

        assertThat(files(cache.getParent()))
                .containsOnlyOnce("serve.aot")
                .noneMatch(name -> name.contains(".aot."));
        assertThat(run(launcher, "serve", "data")).contains("-XX:AOTCache=" + cache);
        assertThat(run(launcher, "serve", "data", "--join=a:1"))
                .contains("-XX:AOTCache=" + ofNodes);
        assertThat(run(launcher, "serve", member.toString())).contains("-XX:AOTCache=" + ofNodes);
        assertThat(run(launcher, "cluster")).contains("-Xshare:auto");
    }

    @Test
    void caches_areMadeAgain_forAnotherJvmInTheSamePlace() throws Exception {
        run(launcher, "put");
        run(launcher, "put");
        Path cache = home.resolve(".cache/logkv/1.0/classes.aot");
        assertThat(cache).content().startsWith("25.0.3+9");

        installRuntime("25.0.4+7");
        run(launcher, "put");

        assertThat(cache).content().startsWith("25.0.4+7");
    }

    @Test
    void installation_isNeverWrittenTo_alsoWithoutAHome() throws Exception {
        List<String> before = files(installation);
        home = temp.resolve("a file");
        Files.writeString(home, "");

        for (int start = 0; start < 3; start++) {
            assertThat(run(launcher, "put")).contains("-Xshare:auto");
        }

        assertThat(files(installation)).isEqualTo(before);
    }

    @Test
    void missingRuntime_isNamed_withWhatToInstall() throws Exception {
        Files.delete(jdk.resolve("bin/java"));

        assertThat(start(launcher)).isEqualTo(1);
        assertThat(Files.readString(temp.resolve("out")))
                .contains("25 or newer")
                .contains("apt-get install");
    }

    @ParameterizedTest
    @CsvSource({"0::/, .", "0::/a/b, a", "4:memory:/a, memory/a", "4:memory:/docker/id, memory"})
    void command_besideAServer_getsWhatIsLeft_andIsKilledFirst(String membership, String group)
            throws Exception {
        limitMemory(membership, group, 256, 128);

        assertThat(run(launcher, "serve")).noneMatch(option -> option.startsWith("-Xmx"));
        assertThat(temp.resolve("oom_score_adj")).doesNotExist();

        for (String command : List.of("migrate", "export", "backup")) {
            assertThat(run(launcher, command)).contains("-Xmx40m", "-XX:TieredStopAtLevel=1");
        }
        assertThat(temp.resolve("oom_score_adj")).hasContent("1000");
        assertThat(files(home)).as("no caches are built").containsExactly("launcher.found");
    }

    @ParameterizedTest
    @CsvSource({"64, 2", "256, 2", "4096, 1500"})
    void command_aloneOrWithEnoughMemory_keepsItsOptions(long limit, long used) throws Exception {
        List<String> unlimited = run(launcher, "migrate");
        limitMemory("0::/", ".", limit, used);
        assertThat(run(launcher, "migrate")).isEqualTo(unlimited);

        Files.writeString(temp.resolve("groups/memory.max"), "max\n");
        assertThat(run(launcher, "migrate")).isEqualTo(unlimited);
    }

    @Test
    void command_thatMayNotFit_warns_andKeepsTheUsersHeapSize() throws Exception {
        limitMemory("0::/", ".", 256, 200);

        assertThat(start(launcher, "migrate")).isZero();
        assertThat(temp.resolve("out")).content().contains("200 of", "a container of its own");
        assertThat(run(launcher, "cluster")).contains("-Xmx16m");
        userVariables = Map.of("JAVA_TOOL_OPTIONS", "-Xmx20m");
        assertThat(run(launcher, "migrate")).noneMatch(option -> option.startsWith("-Xmx"));
    }

    /**
     * Writes the files of a control group. Sizes are in MiB, and half of the use is shared memory.
     */
    private void limitMemory(String membership, String group, long limit, long used)
            throws IOException {
        boolean isV2 = membership.startsWith("0::");
        Path directory = Files.createDirectories(temp.resolve("groups/" + group).normalize());
        Files.writeString(temp.resolve("cgroup"), membership + (isV2 ? "\n" : "\n0::/\n"));
        Files.writeString(
                directory.resolve(isV2 ? "memory.max" : "memory.limit_in_bytes"),
                (limit << 20) + "\n");
        String counters =
                isV2 ? "anon file shmem anon_thp" : "cache rss shmem total_rss total_shmem";
        Files.write(
                directory.resolve("memory.stat"),
                Stream.of(counters.split(" ")).map(name -> name + " " + (used << 19)).toList());
    }

    /**
     * Installs a runtime without a compiler. Its JVM makes a cache that holds its version and
     * options.
     */
    private void installRuntime(String version) throws IOException {
        Files.createDirectories(jdk.resolve("bin"));
        Files.writeString(
                jdk.resolve("release"),
                "JAVA_VERSION=\"25\"\nJAVA_RUNTIME_VERSION=\"" + version + "\"\n");
        Path java =
                Files.writeString(
                        jdk.resolve("bin/java"),
                        """
                        #!/bin/sh
                        case $1 in
                        -XX:AOTCacheOutput=*) echo 'VERSION' "$@" >"${1#*=}" ;;
                        *) printf '%s\\n' "$@" ;;
                        esac
                        """
                                .replace("VERSION", version));
        assertThat(java.toFile().setExecutable(true)).isTrue();
    }

    /** Returns the lines that the JVM prints. */
    private List<String> run(Path called, String... arguments) throws Exception {
        int status = start(called, arguments);
        List<String> lines = Files.readAllLines(temp.resolve("out"));
        assertThat(status).as("%s", lines).isZero();
        return lines;
    }

    private int start(Path called, String... arguments) throws Exception {
        var command = Stream.concat(Stream.of("/bin/sh", called.toString()), Stream.of(arguments));
        var builder = new ProcessBuilder(command.toList());
        var variables = new HashMap<>(Map.of("HOME", home.toString(), "LC_ALL", "C.UTF-8"));
        variables.put("PATH", "/usr/bin:/bin");
        variables.put("JAVA_HOME", jdk.toString());
        variables.put("LOGKV_JDK_DIRS", temp.resolve("missing").toString());
        builder.environment().clear();
        builder.environment().putAll(variables);
        builder.environment().putAll(userVariables);
        return builder.directory(temp.toFile())
                .redirectErrorStream(true)
                .redirectOutput(temp.resolve("out").toFile())
                .start()
                .waitFor();
    }

    private static List<String> files(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(Files::isRegularFile)
                    .map(file -> file.getFileName().toString())
                    .sorted()
                    .toList();
        }
    }
}
