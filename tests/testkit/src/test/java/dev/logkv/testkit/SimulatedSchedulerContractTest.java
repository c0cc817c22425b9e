package dev.logkv.testkit;

import dev.logkv.engine.base.task.Scheduler;

/** Tests the simulated scheduler against the contract of all schedulers. */
final class SimulatedSchedulerContractTest extends SchedulerContract {

    @Override
    Scheduler create() {
        return new SimulatedScheduler(1, new VirtualClock());
    }
}
