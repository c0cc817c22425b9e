package dev.logkv.benchmarks.workload;

import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/** Keys and values that no store can compress. */
final class RandomBytes implements DataSet {

    @Override
    public String name() {
        return "random";
    }

    @Override
    public List<Row> rows(Plan plan) {
        var random = new SplittableRandom(plan.seed());
        return Stream.generate(() -> new Row(new byte[Keys.BYTES], new byte[Plan.VALUE_BYTES]))
                .limit(plan.entries())
                .map(row -> {
                    random.nextBytes(row.key());
                    random.nextBytes(row.value());
                    return row;
                })
                .toList();
    }
}
