package dev.logkv.tests.compat;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.ReleasedApi;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Compares the public API with that of each release. Programs written against a release must still
 * link, and must still compile unless they use a record pattern on a record that has gained
 * components.
 */
class ReleasedApiTest {

    @Test
    void api_sinceARelease_hasNoIncompatibleChange() throws Exception {
        assertThat(ReleasedApi.breaksSinceReleases()).isEmpty();
    }

    @Test
    void breaks_changedReturnTypeAndNewAbstractMethod_areReported() throws Exception {
        List<String> released =
                List.of("dev.logkv.Cursor has byte[] key()", "dev.logkv.Cursor has int next()");

        assertThat(ReleasedApi.breaks(released))
                .contains(
                        "removed or changed: dev.logkv.Cursor has int next()",
                        "added without a default: dev.logkv.Cursor requires boolean next()")
                .doesNotContain("removed or changed: dev.logkv.Cursor has byte[] key()");
    }
}
