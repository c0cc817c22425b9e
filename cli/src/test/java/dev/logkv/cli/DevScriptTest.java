package dev.logkv.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code ./dev} in a small checkout, with a fake Maven that prints its arguments. */
@DisabledOnOs(OS.WINDOWS) // a shell script
@Tag("slow")
@Tag("portable")
class DevScriptTest {

    private static final Path ROOT = Path.of(System.getProperty("logkv.root", ".."));
    private static final List<String> MODULES = List.of("engine", "server", "tests/engine");
    private static final String SUITES =
            """
            [all]
            options = -Pall

            [random]
            using = seed\\(

            [kills]
            tests = *KillTest
            needs = sh no-such-program

            [script]
            script = echo a script
            """;

    @TempDir Path temp;

    private Path checkout;

    private record Result(int status, String output) {}

    @BeforeEach
    void createCheckout() throws IOException {
        checkout = temp.resolve("a checkout");
        for (String script : List.of("dev", ".mvn/fast-build.sh", ".ci/tools.sh")) {
            create(script, Files.readString(ROOT.resolve(script)));
        }
        create("packaging/launcher/find-jdk25.sh", "echo /jdk");
        create(".ci/suites.ini", SUITES);
        create(".gitignore", "target/");
        installMaven("echo \"maven $*\"");
        var pom = new StringBuilder();
        for (String module : MODULES) {
            pom.append("<module>").append(module).append("</module>\n");
            String artifact = "<a>logkv-" + module.replace('/', '-') + "</a>";
            String dependency = module.equals("engine") ? "" : "<a>logkv-engine</a>";
            create(module + "/pom.xml", "<a>logkv-parent</a>" + artifact + dependency);
            create(module + "/src/main/java/Main.java", "");
        }
        create("pom.xml", pom.toString());
        create("engine/src/test/java/style/RuleTest.java", "");
        create("server/src/test/java/a/KillTest.java", "");
        create("server/src/test/java/a/BrowserTest.java", "");
        create("tests/engine/src/test/java/b/KillTest.java", "");
    }

    @Test
    void test_ofAMethod_runsOnlyItsModule_withTheOptions() throws Exception {
        Result result = dev("test", "a.KillTest#put", "-Dseed=a b");

        assertThat(result.status).isZero();
        assertThat(result.output)
                .contains("-pl server -am", "-Dtest=a/KillTest#put", "-Dseed=a b")
                .doesNotContain("-Plint");
        assertThat(checkout.resolve("engine/target/dev/skip-tests")).exists();
        assertThat(checkout.resolve("server/target/dev/skip-tests")).doesNotExist();
    }

    @Test
    void test_unknownOrAmbiguous_namesTheCandidates() throws Exception {
        for (String name : List.of("KillTest", "kill")) {
            Result result = dev("test", name);

            assertThat(result.status).isEqualTo(2);
            assertThat(result.output).contains("a.KillTest", "b.KillTest").doesNotContain("maven");
        }
        assertThat(dev("test", "*KillTest").output).contains("-pl server,tests/engine -am");
    }

    @Test
    void test_thatFails_showsTheFailure() throws Exception {
        installMaven("echo '[INFO] routine'; echo '[ERROR] expected 1'; exit 1");

        assertThat(dev("test", "RuleTest")).isEqualTo(new Result(1, "[ERROR] expected 1\n"));
    }

    @Test
    void test_afterAChange_discardsTheClassesThatMayDependOnIt() throws Exception {
        dev("test", "RuleTest");
        Path engine = create("engine/target/dev/classes/A.class", "");
        Path server = create("server/target/dev/classes/A.class", "");
        Path serverTest = create("server/target/dev/test-classes/A.class", "");

        Files.delete(checkout.resolve("server/src/test/java/a/KillTest.java"));
        dev("test", "RuleTest");
        assertThat(List.of(engine, server, serverTest))
                .filteredOn(Files::exists)
                .containsExactly(engine, server);

        create("engine/src/main/java/Main.java", "another constant");
        dev("test", "RuleTest");
        assertThat(List.of(engine, server)).noneMatch(Files::exists);
    }

    @Test
    void test_afterAChange_keepsTheClassesThatDoNotDependOnIt() throws Exception {
        dev("test", "RuleTest");
        Path server = create("server/target/dev/classes/A.class", "");
        Path laterTest = create("tests/engine/target/dev/test-classes/A.class", "");

        create("server/src/main/java/Main.java", "changed");
        create("engine/src/test/java/style/RuleTest.java", "changed");
        dev("test", "RuleTest");
        assertThat(server).doesNotExist();
        assertThat(laterTest).exists();

        create("pom.xml", Files.readString(checkout.resolve("pom.xml")) + "changed");
        dev("test", "RuleTest");
        assertThat(laterTest).doesNotExist();
    }

