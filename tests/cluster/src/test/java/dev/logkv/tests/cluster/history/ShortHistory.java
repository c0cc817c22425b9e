package dev.logkv.tests.cluster.history;

import dev.logkv.tests.cluster.history.Request.Action;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jetbrains.kotlinx.lincheck.Actor;
import org.jetbrains.kotlinx.lincheck.execution.ExecutionResult;
import org.jetbrains.kotlinx.lincheck.execution.ExecutionScenario;
import org.jetbrains.kotlinx.lincheck.execution.HBClock;
import org.jetbrains.kotlinx.lincheck.execution.ResultWithClock;
import org.jetbrains.kotlinx.lincheck.util.ValueResult;
import org.jetbrains.lincheck.datastructures.verifier.LinearizabilityVerifier;
import org.jetbrains.lincheck.jvm.agent.InstrumentationMode;
import org.jetbrains.lincheck.jvm.agent.LincheckInstrumentation;

/**
 * Passes the history of a register or queue to Lincheck's verifier, whose search is exponential and
 * suits about 40 operations. An operation with an unknown outcome precedes no other, so the
 * verifier may also place it last, where it has no effect.
 */
final class ShortHistory {
    /** A value may outlive its time by this much, since the leaders' clocks differ. */
    private static final Duration EXPIRY_DELAY_MAX = Duration.ofSeconds(5);

    // The verifier needs the classes and settings that installing Lincheck's agent leaves behind.
    static {
        LincheckInstrumentation agent = LincheckInstrumentation.INSTANCE;
        agent.attachJavaAgentDynamically(null);
        agent.install(InstrumentationMode.STRESS);
        agent.uninstall();
    }

    private ShortHistory() {}

    static boolean isLinearizable(List<Operation> history) {
        List<List<Operation>> threads = threadsOf(withExpiries(history));
        if (threads.isEmpty()) {
            return true;
        }
        var actors = new ArrayList<List<Actor>>();
        var results = new ArrayList<List<ResultWithClock>>();
        for (List<Operation> thread : threads) {
            actors.add(thread.stream().map(ShortHistory::actor).toList());
            results.add(thread.stream().map(operation -> result(operation, threads)).toList());
        }
        return new LinearizabilityVerifier(KeyModel.class)
                .verifyResults(
                        new ExecutionScenario(List.of(), actors, List.of(), null),
                        new ExecutionResult(List.of(), results, List.of()));
    }

    /** Drops the refused operations, and adds the expiry of each expiring value. */
    private static List<Operation> withExpiries(List<Operation> history) {
        var operations = new ArrayList<Operation>();
        for (Operation operation : history) {
            Request request = operation.request();
            if (operation.outcome() == Outcome.REFUSED) {
                continue;
            }
            operations.add(operation);
            if (request.action() == Action.PUT_EXPIRING) {
                operations.add(
                        new Operation(
                                Request.write(Action.EXPIRE, request.key(), request.value()),
                                operation.node(),
                                operation.guarantee(),
                                operation.outcome(),
                                "+OK",
                                operation.startNanos(),
                                operation.endNanos()
                                        + Action.EXPIRY.plus(EXPIRY_DELAY_MAX).toNanos()));
            }
        }
        return operations;
    }

    /**
     * Divides the operations into sequences in which each precedes the next. The verifier tries
     * them in order, so those that may take effect late come last.
     */
    private static List<List<Operation>> threadsOf(List<Operation> operations) {
        var threads = new ArrayList<List<Operation>>();
        var late = new ArrayList<List<Operation>>();
        for (Operation operation : operations) {
            if (operation.outcome() == Outcome.UNKNOWN
                    || operation.request().action() == Action.EXPIRE) {
                late.add(List.of(operation));
            } else {
                threads.stream()
                        .filter(thread -> thread.getLast().precedes(operation))
                        .findFirst()
                        .ifPresentOrElse(
                                thread -> thread.add(operation),
                                () -> threads.add(new ArrayList<>(List.of(operation))));
            }
        }
        threads.addAll(late);
        return threads;
    }

    private static Actor actor(Operation operation) {
        String method = operation.outcome() == Outcome.UNKNOWN ? "applyUnseen" : "apply";
        try {
            return new Actor(
                    KeyModel.class.getMethod(method, Request.class), List.of(operation.request()));
        } catch (NoSuchMethodException e) {
            throw new IllegalStateException(e);
        }
    }

    /** The clock counts the operations of each thread that precede this one. */
    private static ResultWithClock result(Operation operation, List<List<Operation>> threads) {
        int[] clock = new int[threads.size()];
        Arrays.setAll(
                clock,
                i -> (int) threads.get(i).stream().filter(o -> o.precedes(operation)).count());
        String reply = operation.outcome() == Outcome.UNKNOWN ? "" : operation.reply();
        return new ResultWithClock(new ValueResult(reply), new HBClock(clock));
    }
}
