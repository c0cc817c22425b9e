package dev.logkv.s3;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.ReleasedApi;
import org.junit.jupiter.api.Test;

/** Programs written against any release work with this build. */
class ReleasedApiTest {

    @Test
    void api_hasNoIncompatibleChange() throws Exception {
        assertThat(ReleasedApi.breaksSinceReleases()).isEmpty();
    }
}
