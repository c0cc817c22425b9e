package dev.logkv.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The JVM silently ignores a compiler command for a method that has been renamed. */
class JitCommandsTest {

    @Test
    void everyCommand_namesAnExistingMethod() throws Exception {
        Path file =
                Path.of(
                        System.getProperty("logkv.root", ".."),
                        "packaging/launcher",
                        "jit-commands");
        List<String> commands =
                Files.readAllLines(file).stream().filter(line -> line.contains("::")).toList();

        assertThat(commands).isNotEmpty();
        for (String command : commands) {
            String[] words = command.split(" |::", -1);
            if (words[1].endsWith(".*")) {
                String name = words[1].replace(".*", "");
                if (!Object.class.getModule().getPackages().contains(name)) {
                    assertThat(getClass().getResource("/" + name.replace('.', '/')))
                            .as(command)
                            .isNotNull();
                }
                continue;
            }
            Class<?> type = Class.forName(words[1], false, getClass().getClassLoader());
            assertThat(type.getDeclaredMethods())
                    .as(command)
                    .extracting(Method::getName)
                    .anyMatch(name -> name.matches(words[2].replace("*", ".*")));
        }
    }
}
