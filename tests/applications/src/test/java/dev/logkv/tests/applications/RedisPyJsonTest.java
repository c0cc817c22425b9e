package dev.logkv.tests.applications;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.InSuite;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The JSON tests of redis-py 4.3.4, unchanged. That version has only RESP2. */
@InSuite("json-clients")
class RedisPyJsonTest {
    /**
     * The tests that expect what Redis 8 no longer does: another order of the matches of {@code
     * ..}, and an error when {@code ARRINDEX} looks for an object.
     */
    private static final String OUTDATED = "test_objlen_dollar or test_arrindex_dollar";

    @RegisterExtension final TestServer server = new TestServer();

    @Test
    void jsonTests_exceptTheOutdatedOnes_pass() {
        String output =
                server.launch(
                                Project.redisPy(),
                                Project.PYTHON,
                                "-B",
                                "-m",
                                "pytest",
                                "-p",
                                "no:cacheprovider",
                                "--redis-url=" + server.url(),
                                "--redismod-url=" + server.url(),
                                "-k",
                                "not (" + OUTDATED + ")",
                                "tests/test_json.py")
                        .finish();

        // Two tests skip themselves below the module version 99.99.99.
        assertThat(output).contains(" 42 passed, 2 skipped, 2 deselected");
    }
}
