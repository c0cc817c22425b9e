package dev.logkv.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests the warnings about misspelled or invalid {@code LOGKV_} environment variables. */
class EnvironmentCheckTest {

    @Test
    void typosAndWrongValues_areReported() {
        var environment =
                Map.of(
                        "LOGKV_DEBUG",
                        "true",
                        "LOGKV_DEBGU",
                        "1",
                        "logkv_debug",
                        "1",
                        "LOGKV_JDK_DIR",
                        "/opt");

        assertThat(EnvironmentCheck.warnings(environment))
                .containsExactlyInAnyOrder(
                        "LOGKV_DEBUG is 'true' and is ignored; it must be 1 or 0",
                        "LOGKV_DEBGU is ignored; did you mean LOGKV_DEBUG?",
                        "logkv_debug is ignored; did you mean LOGKV_DEBUG?",
                        "LOGKV_JDK_DIR is ignored; did you mean LOGKV_JDK_DIRS?");
    }

    @Test
    void validSettings_andVariablesOfScripts_areNot() {
        var environment =
                Map.of(
                        "LOGKV_DEBUG",
                        "1",
                        "LOGKV_JDK_DIRS",
                        "/opt",
                        "LOGKV",
                        "a",
                        "LOGKV_DIR",
                        "b",
                        "LOGKV_DB",
                        "c");

        assertThat(EnvironmentCheck.warnings(environment)).isEmpty();
    }
}
