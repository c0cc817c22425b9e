package dev.logkv.tests.applications;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.InSuite;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** RedisVL, whose package has no tests. The assertions are in {@code redisvl/test_calls.py}. */
@InSuite("json-clients")
class RedisVlTest {
    private static final String PYTHON = "python3-redisvl";

    @RegisterExtension final TestServer server = new TestServer();

    @Test
    void ordinaryCalls_onHashesAndJson_pass() {
        Program.require("RedisVL", PYTHON, "-c", "import redisvl");

        String output =
                server.launch(
                                Project.directory("redisvl"),
                                PYTHON,
                                "-B",
                                "-m",
                                "pytest",
                                "-p",
                                "no:cacheprovider",
                                "test_calls.py")
                        .finish();

        assertThat(output).contains(" 39 passed");
    }
}
