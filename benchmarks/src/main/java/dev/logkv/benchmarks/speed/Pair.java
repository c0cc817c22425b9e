package dev.logkv.benchmarks.speed;

import dev.logkv.benchmarks.server.Sandbox;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/**
 * Runs a workload on new processes of both builds. They take turns in the order ABBA, so that each
 * meets the same machine. What is not sliced, both do at the same time.
 */
final class Pair {

    private final Probes probes;
    private final Instance checkout;
    private final Instance base;
    private final List<Instance> order;

    /** What all pairs of a run share. */
    record Builds(Sandbox sandbox, Path checkout, Path base, Path shared, double scale) {}

    private interface Action {
        void run(Instance instance) throws IOException, InterruptedException;
    }

    private Pair(Probes probes, Instance checkout, Instance base, boolean isBaseFirst) {
        this.probes = probes;
        this.checkout = checkout;
        this.base = base;
        this.order = isBaseFirst ? List.of(base, checkout) : List.of(checkout, base);
    }

    /** Runs a workload's pair with this index, from 0. */
    static Sample run(Builds builds, Workload workload, long index)
            throws IOException, InterruptedException {
        // Preparing data is slow, but the pairs that confirm a loss must not depend on the same
        // luck.
        Path shared = builds.shared().resolve(Long.toString(Math.max(1, index)));
        try (var probes = new Probes(builds.sandbox());
                Instance checkout =
                        workload.instance(
                                setup(
                                        builds,
                                        builds.checkout(),
                                        shared.resolve("checkout"),
                                        probes));
                Instance base =
                        workload.instance(
                                setup(builds, builds.base(), shared.resolve("base"), probes))) {
            return new Pair(probes, checkout, base, index % 2 == 1).measure(workload);
        }
    }

    private static Instance.Setup setup(Builds builds, Path build, Path shared, Probes probes) {
        return new Instance.Setup(
                builds.sandbox(), build, shared, probes.jvmOptions(), builds.scale());
    }

    private Sample measure(Workload workload) throws IOException, InterruptedException {
        long began = System.nanoTime();
        together(Instance::start);
        Sample.Phase cold = phase(workload.coldSlices, Usage.NONE, Usage.NONE);
        together(instance -> {
            for (int i = 0; i < workload.warmUpSlices; i++) {
                instance.slice();
            }
            instance.settle();
        });
        Sample.Phase warm = phase(workload.warmSlices, usage(checkout), usage(base));
        together(Instance::verify);
        return new Sample(workload, (System.nanoTime() - began) / 1e9, cold, warm);
    }

    private Sample.Phase phase(int slices, Usage checkoutBefore, Usage baseBefore)
            throws IOException, InterruptedException {
        long operations = 0;
        for (int i = 0; i < slices; i++) {
            List<Instance> turn = i % 2 == 0 ? order : order.reversed();
            operations += slice(turn.getFirst());
            slice(turn.getLast());
        }
        together(Instance::settle);
        return new Sample.Phase(
                operations, usage(checkout).since(checkoutBefore), usage(base).since(baseBefore));
    }

    private int slice(Instance instance) throws IOException {
        try {
            return instance.slice();
        } catch (IOException e) {
            throw failure(instance, e);
        }
    }

    private Usage usage(Instance instance) throws IOException {
        return probes.usage(instance);
    }

    /** Runs an action on both instances at once, and waits for both even if one fails. */
    private void together(Action action) throws IOException, InterruptedException {
        var tasks = new ArrayList<FutureTask<Instance>>();
        var threads = new ArrayList<Thread>();
        for (Instance instance : order) {
            tasks.add(
                    new FutureTask<>(() -> {
                        action.run(instance);
                        return instance;
                    }));
            threads.add(Thread.ofPlatform().start(tasks.getLast()));
        }
        for (Thread thread : threads) {
            thread.join();
        }
        for (int i = 0; i < tasks.size(); i++) {
            try {
                tasks.get(i).get();
            } catch (ExecutionException e) {
                throw failure(order.get(i), tasks.get(i).exceptionNow());
            }
        }
    }

    private IOException failure(Instance instance, Throwable cause) {
        String build = instance.equals(checkout) ? "the checkout" : "the base";
        return new IOException(
                build + ": " + (cause instanceof IOException ? cause.getMessage() : cause), cause);
    }
}
