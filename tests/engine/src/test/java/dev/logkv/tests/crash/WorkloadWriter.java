package dev.logkv.tests.crash;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.fs.LocalDisks;
import dev.logkv.engine.store.StoreAccess;
import dev.logkv.testkit.StoreLocation;
import dev.logkv.testkit.VirtualClock;
import dev.logkv.testkit.crash.CrashWorkload;
import dev.logkv.testkit.crash.CrashWorkloads;
import dev.logkv.testkit.crash.DiskLocation;
import dev.logkv.testkit.crash.History;
import dev.logkv.testkit.crash.StoreDriver;
import dev.logkv.tests.support.QuietLog;
import java.io.BufferedReader;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.foreign.Arena;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/**
 * A child process that runs crash-test workloads in a real directory. Each input line requests one
 * workload: seed, directory and name, separated by tabs. All file operations run on the main
 * thread, in an order that the seed determines.
 *
 * <p>It prints {@link HistoryLines}, and a final line that reports completion or the failure.
 */
final class WorkloadWriter {

    /** Printed before a workload begins. */
    static final String BEGIN = "begin";

    /** Printed after the time when a workload completes. */
    static final String END = "end";

    /**
     * Printed after the time, with the exception, when an operation failed and the store was
     * closed.
     */
    static final String FAILED = "failed";

    // Not System.out: each line must be a single write, so that a kill cannot tear it.
    private final FileOutputStream out = new FileOutputStream(FileDescriptor.out);

    private WorkloadWriter() {}

    /** Runs workloads until standard input ends. */
    public static void main(String[] args) throws IOException {
        WorkloadWriter writer = new WorkloadWriter();
        BufferedReader in =
                new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        try (QuietLog ignored = new QuietLog()) {
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                String[] words = line.split("\t");
                CrashWorkload workload = CrashWorkloads.named(words[2], Long.parseLong(words[0]));
                writer.print(BEGIN);
                writer.write(
                        workload, new DiskLocation(Path.of(words[1]), LocalDisks.fileSystem()));
            }
        }
    }

    /** Returns the input line that requests a workload in a directory. */
    static String line(CrashWorkload workload, Path directory) {
        return "%s\t%s\t%s".formatted(workload.seed(), directory, workload.name());
    }

    private void write(CrashWorkload workload, StoreLocation location) {
        VirtualClock clock = new VirtualClock();
        History history = new History(new HistoryLines(workload, clock, this::print));
        StoreDriver driver =
                new StoreDriver(
                        location,
                        history,
                        workload.options(),
                        workload.shape(),
                        workload.seed(),
                        clock,
                        Arena::allocate,
                        StoreAccess::submit);
        try {
            driver.open();
            workload.actions().forEach(driver::perform);
            driver.close();
            print(HistoryLines.line(clock, END));
        } catch (LogKVException e) {
            close(driver, e);
            print(HistoryLines.line(clock, FAILED + " " + e));
        }
    }

    private static void close(StoreDriver driver, LogKVException failure) {
        try {
            driver.close();
        } catch (LogKVException e) {
            failure.addSuppressed(e);
        }
    }

    private void print(String line) {
        try {
            out.write((line + "\n").getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            Runtime.getRuntime().halt(1); // the test has exited
        }
    }
}
