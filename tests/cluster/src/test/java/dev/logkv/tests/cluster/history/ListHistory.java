package dev.logkv.tests.cluster.history;

import dev.logkv.tests.cluster.history.Request.Action;
import dev.logkv.tests.cluster.history.Violation.Kind;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The history of an append-only list with unique values. It needs no search: the final list is the
 * only possible order of the appends, and a read's length is its place among them. The history is
 * linearizable exactly if that order explains every reply and agrees with real time.
 *
 * <p>A read that may be stale must follow only the earlier operations of its own node. What it
 * returns is committed, so all later linearizable operations must follow it.
 */
final class ListHistory {
    private final List<Operation> operations;
    private final Operation finalRead;
    private final List<String> finalList;

    /** The position of each value in the final list, from 1. */
    private final Map<String, Integer> positions = new HashMap<>();

    /** Takes the appends and the acknowledged reads, sorted by their start. */
    ListHistory(List<Operation> operations) {
        this.operations = operations;
        finalRead = operations.getLast();
        if (finalRead.request().action() != Action.READ_LIST) {
            throw new IllegalArgumentException(
                    "the history does not end with a read: " + finalRead);
        }
        finalList = valuesOf(finalRead);
        for (int i = 0; i < finalList.size(); i++) {
            positions.putIfAbsent(finalList.get(i), i + 1);
        }
    }

    boolean contains(String value) {
        return positions.containsKey(value);
    }

    List<Violation> violations() {
        var violations = new ArrayList<Violation>();
        if (positions.size() < finalList.size()) {
            violations.add(new Violation(Kind.DUPLICATED, finalRead));
        }
        var unexplained = new HashSet<>(finalList);
        for (Operation operation : operations) {
            unexplained.remove(operation.request().value());
            Kind kind =
                    operation.request().action().isRead()
                            ? checkRead(operation)
                            : checkAppend(operation);
            if (kind != null) {
                violations.add(new Violation(kind, operation, finalRead));
            }
        }
        if (!unexplained.isEmpty()) {
            violations.add(new Violation(Kind.INVENTED, finalRead));
        }
        violations.addAll(realTimeViolations());
        return violations;
    }

    private Kind checkRead(Operation read) {
        int length = lengthOf(read);
        boolean isPrefix =
                length <= finalList.size()
                        && (read.request().action() == Action.LENGTH
                                || finalList.subList(0, length).equals(valuesOf(read)));
        return isPrefix ? null : Kind.DIVERGED;
    }

    private Kind checkAppend(Operation append) {
        Integer position = positions.get(append.request().value());
        String watchedLength = append.request().expected();
        if (position == null) {
            return append.outcome() == Outcome.ACKNOWLEDGED ? Kind.LOST : null;
        } else if (append.outcome() == Outcome.REFUSED) {
            return Kind.REFUSED_BUT_APPLIED;
        } else if (append.outcome() == Outcome.ACKNOWLEDGED && lengthOf(append) != position) {
            return Kind.MISPLACED;
        } else if (!watchedLength.isEmpty() && Integer.parseInt(watchedLength) != position - 1) {
            return Kind.WATCH_IGNORED;
        }
        return null;
    }

    /** Finds the operations that are ordered before one that they must follow. */
    private List<Violation> realTimeViolations() {
        List<Operation> applied = operations.stream().filter(op -> rank(op) >= 0).toList();
        var byEnd =
                applied.stream()
                        .filter(operation -> operation.outcome() == Outcome.ACKNOWLEDGED)
                        .sorted(Comparator.comparingLong(Operation::endNanos))
                        .collect(Collectors.toCollection(ArrayDeque::new));
        var violations = new ArrayList<Violation>();
        var latestByNode = new HashMap<String, Operation>();
        Operation latest = null;
        for (Operation operation : applied) {
            while (!byEnd.isEmpty() && byEnd.peek().precedes(operation)) {
                Operation ended = byEnd.remove();
                latest = latest == null ? ended : later(latest, ended);
                latestByNode.merge(ended.node(), ended, this::later);
            }
            Operation bound =
                    operation.guarantee() == Guarantee.POSSIBLY_STALE
                            ? latestByNode.get(operation.node())
                            : latest;
            if (bound != null && rank(bound) > rank(operation)) {
                violations.add(new Violation(kindIfTooEarly(operation), bound, operation));
            }
        }
        return violations;
    }

    private Operation later(Operation first, Operation second) {
        return rank(second) > rank(first) ? second : first;
    }

    private static Kind kindIfTooEarly(Operation operation) {
        return switch (operation.guarantee()) {
            case LEADER -> operation.request().action().isRead() ? Kind.STALE_READ : Kind.REORDERED;
            case CURRENT -> Kind.STALE_FOLLOWER_READ;
            case POSSIBLY_STALE -> Kind.NOT_MONOTONIC;
        };
    }

    /** Returns the place in the sequential order; negative for an append without effect. */
    private int rank(Operation operation) {
        return operation.request().action().isRead()
                ? 2 * lengthOf(operation)
                : 2 * positions.getOrDefault(operation.request().value(), 0) - 1;
    }

    private static int lengthOf(Operation operation) {
        return operation.request().action() == Action.READ_LIST
                ? valuesOf(operation).size()
                : Integer.parseInt(operation.reply().substring(1));
    }

    private static List<String> valuesOf(Operation read) {
        String values = read.reply().substring(1, read.reply().length() - 1);
        return values.isEmpty() ? List.of() : List.of(values.split(", "));
    }
}
