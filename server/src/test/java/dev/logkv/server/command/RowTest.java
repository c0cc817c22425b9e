package dev.logkv.server.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.List;
import javax.tools.Diagnostic;
import javax.tools.DiagnosticCollector;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;

/** Tests that the compiler enforces the mandatory stages of a row. */
class RowTest {

    @Test
    void row_withoutItsAccessOrItsAudience_doesNotCompile() throws URISyntaxException {
        String source =
                """
                import dev.logkv.server.command.*;
                class Example { void declare(Rows rows) {
                rows.read("a", 2, "key").key(Permission.READ).ordinary().runs(_ -> {});
                rows.read("b", 2, "key").ordinary().runs(_ -> {});
                rows.read("c", 2, "key").key(Permission.READ).runs(_ -> {});
                rows.node("d", 1, "").runs(_ -> {});
                }}
                """;

        assertThat(linesWithErrors(source)).containsExactly(4L, 5L, 6L);
    }

    private static List<Long> linesWithErrors(String source) throws URISyntaxException {
        Path classes =
                Path.of(Row.class.getProtectionDomain().getCodeSource().getLocation().toURI());
        var errors = new DiagnosticCollector<JavaFileObject>();
        ToolProvider.getSystemJavaCompiler()
                .getTask(
                        null,
                        null,
                        errors,
                        List.of("-proc:none", "-classpath", classes.toString()),
                        null,
                        List.of(SimpleJavaFileObject.forSource(URI.create("Example.java"), source)))
                .call(); // writes no class file if there are errors
        return errors.getDiagnostics().stream()
                .filter(error -> error.getKind() == Diagnostic.Kind.ERROR)
                .map(Diagnostic::getLineNumber)
                .toList();
    }
}
