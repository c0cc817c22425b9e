package dev.logkv.jcache;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import org.junit.jupiter.api.Test;

/** Tests that a background task's failure is not lost. */
class BackgroundTest {
    @Test
    void guarded_handlerLacksMemoryToo_isCalledAgainWithTheCause() {
        var cause = new OutOfMemoryError("of the work");
        var told = new ArrayList<Throwable>();

        Background.guarded(
                        () -> {
                            throw cause;
                        },
                        failure -> {
                            told.add(failure);
                            if (told.size() == 1) {
                                throw new OutOfMemoryError("of the handler");
                            }
                        })
                .run();

        assertThat(told).containsExactly(cause, cause);
    }
}