    @Test
    void test_afterAChangeOfBorrowedSources_discardsTheTestClasses() throws Exception {
        String borrowed = "<root>${maven.multiModuleProjectDirectory}/server/src/test/java</root>";
        create("tests/engine/pom.xml", "<a>logkv-parent</a><a>logkv-tests</a>\n" + borrowed);
        dev("test", "RuleTest");
        Path copy = create("tests/engine/target/dev/test-classes/KillTest.class", "");

        create("server/src/test/java/a/KillTest.java", "changed");
        dev("test", "RuleTest");

        assertThat(copy).doesNotExist();
    }

    @Test
    void suite_withoutWhatItNeeds_saysSo() throws Exception {
        Result result = dev("suite", "kills");

        assertThat(result.status).isEqualTo(2);
        assertThat(result.output).contains("needs no-such-program.", "./dev install");
        assertThat(dev("suite", "kill").output).contains("no suite is named 'kill'", "kills");
    }

    @Test
    void suite_runsAllModules_orTheNamedTest() throws Exception {
        assertThat(dev("suite", "all").output)
                .contains("-Pall", "-Dlogkv.suite=all")
                .doesNotContain("-pl");
        assertThat(dev("suite", "all", "RuleTest").output).contains("-Pall", "-pl engine -am");
        assertThat(dev("suite", "script")).isEqualTo(new Result(0, "a script\n"));
    }

    @Test
    void suite_withARule_selectsTheMatchingClassesOfNoOtherSuite() throws Exception {
        assertThat(dev("suite", "random").output).contains("no test class").doesNotContain("maven");

        create("server/src/test/java/a/KillTest.java", "seed(1)");
        create("server/src/test/java/a/BrowserTest.java", "@InSuite(\"browser\")\nseed(1)");

        assertThat(dev("suite", "random").output).contains("-pl server -am", "-Dtest=a/KillTest ");
        assertThat(dev("list", "random").output).isEqualTo("a.KillTest\n");
        assertThat(dev("list", "kills").output).isEqualTo("a.KillTest\nb.KillTest\n");
    }

    @Test
    void check_lintsAndTestsTheChangedModules() throws Exception {
        Assumptions.assumeTrue(shell("command -v git").status == 0, "needs Git");
        String commit =
                "git add . && git -c user.name=a -c user.email=a -c commit.gpgSign=false commit -m a";
        assertThat(shell("git init && git checkout -B main && " + commit).status).isZero();
        assertThat(dev("check").output).contains("no module has changed");

        create("server/src/test/java/a/NewTest.java", "");
        assertThat(dev("check").output)
                .contains("-pl server spotless:apply", "-pl server -am")
                .contains("-XepExcludedPaths:.*/(engine/src/main|engine/src/test|server/src/main|")
                .doesNotContain("|server/src/test")
                .contains("-Domitted.groups=slow,long", "-Dtest=style/**/*Test");

        create("engine/src/main/java/Main.java", "changed");
        assertThat(shell("git checkout -b topic && " + commit).status).isZero();
        assertThat(dev("check").output)
                .contains(
                        "-pl engine,server,tests/engine -am",
                        ".*/(engine/src/test|server/src/main|")
                .doesNotContain("|server/src/test")
                .contains("-Plint");
    }

    /** The scripts take the order of the modules for the order of their dependencies. */
    @Test
    void modules_ofTheProject_followTheirDependencies() throws IOException {
        List<String> built = new ArrayList<>();
        List<String> modules = matches("<module>(.*)</module>", ROOT.resolve("pom.xml"));
        for (String module : modules.stream().distinct().filter(m -> !m.endsWith("bom")).toList()) {
            List<String> ids =
                    matches("<artifactId>(logkv.*?)</", ROOT.resolve(module).resolve("pom.xml"));

            built.add(ids.get(1)); // the first is the parent
            assertThat(built).as(module).containsAll(ids.subList(1, ids.size()));
        }
    }

    private static List<String> matches(String regex, Path file) throws IOException {
        List<MatchResult> found =
                Pattern.compile(regex).matcher(Files.readString(file)).results().toList();
        return found.stream().map(match -> match.group(1)).toList();
    }

    private void installMaven(String script) throws IOException {
        assertThat(create("mvnw", "#!/bin/sh\n" + script).toFile().setExecutable(true)).isTrue();
    }

    private Result dev(String... arguments) throws IOException, InterruptedException {
        return shell("sh ./dev '" + String.join("' '", arguments) + "'");
    }

    private Result shell(String command) throws IOException, InterruptedException {
        Path output = temp.resolve("out");
        var builder = new ProcessBuilder("/bin/sh", "-c", command).directory(checkout.toFile());
        // In a Git hook, these would lead to the real repository.
        builder.environment().keySet().removeIf(name -> name.startsWith("GIT_"));
        int status =
                builder.redirectErrorStream(true).redirectOutput(output.toFile()).start().waitFor();
        return new Result(status, Files.readString(output));
    }

    private Path create(String name, String content) throws IOException {
        Path file = checkout.resolve(name);
        Files.createDirectories(file.getParent());
        return Files.writeString(file, content);
    }
}
