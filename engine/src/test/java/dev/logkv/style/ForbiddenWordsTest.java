package dev.logkv.style;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that no source uses JDK internals, sleeps in a test or marks unfinished work. */
class ForbiddenWordsTest {

    @Test
    void sources_ofAllModules_areFreeOfThem() throws IOException {
        List<JavaSource> sources = JavaSource.ofAllModules(JavaSource.projectRoot());

        assertThat(sources).extracting(JavaSource::path).anyMatch(p -> p.startsWith("engine/"));
        assertThat(sources)
                .extracting(JavaSource::path)
                .anyMatch(p -> p.startsWith("tests/testkit/"));
        assertThat(sources.stream().flatMap(s -> ForbiddenWords.violations(s).stream())).isEmpty();
    }

    @Test
    void internals_areReported_butNotInComments() {
        assertThat(violations("engine/src/main/java/A.java", "import sun.misc.Unsafe;"))
                .containsExactly(
                        "engine/src/main/java/A.java:1: sun.misc: internals of the JDK are not"
                                + " used");
        assertThat(violations("engine/src/main/java/A.java", "// no sun.misc.Unsafe here"))
                .isEmpty();
    }

    @Test
    void sleep_inTests_isReported() {
        String code = "class A { void a() throws Exception { Thread.sleep(1); } }";

        assertThat(violations("engine/src/test/java/A.java", code)).hasSize(1);
        assertThat(violations("tests/testkit/src/main/java/A.java", code)).hasSize(1);
        assertThat(violations("engine/src/main/java/A.java", code)).isEmpty();
        assertThat(
                        violations(
                                "cli/src/test/java/A.java",
                                "class A { void a() { TimeUnit.SECONDS.sleep(1); } }"))
                .hasSize(1);
    }

    @Test
    void unfinishedWork_isReported_inCommentsToo() {
        assertThat(violations("cli/src/main/java/A.java", "// TO" + "DO: later")).hasSize(1);
        assertThat(violations("cli/src/main/java/A.java", "/* FIX" + "ME */")).hasSize(1);
    }

    private static List<String> violations(String path, String code) {
        return ForbiddenWords.violations(JavaSource.of(path, code));
    }
}
