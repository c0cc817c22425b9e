package dev.logkv.cli.serve;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.server.ReplyException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

class CacheTrainingTest {
    private static final Duration AMPLE = Duration.ofHours(1);

    @Test
    void run_onASlowMachine_doublesTheTimeoutsUntilAnAttemptSucceeds() throws Exception {
        var scales = new ArrayList<Integer>();

        CacheTraining.run(
                scale -> {
                    scales.add(scale);
                    if (scale < 4) {
                        throw new ReplyException("MOVED 12539 127.0.0.1:7001");
                    }
                },
                AMPLE);

        assertThat(scales).containsExactly(1, 2, 4);
    }

    @Test
    void run_whoseAttemptsAllFail_throwsTheLastFailure() {
        CacheTraining.Attempt failing =
                scale -> {
                    throw new IOException("scale " + scale);
                };

        assertThatThrownBy(() -> CacheTraining.run(failing, AMPLE))
                .isInstanceOf(IOException.class)
                .hasMessage("scale 16");
    }

    @Test
    void run_afterAnError_makesNoFurtherAttempt() {
        CacheTraining.Attempt failing =
                scale -> {
                    throw new LinkageError("scale " + scale);
                };

        assertThatThrownBy(() -> CacheTraining.run(failing, AMPLE))
                .isInstanceOf(LinkageError.class)
                .hasMessage("scale 1");
    }

    @Test
    void tolerateSlowness_refusal_isIgnoredOnlyIfRepeatedOnASlowMachine() throws Exception {
        CacheTraining.Attempt refused =
                _ -> {
                    throw new ReplyException("CLUSTERDOWN");
                };

        CacheTraining.tolerateSlowness(refused, 2, AMPLE);

        assertThatThrownBy(() -> CacheTraining.tolerateSlowness(refused, 1, AMPLE))
                .hasMessage("CLUSTERDOWN");
        assertThatThrownBy(() -> CacheTraining.tolerateSlowness(refused, 2, Duration.ofSeconds(3)))
                .hasMessage("CLUSTERDOWN");
    }

    @Test
    void tolerateSlowness_otherFailure_isThrownOnASlowMachineToo() {
        CacheTraining.Attempt defective =
                _ -> {
                    throw new ClassCastException();
                };

        assertThatThrownBy(() -> CacheTraining.tolerateSlowness(defective, 2, AMPLE))
                .isInstanceOf(ClassCastException.class);
    }

    @Test
    void run_whoseAttemptHangs_fails() {
        var release = new CountDownLatch(1);

        assertThatThrownBy(() -> CacheTraining.run(_ -> release.await(), Duration.ZERO))
                .isInstanceOf(TimeoutException.class);
        release.countDown();
    }
}
