package dev.logkv.benchmarks.workload;

import java.util.Map;
import java.util.stream.Stream;

/** Fills and reads a store of large values, then overwrites each value ten times on average. */
final class LargeValues extends Family {

    private static final int OVERWRITES = 10;

    private final String prefix;
    private final int valueBytes;
    private final int valuesPerThousand;

    /** Creates a family that stores this many values per thousand entries of the plan. */
    LargeValues(String prefix, int valueBytes, int valuesPerThousand) {
        super(
                "values-" + prefix,
                Stream.of("%s-fill", "%s-read", "%s-overwrite", "cost after %s-overwrite")
                        .map(name -> name.replace("%s", prefix))
                        .toList());
        this.prefix = prefix;
        this.valueBytes = valueBytes;
        this.valuesPerThousand = valuesPerThousand;
    }

    @Override
    public long dataBytes(Plan plan) {
        return (long) entries(plan) * (Keys.BYTES + valueBytes);
    }

    @Override
    public int valueBytes() {
        return valueBytes;
    }

    private int entries(Plan plan) {
        return Math.max(100, (int) ((long) plan.entries() * valuesPerThousand / 1000));
    }

    @Override
    public void run(Session session, int step) {
        Plan plan = session.plan();
        int entries = entries(plan);
        try (Subject subject = Subject.open(session, true, valueBytes, entries)) {
            session.fill(prefix + "-fill", subject, entries);
            session.settle(subject.engine());
            int count = subject.model().count();
            session.measureWarm(prefix + "-read", 1, (_, m) -> subject.read(count, plan.seed(), m));
            long[] puts = {0};
            var space = new SpaceOverTime(session.directory(), plan.limitSeconds());
            try (space) {
                session.prepare(
                        prefix + "-overwrite",
                        (_, m) ->
                                puts[0] =
                                        subject.overwrite(
                                                OVERWRITES * (long) count, plan.seed() + 1, m));
            }
            long entryBytes = (long) Keys.BYTES + valueBytes;
            session.reportCost(
                    "cost after " + prefix + "-overwrite",
                    subject.engine(),
                    count * entryBytes,
                    (count + puts[0]) * entryBytes,
                    Map.of("disk / live, most", space.mostBytes() / (count * entryBytes)));
            subject.read(Math.min(count, 10_000), plan.seed() + 2, Meter.unlimited());
        }
    }
}
