package dev.logkv.tests.transaction;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Which of some transactions has to come before which others, by what they have seen. Each of them
 * has appended its number to some lists, and has read others. The numbers in a list tell the order
 * of those who appended. Whoever has read a list comes after the last one that he saw there, and
 * before the next one. If that goes round in a circle, no order of the transactions explains it:
 * they were not serializable.
 */
final class TransactionGraph {

    /** What a transaction has seen of one list: its length. */
    private record Seen(int list, int length) {}

    private final List<List<Seen>> seen = new ArrayList<>();
    private final List<List<Integer>> before = new ArrayList<>();
    private int[] waitsFor = {};

    /** Says what a transaction has seen of a list. */
    void saw(int transaction, int list, int length) {
        while (seen.size() <= transaction) {
            seen.add(new ArrayList<>());
        }
        seen.get(transaction).add(new Seen(list, length));
    }

    /**
     * Returns how many transactions there is no place for in any order.
     *
     * @param lists what the lists have in the end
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

    /** Takes away those that nobody has to come before, until there is none. */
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
