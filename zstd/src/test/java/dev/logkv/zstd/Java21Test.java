package dev.logkv.zstd;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.Java21Linkage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledForJreRange;

@EnabledForJreRange(minVersion = 25, disabledReason = "it needs the class-file API")
final class Java21Test {

    @Test
    void classes_useOnlyWhatJava21Has() throws Exception {
        assertThat(Java21Linkage.problemsBeside(ZstdBlockCompressor.class)).isEmpty();
    }
}
