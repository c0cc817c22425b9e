package dev.logkv.build;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.TestTag;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/**
 * Names each test class that has outgrown its tag, in the build's output. It fails nothing, since a
 * time also depends on the machine. The limits allow for the other modules that share the cores.
 */
public final class SlowTestReporter implements TestExecutionListener {

    private static final long QUICK_SECONDS_MAX = 10;
    private static final long SLOW_SECONDS_MAX = 90;

    private final Map<TestIdentifier, Long> startNanos = new ConcurrentHashMap<>();
    private final LongSupplier nanoTime;
    private final Consumer<String> report;

    /** Reports only in a build with {@code logkv.test.timed}, whose tests have their usual size. */
    public SlowTestReporter() {
        this(System::nanoTime, SlowTestReporter::print);
    }

    SlowTestReporter(LongSupplier nanoTime, Consumer<String> report) {
        this.nanoTime = nanoTime;
        this.report = report;
    }

    @Override
    public void executionStarted(TestIdentifier test) {
        // A third party's class, as in the JCache TCK, cannot be tagged. Nested classes and a
        // class's
        // invocations have longer ids, and count toward it.
        if (test.getSource().orElse(null) instanceof ClassSource source
                && source.getClassName().startsWith("dev.logkv.")
                && test.getUniqueIdObject().getSegments().size() == 2) {
            startNanos.put(test, nanoTime.getAsLong());
        }
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        Long start = startNanos.remove(test);
        if (start == null) {
            return;
        }
        long seconds = TimeUnit.NANOSECONDS.toSeconds(nanoTime.getAsLong() - start);
        boolean isSlow = test.getTags().contains(TestTag.create("slow"));
        long secondsMax = isSlow ? SLOW_SECONDS_MAX : QUICK_SECONDS_MAX;
        if (seconds > secondsMax) {
            report.accept(
                    "[WARNING] Slow test: "
                            + test.getLegacyReportingName()
                            + " took "
                            + seconds
                            + " s; the limit is "
                            + secondsMax
                            + " s. Make it cheaper, or tag "
                            + (isSlow ? "its longest methods \"long\"." : "it \"slow\"."));
        }
    }

    private static void print(String line) {
        if (Boolean.getBoolean("logkv.test.timed")) {
            // Not System.err, which the build redirects to a file.
            new PrintStream(new FileOutputStream(FileDescriptor.err), true, UTF_8).println(line);
        }
    }
}
