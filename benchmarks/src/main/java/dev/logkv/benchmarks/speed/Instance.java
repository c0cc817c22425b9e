package dev.logkv.benchmarks.speed;

import dev.logkv.benchmarks.server.Sandbox;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** The processes of one build that run one workload. Closing it kills them. Not thread-safe. */
interface Instance extends Closeable {

    /**
     * What an instance is started with.
     *
     * @param build a checkout that its launcher has built
     * @param shared where data is kept for other instances of the same build; it may not exist yet
     * @param jvmOptions for every measured JVM
     * @param scale the factor of the workload's data and of its operations per slice
     */
    record Setup(Sandbox sandbox, Path build, Path shared, List<String> jvmOptions, double scale) {

        int scaled(int count) {
            return (int) Math.ceil(count * scale);
        }
    }

    /** Starts the processes, and loads the workload's data. */
    void start() throws IOException, InterruptedException;

    /** Runs the next slice, which takes tens of milliseconds, and returns its operations. */
    int slice() throws IOException;

    /** Waits for the background work that the slices have caused. */
    void settle() throws IOException, InterruptedException;

    /** Reads back some of what was written, and throws if it differs. */
    void verify() throws IOException;

    /** Returns the bytes written to files so far. The instance must have settled. */
    long writtenBytes() throws IOException;

    /** Returns the measured processes, which exclude any load generator. */
    List<Long> pids();
}
