package dev.logkv.cli.serve;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.management.JMException;
import javax.management.ObjectName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JitDirectivesTest {

    @Test
    void add_theLaunchersFileAtAPathWithASpace_reachesTheCompiler(@TempDir Path directory)
            throws Exception {
        Path file =
                Path.of(
                        System.getProperty("logkv.root", ".."),
                        "packaging/launcher",
                        "jit-directives");
        try {
            JitDirectives.add(Files.copy(file, directory.resolve("my directives")));

            assertThat(diagnose("compilerDirectivesPrint"))
                    .contains("org/apache/ratis/*", "Exclude:true", "allocateInstance");
        } finally {
            diagnose("compilerDirectivesClear");
        }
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
