package dev.logkv.testkit;

import dev.logkv.engine.base.task.Scheduler;
import dev.logkv.engine.base.task.ThreadScheduler;
import org.junit.jupiter.api.Timeout;

/**
 * The timeout catches a lost wake-up. It needs a separate thread because the wait ignores
 * interrupts.
 */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class ThreadSchedulerContractTest extends SchedulerContract {

    @Override
    Scheduler create() {
        return new ThreadScheduler("logkv-contract-");
    }
}
