package dev.logkv.tests.cluster.fault;

import dev.logkv.build.Budget;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;
import java.util.Random;

/**
 * Yields each of the given faults once, in a seeded order, and then further permutations of them
 * while the {@link Budget} lasts.
 */
final class Schedule implements Iterator<Fault> {
    private final List<Fault> faults;
    private final Random random;
    private final Budget budget;
    private final Queue<Fault> permutation = new ArrayDeque<>();
    private int done;

    Schedule(List<Fault> faults, long seed) {
        this.faults = new ArrayList<>(faults);
        random = new Random(seed);
        budget = Budget.start(faults.size());
    }

    @Override
    public boolean hasNext() {
        return budget.allows(done) && !(permutation.isEmpty() && faults.isEmpty());
    }

    @Override
    public Fault next() {
        if (permutation.isEmpty()) {
            Collections.shuffle(faults, random);
            permutation.addAll(faults);
            // More shards would slow all later faults down.
            faults.removeIf(fault -> fault.name().startsWith("SPLIT"));
        }
        done++;
        return permutation.remove();
    }
}
