package dev.logkv.build;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.HotSpotDiagnosticMXBean.ThreadDumpFormat;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;

/**
 * The timeout of every test in every module. When no test has started or finished for too long, it
 * prints a thread dump and halts the JVM and its child processes, which fails the build.
 *
 * <p>JUnit's own timeouts cover neither dynamic tests nor JUnit 4 tests, and they work by
 * interrupts, which the engine ignores by design.
 */
public final class Watchdog implements TestExecutionListener {

    private static final String PROPERTY = "logkv.test.timeoutSeconds";
    private static final long TIMEOUT_SECONDS = Long.getLong(PROPERTY, 600);

    private record Activity(String description, long sinceNanos) {

        long nanosLeft() {
            return TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS) - (System.nanoTime() - sinceNanos);
        }
    }

    /**
     * Null outside a test plan. Maven's own JVM creates listeners too, but only discovers tests.
     */
    private volatile Activity current;

    private Thread watcher;

    @Override
    public void testPlanExecutionStarted(TestPlan plan) {
        current = new Activity("before the first test", System.nanoTime());
        watcher = Thread.ofPlatform().name("test-watchdog").daemon().start(this::watch);
    }

    @Override
    public void testPlanExecutionFinished(TestPlan plan) {
        current = null;
        watcher.interrupt();
    }

    @Override
    public void executionStarted(TestIdentifier test) {
        current = new Activity("in " + test.getUniqueId(), System.nanoTime());
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        current = new Activity("after " + test.getUniqueId(), System.nanoTime());
    }

    private void watch() {
        for (Activity seen; (seen = current) != null && !Thread.interrupted(); ) {
            if (seen.nanosLeft() <= 0) {
                halt(seen);
            }
            LockSupport.parkNanos(seen.nanosLeft());
        }
    }

    private static void halt(Activity seen) {
        // Not System.err, which may be redirected, or locked by the thread that hangs.
        PrintStream out = new PrintStream(new FileOutputStream(FileDescriptor.err), true, UTF_8);
        try {
            out.println("Test timeout " + seen.description());
            out.println("The limit is -D" + PROPERTY + "=" + TIMEOUT_SECONDS);
            out.println(threadDump());
            for (ProcessHandle child : ProcessHandle.current().descendants().toList()) {
                if (child.info().command().orElse("").endsWith("/java")) {
                    out.println(threadDump(child));
                }
            }
        } catch (IOException | InterruptedException e) {
            out.println("No thread dump: " + e);
        } finally {
            ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly);
            Runtime.getRuntime().halt(1);
        }
    }

    /** A test that waits for a child JVM hangs for a reason that only the child's threads show. */
    private static String threadDump(ProcessHandle child) throws IOException, InterruptedException {
        Path file = Files.createTempFile("thread-dump", ".txt");
        try {
            String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
            boolean hasEnded =
                    new ProcessBuilder(jcmd, Long.toString(child.pid()), "Thread.print")
                            .redirectErrorStream(true)
                            .redirectOutput(file.toFile())
                            .start()
                            .waitFor(15, TimeUnit.SECONDS);
            return hasEnded
                    ? Files.readString(file)
                    : "The JVM " + child.pid() + " does not answer";
        } finally {
            Files.delete(file);
        }
    }

    /** Goes through a file, since only that kind of dump includes virtual threads. */
    private static String threadDump() throws IOException {
        Path file = Files.createTempDirectory("thread-dump").resolve("threads.txt");
        try {
            ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
                    .dumpThreads(file.toAbsolutePath().toString(), ThreadDumpFormat.TEXT_PLAIN);
            return Files.readString(file);
        } finally {
            Files.deleteIfExists(file);
            Files.delete(file.getParent());
        }
    }
}
