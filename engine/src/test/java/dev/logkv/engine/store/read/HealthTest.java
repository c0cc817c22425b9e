package dev.logkv.engine.store.read;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.task.Events;
import dev.logkv.engine.base.task.ThreadScheduler;
import java.util.ArrayList;
import java.util.List;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests a store's transition to read-only when memory runs out during the notification. */
class HealthTest {

    private final Logger logger = Logger.getLogger("dev.logkv");

    private final Health health =
            new Health(new Events(ignored -> {}, new ThreadScheduler("test-")));

    @BeforeEach
    void logNothing() {
        logger.setLevel(Level.OFF);
    }

    @AfterEach
    void logAgain() {
        logger.setLevel(null);
    }

    /** Without the retry, a waiting thread would block forever. */
    @Test
    void turnReadOnly_memoryRunsOutWhileOthersAreTold_tellsThemLater() {
        List<String> told = new ArrayList<>();
        health.onReadOnly(reason -> {
            told.add(reason.getMessage());
            if (told.size() == 1) {
                throw new OutOfMemoryError("no more");
            }
        });

        assertThatThrownBy(() -> health.turnReadOnly("the device is gone", null))
                .isInstanceOf(OutOfMemoryError.class);
        for (int i = 0; i < 3; i++) {
            assertThatThrownBy(health::checkWritable)
                    .isInstanceOf(LogKVException.ReadOnly.class)
                    .hasMessageContaining("the device is gone");
        }

        assertThat(told).hasSize(2);
    }
}
