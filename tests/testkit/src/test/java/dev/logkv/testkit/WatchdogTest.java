package dev.logkv.testkit;

import static dev.logkv.build.Needs.Capability.POSIX_PROCESSES;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.ChildJvm;
import dev.logkv.build.Needs;
import dev.logkv.build.Watchdog;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A test that hangs ends the build and says where it hung. */
@Tag("slow")
@Tag("portable")
class WatchdogTest {

    @Test
    @Needs(POSIX_PROCESSES)
    void timeout_threadIgnoresInterrupts_dumpsThreadsAndHalts() throws IOException {
        try (ChildJvm child =
                ChildJvm.start(
                        List.of("sh", "-c", "exec \"$@\" 2>&1", "sh"),
                        System.getProperty("java.class.path"),
                        Hanging.class,
                        List.of("-Dlogkv.test.timeoutSeconds=0"))) {
            assertThat(String.join("\n", child.limited(child::lines)))
                    .contains(
                            "Test timeout", "WatchdogTest$Hanging.main", "WatchdogTest$Child.main");
            assertThat(child.exitCode()).isEqualTo(1);
        }
    }

    static final class Hanging {
        public static void main(String[] args) throws IOException {
            try (ChildJvm child = ChildJvm.start(Child.class, List.of())) {
                System.out.println(child.line());
                new Watchdog().testPlanExecutionStarted(null);
                new Semaphore(0).acquireUninterruptibly();
            }
        }
    }

    static final class Child {
        public static void main(String[] args) throws IOException {
            System.out.println("started");
            System.exit(System.in.read());
        }
    }
}
