package dev.logkv.tests.applications;

import dev.logkv.build.InSuite;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * LangChain's vector store, LangGraph and Redis OM. The assertions are in {@code
 * search/scenarios.js}.
 */
@InSuite("json-clients")
class NodeSearchTest {
    @RegisterExtension final TestServer server = new TestServer();

    @ParameterizedTest
    @ValueSource(strings = {"vectors", "checkpoints", "memories", "objects"})
    void library_unmodified_findsItsData(String scenario) {
        server.launch(Project.search(), "node", "scenarios.js", scenario).finish();
    }
}
