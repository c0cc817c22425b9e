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

    /** A fill settles this often, so that the store always ends with the same runs. */
    private static final int FILL_PARTS = 20;

    /** Each slice of reads begins with these puts, so that the memtable is never empty. */
    private static final int PUTS_BEFORE_READS = 16;

    private final Setup setup;
    private final Step step;
    private final int operations;
    private final int entries;
    private final Path directory;
    private @Nullable Worker worker;
    private long writtenBytes;

    EngineInstance(Setup setup, Step step, int operationsPerSlice) throws IOException {
        this.setup = setup;
        this.step = step;
        this.operations = setup.scaled(operationsPerSlice);
        this.entries = setup.scaled(ENTRIES / FILL_PARTS) * FILL_PARTS;
        this.directory = setup.sandbox().newDirectory();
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
        settle();
    }

    /** Puts wait for their background work, so that the same flushes and compactions always run. */
    @Override
    public int slice() throws IOException {
        if (step == Step.PUT) {
            worker().run(Step.PUT, operations);
            settle();
        } else {
            worker().run(Step.PUT, PUTS_BEFORE_READS);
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

    private void fill(Path store) throws IOException {
        try (Worker filler = launch(List.of(), store, 0)) {
            for (int part = 0; part < FILL_PARTS; part++) {
                filler.run(Step.PUT, entries / FILL_PARTS);
                filler.run(Step.SETTLE, 0);
            }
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
