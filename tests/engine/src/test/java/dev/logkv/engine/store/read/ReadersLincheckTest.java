package dev.logkv.engine.store.read;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.ChildJvm;
import dev.logkv.engine.base.encoding.ThreadStripes;
import dev.logkv.engine.base.task.Signal;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.jetbrains.kotlinx.lincheck.Actor;
import org.jetbrains.kotlinx.lincheck.execution.ExecutionScenario;
import org.jetbrains.lincheck.datastructures.ModelCheckingOptions;
import org.jetbrains.lincheck.datastructures.Operation;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks the invariants of {@link Readers} with Lincheck's model checker, which switches threads at
 * any access to shared memory. Each operation returns whether its invariant has held, which it does
 * in every sequential order.
 */
@Tag("slow")
public class ReadersLincheckTest {
    private static final int INTERLEAVINGS = 500;
    private static final String CORRECT = "correct";

    private final View first = ReadersTest.emptyView();
    private final View second = ReadersTest.emptyView();
    private final ReadState state = new ReadState(first, 1, new Signal());

    private volatile @Nullable Pin snapshot;
    private volatile boolean isFirstFreed;

    /** Lincheck needs a JVM of its own, because its agent caches bytecode by class name. */
    @Test
    @Tag("long")
    void readers_inAnyInterleaving_areNeverMissed() throws IOException {
        List<String> options = List.of("-XX:+EnableDynamicAgentLoading", "-Xshare:off");
        try (ChildJvm child = ChildJvm.start(ReadersLincheckTest.class, options)) {
            List<String> report = child.lines();

            assertThat(report).as(String.join("\n", report)).containsExactly(CORRECT);
        }
    }

    public static void main(String[] arguments) throws NoSuchMethodException {
        try {
            check("snapshotAndWrite", "writeAndCompact");
            check("cursor", "replaceAndReclaim");
            System.out.println(CORRECT);
        } catch (AssertionError failure) {
            failure.printStackTrace(System.out);
        }
    }

    /** Runs each of the named operations on a thread of its own. */
    private static void check(String... operations) throws NoSuchMethodException {
        List<List<Actor>> threads = new ArrayList<>();
        for (String name : operations) {
            threads.add(List.of(new Actor(ReadersLincheckTest.class.getMethod(name), List.of())));
        }
        new ModelCheckingOptions()
                .iterations(0)
                .loopIterationsBeforeThreadSwitch(ThreadStripes.COUNT + 2) // a visit is no spin
                .loopBound(10 * ThreadStripes.COUNT)
                .invocationsPerIteration(INTERLEAVINGS)
                .minimizeFailedScenario(false)
                .addCustomScenario(new ExecutionScenario(List.of(), threads, List.of(), null))
                .check(ReadersLincheckTest.class);
    }

    @Operation
    public void snapshotAndWrite() {
        snapshot = state.readers().pinSequence(null, 0, false);
        write();
    }

    @Operation
    public boolean writeAndCompact() {
        write();
        long[] kept = state.readers().sequences();
        Pin pin = snapshot;
        return pin == null
                || pin.sequence() > kept[kept.length - 1]
                || Arrays.binarySearch(kept, pin.sequence()) >= 0;
    }

    private synchronized void write() {
        state.publish(state.visibleSequence() + 1);
    }

    @Operation
    public boolean cursor() {
        try (Pin pin = state.pin()) {
            return pin.view() != first || !isFirstFreed;
        }
    }

    @Operation
    public void replaceAndReclaim() {
        state.update(ignored -> second);
        Set<View> live = state.readers().liveViews();
        isFirstFreed = !live.contains(first);
    }
}
