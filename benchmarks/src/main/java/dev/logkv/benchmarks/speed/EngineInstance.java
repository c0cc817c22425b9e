package dev.logkv.benchmarks.speed;

import dev.logkv.benchmarks.server.Sandbox;
import dev.logkv.benchmarks.workload.Jvm;
import dev.logkv.benchmarks.workload.SteppedEngine;
import dev.logkv.benchmarks.workload.SteppedEngine.Step;
import dev.logkv.benchmarks.workload.Trees;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.File;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A {@link SteppedEngine} on the engine of a build. */
final class EngineInstance implements Instance {

    /** Where the launcher builds the engine. */
    static final String JAR = "engine/target/launcher/logkv.jar";

    /** A fixed heap and a collector without concurrent work make the CPU time repeatable. */
    private static final List<String> HEAP =
            List.of("-XX:+UseSerialGC", "-Xms512m", "-Xmx512m", "-Xmn32m");

    private static final int ENTRIES = 500_000;

    /**
     * The store for reads gets this many small runs by explicit flushes. The engine adds one during
     * the fill, and by timing another after the open. With five in all, gets would compact them.
     */
    private static final int NEWER_RUNS = 2;

    /** The explicit flushes of YCSB's store. The engine adds runs of its own. */
    private static final int YCSB_FLUSHES = 5;

    /** With much larger ones, the engine compacts the store as soon as it is quiet. */
    private static final int PART_OF_NEWER_RUN = 40;

    /** Fewer puts than fill a store's first segment. */
    private static final int FIRST_PUTS = 1_500;

    /** Each slice of reads begins with these puts, so that the memtable is never empty. */
    private static final int PUTS_BEFORE_READS = 16;

    private static final int SCANS_AFTER_BURST = 8;

    private final Setup setup;
    private final Step step;
    private final int operations;
    private final int entries;
    private final Path directory;
    private @Nullable Worker worker;
    private long writtenBytes;
    private int puts;
    private boolean isCompacted;
    private boolean scansBetweenPuts;

    EngineInstance(Setup setup, Step step, int operationsPerSlice) throws IOException {
        this.setup = setup;
        this.step = step;
        this.operations = setup.scaled(operationsPerSlice);
        this.entries = setup.scaled(ENTRIES);
        this.directory = setup.sandbox().newDirectory();
    }

    /** Has the store compacted before it is read, and returns this instance. */
    EngineInstance compacted() {
        isCompacted = true;
        return this;
    }

    /**
     * Adds a scan before the first puts and a few after each store's worth, and returns this
     * instance.
     */
    EngineInstance withScans() {
        scansBetweenPuts = true;
        return this;
    }

    /** Reads get a copy of a store that another process has filled, and has not fully compacted. */
    @Override
    public void start() throws IOException {
        if (step != Step.PUT) {
            if (!Files.exists(setup.shared())) {
                fill(setup.shared());
            }
            Trees.copy(setup.shared(), directory);
        }
        worker = launch(setup.jvmOptions(), directory, step == Step.PUT ? 0 : entries);
        for (int run = NEWER_RUNS; step == Step.SCAN_AND_INSERT && run < YCSB_FLUSHES; run++) {
            worker.run(Step.PUT, entries / PART_OF_NEWER_RUN);
            worker.run(Step.FLUSH, 0);
        }
        if (isCompacted) {
            worker.run(Step.COMPACT, 0);
        }
        if (scansBetweenPuts) {
            worker.run(Step.PUT, 1);
            worker.run(Step.SCAN, 1);
        }
        settle();
    }

    @Override
    public int slice() throws IOException {
        if (step == Step.PUT) {
            put(operations);
            if (scansBetweenPuts && puts % entries < operations) {
                worker().run(Step.SCAN, SCANS_AFTER_BURST);
            }
        } else {
            worker().run(Step.PUT, isCompacted ? 0 : PUTS_BEFORE_READS);
            worker().run(step, operations);
        }
        return operations;
    }

    @Override
    public void settle() throws IOException {
        writtenBytes = worker().run(Step.SETTLE, 0);
    }

    @Override
    public long writtenBytes() {
        return writtenBytes;
    }

    @Override
    public void verify() throws IOException {
        worker().run(Step.GET, setup.scaled(2_000));
    }

    @Override
    public List<Long> pids() {
        return List.of(worker().child().process().pid());
    }

    @Override
    public void close() throws IOException {
        if (worker != null) {
            worker.close();
        }
        Trees.delete(directory);
    }

    /**
     * Waits for background work at least once per segment, so that timing has little effect on
     * which compactions run. The first segments are small.
     */
    private void put(int count) throws IOException {
        int end = puts + count;
        while (puts < end) {
            int part = Math.min(end - puts, Math.max(FIRST_PUTS, puts / 2));
            worker().run(Step.PUT, part);
            settle();
            puts += part;
        }
    }

    /** Makes the runs explicitly, because chance would give the two builds different ones. */
    private void fill(Path store) throws IOException {
        try (Worker filler = launch(List.of(), store, 0)) {
            int runEntries = entries / PART_OF_NEWER_RUN;
            filler.run(Step.PUT, entries - NEWER_RUNS * runEntries);
            filler.run(Step.COMPACT, 0);
            for (int run = 0; run < NEWER_RUNS; run++) {
                filler.run(Step.PUT, runEntries);
                filler.run(Step.FLUSH, 0);
            }
            filler.run(Step.SETTLE, 0);
            filler.run(Step.CLOSE, 0);
        }
    }

    private Worker launch(List<String> options, Path store, int existing) throws IOException {
        var flags = new ArrayList<>(HEAP);
        flags.addAll(options);
        String classPath =
                setup.build().resolve(JAR)
                        + File.pathSeparator
                        + System.getProperty("java.class.path");
        try (ServerSocket listener = Probes.listen(setup.sandbox())) {
            List<String> command =
                    Jvm.command(
                            classPath,
                            flags,
                            SteppedEngine.class,
                            listener.getLocalPort(),
                            store,
                            entries,
                            existing);
            Sandbox.Child child = setup.sandbox().start("the engine", command);
            try {
                return new Worker(child, Probes.accept(listener));
            } catch (IOException e) {
                throw child.failure("did not start (" + e.getMessage() + ")");
            }
        }
    }

    private Worker worker() {
        return Objects.requireNonNull(worker, "not started");
    }

    private record Worker(Sandbox.Child child, Socket socket) implements Closeable {

        long run(Step step, int count) throws IOException {
            try {
                var request =
                        new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
                request.writeUTF(step.name());
                request.writeInt(count);
                request.flush();
                return new DataInputStream(socket.getInputStream()).readLong();
            } catch (IOException e) {
                String reason =
                        child.output()
                                .lines()
                                .filter(line -> line.startsWith("Exception"))
                                .findFirst()
                                .orElse(e.toString());
                throw child.failure("failed in " + step + " (" + reason + ")");
            }
        }

        @Override
        public void close() throws IOException {
            child.kill();
            socket.close();
        }
    }
}
