package dev.logkv.tests.applications;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The Valkey adapters of rate-limiter-flexible, of which one uses scripts and the other functions.
 * The assertions are in {@code rate-limiter-flexible/scenarios.js}.
 */
@Tag("slow")
@ParameterizedClass
@ValueSource(strings = {"iovalkey", "glide"})
class RateLimiterTest {
    @RegisterExtension final TestServer server = new TestServer();

    @Parameter private String adapter;

    @Test
    void points_consumedRewardedAndBlocked_areCounted() {
        run("points");
    }

    @Test
    void limit_ofSeveralConnections_isExact() {
        run("race");
    }

    @Test
    void consumedPoints_serverKilled_survive() {
        run("exhaust");
        server.killAndRestart();
        run("stayExhausted");
    }

    private void run(String scenario) {
        server.launch(Project.rateLimiter(), "node", "scenarios.js", adapter, scenario).finish();
    }
}
