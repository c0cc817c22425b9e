package dev.logkv.benchmarks.suite;

import dev.logkv.benchmarks.engine.EngineKind;
import dev.logkv.benchmarks.workload.Families;
import dev.logkv.benchmarks.workload.Family;
import dev.logkv.benchmarks.workload.Trees;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Runs the requested workloads. Each round runs every family on every engine in turn, each in a new
 * JVM. The working directory must be the repository root, where the launcher scripts are found.
 */
public final class Suite {

    private static final long SPARE_BYTES = 1L << 30;
    private static final long STOP_SECONDS_MAX = 30;

    private static final int SUMMARY_LINES_MAX = 100;

    private final Request request;
    private final PrintWriter out;
    private final List<Family> families;
    private final Results results = new Results();

    /** Released when the last child JVM has exited. */
    private final CountDownLatch ended = new CountDownLatch(1);

    private Suite(Request request, PrintWriter out) {
        this.request = request;
        this.out = out;
        this.families =
                Families.all().stream()
                        .filter(family ->
                                !Collections.disjoint(
                                        family.workloads(), request.plan().workloads()))
                        .filter(family -> !family.isLimited() || ChildProcess.canLimit())
                        .toList();
    }

    /**
     * Runs a request, prints its progress and summary, and writes its report.
     *
     * @return the failures: wrong results, crashes and timeouts
     * @throws IllegalArgumentException if there is nothing to run or too little disk space
     */
    public static List<String> run(Request request, PrintWriter out) throws IOException {
        Suite suite = new Suite(request, out);
        if (suite.families.stream()
                .noneMatch(family ->
                        request.engines().stream().anyMatch(kind -> takesPart(kind, family)))) {
            throw new IllegalArgumentException(
                    "none of the selected engines can run the selected workloads");
        }
        suite.checkSpace();
        suite.run();
        return suite.results.failures();
    }

    private void checkSpace() throws IOException {
        long needed = 0;
        for (Family family : families) {
            for (EngineKind kind : request.engines()) {
                needed = Math.max(needed, kind.spaceFactor() * family.dataBytes(request.plan()));
            }
        }
        needed += SPARE_BYTES;
        try {
            Files.createDirectories(request.directory());
        } catch (IOException e) {
            throw new IllegalArgumentException("cannot create --directory: " + e, e);
        }
        long free = Files.getFileStore(request.directory()).getUsableSpace();
        if (free < needed) {
            throw new IllegalArgumentException(
                    String.format(
                            Locale.ROOT,
                            "%s has %,d MB free, but the run needs %,d MB; use another --directory or fewer --entries",
                            request.directory(),
                            free / 1_000_000,
                            needed / 1_000_000));
        }
    }

    private void run() throws IOException {
        Path work = Files.createTempDirectory(request.directory(), "logkv-benchmarks-");
        var child = new ChildProcess(request, work);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> cleanUp(child, work)));
        try {
            runAll(child);
        } finally {
            ended.countDown();
        }
        if (child.isStopped()) {
            return;
        }
        String summary = Files.readString(request.output().resolve(ReportFiles.SUMMARY));
        if (summary.lines().count() <= SUMMARY_LINES_MAX) {
            out.print("\n" + summary);
        }

        out.println("report: " + request.output().resolve(ReportFiles.REPORT));
    }

    private void runAll(ChildProcess child) throws IOException {
        long began = System.nanoTime();
        for (int round = 0; round < request.rounds(); round++) {
            for (Family family : families) {
                for (EngineKind kind : request.engines()) {
                    if (child.isStopped()) {
                        return;
                    }
                    if (takesPart(kind, family)) {
                        run(child, round, family, kind);
                    }
                }
                // Rewritten after every family, so that an interrupted run leaves a report.
                new Report(request, results, (System.nanoTime() - began) / 1e9).write();
            }
        }
    }

    private static boolean takesPart(EngineKind kind, Family family) {
        return kind.capabilities().containsAll(family.needs())
                && family.valueBytes() >= kind.valueBytesMin()
                && family.uses().containsAll(kind.variantFor());
    }

    private void run(ChildProcess child, int round, Family family, EngineKind kind)
            throws IOException {
        out.printf(Locale.ROOT, "round %d  %-14s %-14s", round + 1, family.name(), kind.title());
        out.flush();
        long began = System.nanoTime();
        ChildProcess.Outcome outcome = child.run(kind, family);
        outcome.measured().forEach(measured -> results.add(kind.name(), measured));
        String failure = outcome.failure();
        if (failure != null) {
            results.fail(kind.name(), family.name(), round, failure);
        }

        out.printf(
                Locale.ROOT,
                "%8.1f s%s\n",
                (System.nanoTime() - began) / 1e9,
                failure == null ? "" : "  FAILED: " + failure);
        out.flush();
    }

    /** The shutdown hook: stops the child JVM and deletes the stores. */
    private void cleanUp(ChildProcess child, Path work) {
        child.stop();
        try {
            if (!ended.await(STOP_SECONDS_MAX, TimeUnit.SECONDS)) {
                System.err.println("the run did not stop in time; deleting its stores anyway");
            }
            Trees.delete(work);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
