package dev.logkv.cli.serve;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import javax.management.JMException;
import javax.management.ObjectName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JitDirectivesTest {

    @Test
    void add_theLaunchersFileAtAPathWithASpace_reachesTheCompiler(@TempDir Path directory)
            throws Exception {
        Path file = Path.of(System.getProperty("logkv.root", ".."), "launcher", "jit-directives");
        try {
            JitDirectives.add(Files.copy(file, directory.resolve("my directives")));

            assertThat(diagnose("compilerDirectivesPrint"))
                    .contains("org/apache/ratis/*", "Exclude:true", "allocateInstance");
        } finally {
            diagnose("compilerDirectivesClear");
        }
    }

    @Test
    void exemptMethods_areThoseWithLateThresholds() throws Exception {
        Path files = Path.of(System.getProperty("logkv.root", ".."), "launcher");
        List<String> expected =
                Files.readAllLines(files.resolve("jit-directives")).stream()
                        .takeWhile(line -> !line.contains("Exclude"))
                        .filter(line -> line.contains("\""))
                        .map(line -> line.split("\"", -1)[1].replace(".", "::").replace('/', '.'))
                        .map(method -> "CompileThresholdScaling " + method + " 3.0")
                        .toList();

        assertThat(Files.readAllLines(files.resolve("jit-commands")))
                .filteredOn(line -> line.endsWith(" 3.0"))
                .isNotEmpty()
                .isEqualTo(expected);
    }

    @Test
    void add_missingFile_fails(@TempDir Path directory) {
        assertThatThrownBy(() -> JitDirectives.add(directory.resolve("missing")))
                .isInstanceOf(JMException.class)
                .hasMessageContaining("missing");
    }

    private static String diagnose(String operation) throws JMException {
        var name = new ObjectName("com.sun.management:type=DiagnosticCommand");
        return (String)
                ManagementFactory.getPlatformMBeanServer()
                        .invoke(name, operation, new Object[0], new String[0]);
    }
}
