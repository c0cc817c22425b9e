package dev.logkv.benchmarks.workload;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Overwrites random entries of a filled store for minutes. Reports throughput over time, the
 * longest write stall, and write and space amplification.
 */
final class SustainedOverwrite extends Family {

    private static final String NAME = "sustained";

    SustainedOverwrite() {
        super(NAME, List.of(NAME));
    }

    @Override
    public void run(Session session, int step) {
        Plan plan = session.plan();
        int entries = plan.entries();
        try (Subject subject = Subject.open(session, true, Plan.VALUE_BYTES, entries)) {
            session.fill("sustained-load", subject, entries);
            session.settle(subject.engine());
            Disk.sync(session.directory());
            long writtenBefore = ProcessFigures.now().writtenBytes();
            double live = (double) subject.model().count() * Plan.ENTRY_BYTES;

            var space = new SpaceOverTime(session.directory(), plan.sustainedSeconds());
            var pauses = new MachinePauses();
            List<long[]> stalls = new ArrayList<>();
            Measured measured;
            try (space;
                    pauses) {
                measured =
                        session.timed(
                                NAME,
                                1,
                                plan.sustainedSeconds(),
                                (_, m) -> {
                                    subject.overwrite(Long.MAX_VALUE, plan.seed(), m);
                                    stalls.addAll(m.stalls());
                                });
            }
            double settle = session.settle(subject.engine());
            session.idle();
            Disk.sync(session.directory());
            double written = ProcessFigures.now().writtenBytes() - writtenBefore;
            subject.read(Math.min(entries, 100_000), plan.seed() + 2, Meter.unlimited());
            double longest = measured.micros().getOrDefault("max", 0.0);
            session.report(
                    measured.with(
                            Map.of(
                                    "put / live",
                                    measured.operations() * (double) Plan.ENTRY_BYTES / live,
                                    "written / put",
                                    written / (measured.operations() * Plan.ENTRY_BYTES),
                                    "disk / live, most",
                                    space.mostBytes() / live,
                                    "disk / live, settled",
                                    Disk.usedBytes(session.directory()) / live,
                                    "settle s",
                                    settle,
                                    "longest stall ms",
                                    longest / 1e3,
                                    "longest stall ms, less the machine's",
                                    pauses.longestBeside(stalls) / 1e6),
                            space.points()));
        }
    }
}
