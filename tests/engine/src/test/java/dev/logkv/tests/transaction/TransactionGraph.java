package dev.logkv.tests.transaction;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A serializability checker: the dependency graph of transactions that read lists and append their
 * own number to lists. A list's contents give the order of its writers. A reader comes after the
 * last writer that it saw and before the next one. A cycle in the graph means that the history is
 * not serializable.
 */
final class TransactionGraph {

    /** One read: a list and its observed length. */
    private record Seen(int list, int length) {}

    private final List<List<Seen>> seen = new ArrayList<>();
    private final List<List<Integer>> before = new ArrayList<>();
    private int[] waitsFor = {};

    /** Records the length of a list as a transaction read it. */
    void saw(int transaction, int list, int length) {
        while (seen.size() <= transaction) {
            seen.add(new ArrayList<>());
        }
        seen.get(transaction).add(new Seen(list, length));
    }

    /**
     * Returns the number of transactions that are in a cycle or depend on one; 0 if the history is
     * serializable.
     *
     * @param lists the final contents of the lists
     */
    int countOfCircles(Map<Integer, int[]> lists) {
        waitsFor = new int[seen.size()];
        for (int i = 0; i < seen.size(); i++) {
            before.add(new ArrayList<>());
        }
        Map<Integer, int[]> known = new HashMap<>(lists);
        for (int[] list : lists.values()) {
            for (int i = 1; i < list.length; i++) {
                order(list[i - 1], list[i]);
            }
        }
        for (int reader = 0; reader < seen.size(); reader++) {
            for (Seen one : seen.get(reader)) {
                int[] list = known.getOrDefault(one.list(), new int[0]);
                if (one.length() > 0) {
                    order(list[one.length() - 1], reader);
                }
                if (one.length() < list.length) {
                    order(reader, list[one.length()]);
                }
            }
        }
        return seen.size() - countOfOrdered();
    }

    private void order(int first, int second) {
        if (first != second) {
            before.get(first).add(second);
            waitsFor[second]++;
        }
    }

    /**
     * Sorts the graph topologically, and returns the number of transactions that could be ordered.
     */
    private int countOfOrdered() {
        Deque<Integer> free = new ArrayDeque<>();
        for (int i = 0; i < waitsFor.length; i++) {
            if (waitsFor[i] == 0) {
                free.add(i);
            }
        }
        int ordered = 0;
        while (!free.isEmpty()) {
            ordered++;
            for (int next : before.get(free.remove())) {
                if (--waitsFor[next] == 0) {
                    free.add(next);
                }
            }
        }
        return ordered;
    }
}
