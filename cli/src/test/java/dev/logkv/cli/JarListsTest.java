package dev.logkv.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks the lists of jars that the build has written for the launcher. */
class JarListsTest {

    @Test
    void core_lacksTheServersLibraries() throws Exception {
        assertThat(jars("core"))
                .anyMatch(jar -> jar.startsWith("picocli-"))
                .noneMatch(jar -> jar.matches("(logkv-server|lucene|netty|ratis|slf4j)-.*"));
    }

    /** Each root of a list is resolved alone, and the JVM ignores a jar that does not exist. */
    @Test
    void libraries_haveTheVersionsThatTheModuleUses() throws Exception {
        List<String> classPath =
                Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                        .map(entry -> new File(entry).getName())
                        .toList();

        assertThat(jars(".*")).filteredOn(jar -> !jar.startsWith("logkv-")).isSubsetOf(classPath);
    }

    @Test
    void everyRuntimeDependency_isInAList() throws Exception {
        String pom = Files.readString(FindJdkTest.root().resolve("cli/pom.xml"));
        List<String> dependencies =
                matches("(?s)<dependency>(.*?)</dependency>", pom)
                        .filter(text -> !text.contains(">test<") && !text.contains(">provided<"))
                        .flatMap(text -> matches("<artifactId>(.*)</artifactId>", text).limit(1))
                        .toList();

        assertThat(jars(".*")).map(jar -> jar.replaceFirst("-\\d.*", "")).containsAll(dependencies);
    }

    /** Returns the file names in the lists whose names match a regular expression. */
    private static List<String> jars(String lists) throws Exception {
        Path classes =
                Path.of(Main.class.getProtectionDomain().getCodeSource().getLocation().toURI());
        String text = Files.readString(classes.resolveSibling("jars.list"));
        return matches("jars_" + lists + "='(.*)'", text)
                .flatMap(list -> Stream.of(list.split(",")))
                .map(jar -> jar.replaceFirst("^lib/", ""))
                .toList();
    }

    private static Stream<String> matches(String regex, String text) {
        return Pattern.compile(regex).matcher(text).results().map(match -> match.group(1));
    }
}
