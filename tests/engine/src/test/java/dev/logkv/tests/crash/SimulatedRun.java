package dev.logkv.tests.crash;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.engine.store.StoreAccess;
import dev.logkv.testkit.StoreLocation;
import dev.logkv.testkit.VirtualClock;
import dev.logkv.testkit.crash.CrashOracle;
import dev.logkv.testkit.crash.CrashWorkload;
import dev.logkv.testkit.crash.History;
import dev.logkv.testkit.crash.SimulatedLocation;
import dev.logkv.testkit.crash.StoreDriver;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import java.lang.foreign.Arena;
import java.util.ArrayList;
import java.util.List;

/**
 * The reference output of a workload, from a complete run on the simulated file system. When a
 * {@link WorkloadWriter} runs the same workload on a real file system, its output shows how far it
 * got and must match the reference.
 *
 * @param workload the workload that was run
 * @param lines the lines of its history, followed by an end line
 */
record SimulatedRun(CrashWorkload workload, List<String> lines) {

    static SimulatedRun of(CrashWorkload workload) {
        VirtualClock clock = new VirtualClock();
        List<String> lines = new ArrayList<>();
        try (SimulatedFileSystem fs = SimulatedFileSystem.inMemory()) {
            StoreDriver driver =
                    new StoreDriver(
                            new SimulatedLocation(fs),
                            new History(new HistoryLines(workload, clock, lines::add)),
                            workload.options(),
                            workload.shape(),
                            workload.seed(),
                            clock,
                            Arena::allocate,
                            StoreAccess::submit);
            driver.open();
            workload.actions().forEach(driver::perform);
            driver.close();
        }
        lines.add(HistoryLines.line(clock, WorkloadWriter.END));
        return new SimulatedRun(workload, List.copyOf(lines));
    }

    /**
     * Checks the store of a writer that was killed or has finished.
     *
     * @param printed the writer's output, without {@link WorkloadWriter#BEGIN}
     * @param choice selects which additional checks run, since running all would take too long
     */
    void judgeDeath(List<String> printed, StoreLocation left, long choice) {
        assertSameLines(printed);
        // The clock may have advanced since the last line, at most to the time of the next one.
        String next = lines.get(Math.min(printed.size(), lines.size() - 1));
        History history = HistoryLines.read(workload, withoutEnd(printed));
        new CrashOracle(workload).check(left, true, choice, history, HistoryLines.millis(next));
    }

    /** Checks the files that survived a power loss. The writer must have finished or failed. */
    void judgePowerLoss(List<String> printed, StoreLocation left, long choice) {
        History history = HistoryLines.read(workload, withoutEnd(printed));
        long nowMillis = HistoryLines.millis(printed.getLast());
        new CrashOracle(workload).check(left, false, choice, history, nowMillis);
    }

    /** Fails if the output of a real run is not a prefix of the simulation's output. */
    void assertSameLines(List<String> printed) {
        assertThat(printed)
                .as("what another ground makes of the seed")
                .isEqualTo(lines.subList(0, Math.min(printed.size(), lines.size())));
    }

    private static List<String> withoutEnd(List<String> lines) {
        return !lines.isEmpty() && isEnd(lines.getLast())
                ? lines.subList(0, lines.size() - 1)
                : lines;
    }

    /** Returns whether a line is a writer's last line for a workload. */
    static boolean isEnd(String line) {
        String text = line.substring(line.indexOf(' ') + 1);
        return text.equals(WorkloadWriter.END) || text.startsWith(WorkloadWriter.FAILED);
    }
}
