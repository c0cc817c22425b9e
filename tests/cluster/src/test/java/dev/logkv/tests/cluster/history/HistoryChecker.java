package dev.logkv.tests.cluster.history;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Checks that a history is linearizable, key by key, and that its transactions are atomic. Reads of
 * lists may have a weaker {@link Guarantee}.
 */
public final class HistoryChecker {
    private HistoryChecker() {}

    /**
     * Returns the violations in a history.
     *
     * @param history for each list, it must end with a read that follows all other operations
     */
    public static List<Violation> check(Collection<Operation> history) {
        var byKey = new TreeMap<String, List<Operation>>();
        for (Operation operation : history) {
            if (operation.outcome() == Outcome.ACKNOWLEDGED
                    || !operation.request().action().isRead()) {
                byKey.computeIfAbsent(operation.request().key(), _ -> new ArrayList<>())
                        .add(operation);
            }
        }
        var violations = new ArrayList<Violation>();
        var lists = new HashMap<String, ListHistory>();
        byKey.forEach((key, operations) -> {
            operations.sort(Comparator.comparingLong(Operation::startNanos));
            if (operations.getFirst().request().action().isOnList()) {
                lists.put(key, new ListHistory(operations));
                violations.addAll(lists.get(key).violations());
            } else if (!ShortHistory.isLinearizable(operations)) {
                violations.add(new Violation(Violation.Kind.NOT_LINEARIZABLE, operations));
            }
        });
        violations.addAll(partialTransactions(history, lists));
        return violations;
    }

    private static List<Violation> partialTransactions(
            Collection<Operation> history, Map<String, ListHistory> lists) {
        Predicate<Operation> isApplied =
                append -> lists.get(append.request().key()).contains(append.request().value());
        return history.stream()
                .filter(operation -> operation.request().action() == Request.Action.APPEND)
                .collect(Collectors.groupingBy(append -> append.request().value()))
                .values()
                .stream()
                .filter(parts -> parts.stream().map(isApplied::test).distinct().count() > 1)
                .map(parts -> new Violation(Violation.Kind.NOT_ATOMIC, parts))
                .toList();
    }
}
