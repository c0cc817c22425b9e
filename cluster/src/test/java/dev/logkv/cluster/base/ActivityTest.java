package dev.logkv.cluster.base;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.cluster.node.TestNode;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class ActivityTest {
    private final Activity activity = new Activity();

    @Test
    void isIdle_needsTwentyTicksWithoutActivity() {
        tick(19);
        activity.record();
        tick(19);
        assertThat(activity.isIdle()).isFalse();

        tick(1);
        assertThat(activity.isIdle()).isTrue();
    }

    @Test
    void record_wakesATaskThatHasWaitedThroughSeveralTicks() throws InterruptedException {
        tick(20);
        Thread task =
                Thread.ofPlatform()
                        .daemon()
                        .start(() -> activity.awaitWhileIdle(Duration.ofDays(1)));
        TestNode.await(() -> task.getState() == Thread.State.TIMED_WAITING);
        tick(2);

        activity.record();

        task.join();
        assertThat(activity.isIdle()).isFalse();
    }

    private void tick(int count) {
        for (int i = 0; i < count; i++) {
            activity.tick();
        }
    }
}
