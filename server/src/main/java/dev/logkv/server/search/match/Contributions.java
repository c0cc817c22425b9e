package dev.logkv.server.search.match;

import dev.logkv.server.search.index.Field;
import dev.logkv.server.storage.Budget;
import java.util.Arrays;

/**
 * The terms that each document of a block has, and what their postings tell of its length. With the
 * length, they give its score. Their memory counts against a budget.
 */
final class Contributions {
    /** The heap size of one term of one document, in arrays that are half full. */
    private static final int TERM_BYTES = 40;

    private final long[] block;
    private final Budget budget;
    private final double[] knownLengths;

    /** For each document, a bit for each of the first 64 fields whose length is known. */
    private final long[] knownFields;

    // Each document's terms are a linked list. The lists end at term 0, which is unused.
    private final int[] firstTerms;
    private int[] nextTerms = new int[16];
    private double[] weights = new double[16];
    private double[] frequencies = new double[16];
    private int terms = 1;
    private int lastPosition;

    /** Creates empty lists for documents in ascending order. */
    Contributions(long[] block, Budget budget) {
        this.block = block;
        this.budget = budget;
        knownLengths = new double[block.length];
        knownFields = new long[block.length];
        firstTerms = new int[block.length];
    }

    void add(long number, double weight, double frequency) {
        budget.reserve(TERM_BYTES);
        if (terms == nextTerms.length) {
            nextTerms = Arrays.copyOf(nextTerms, 2 * terms);
            weights = Arrays.copyOf(weights, 2 * terms);
            frequencies = Arrays.copyOf(frequencies, 2 * terms);
        }
        int position = positionOf(number);
        nextTerms[terms] = firstTerms[position];
        weights[terms] = weight;
        frequencies[terms] = frequency;
        firstTerms[position] = terms++;
    }

    /** Records the weighted length of one of a document's fields. */
    void noteLength(long number, Field field, double length) {
        int position = positionOf(number);
        if (field.number() < Long.SIZE && (knownFields[position] >>> field.number() & 1) == 0) {
            knownFields[position] |= 1L << field.number();
            knownLengths[position] += length;
        }
    }

    boolean isEmpty(int position) {
        return firstTerms[position] == 0;
    }

    int knownFields(int position) {
        return Long.bitCount(knownFields[position]);
    }

    /** Returns a lower bound for a document's length. */
    double knownLength(int position) {
        return knownLengths[position];
    }

    /** Returns a lower bound for the frequency of a document's most frequent term. */
    double knownFrequency(int position) {
        double max = 0;
        for (int term = firstTerms[position]; term != 0; term = nextTerms[term]) {
            max = Math.max(max, frequencies[term]);
        }
        return max;
    }

    double sum(int position, Formula formula, double length, double meanLength) {
        double sum = 0;
        for (int term = firstTerms[position]; term != 0; term = nextTerms[term]) {
            sum += weights[term] * formula.relevance(frequencies[term], length, meanLength);
        }
        return sum;
    }

    /** Returns the memory to the budget. */
    void release() {
        budget.unreserve((terms - 1L) * TERM_BYTES);
    }

    /** Finds a document. It is usually the last one that was asked for, or the next. */
    private int positionOf(long number) {
        if (block[lastPosition] != number) {
            boolean isNext = lastPosition + 1 < block.length && block[lastPosition + 1] == number;
            lastPosition = isNext ? lastPosition + 1 : Arrays.binarySearch(block, number);
        }
        return lastPosition;
    }
}
