package dev.logkv.benchmarks.speed;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Student's t-distribution. */
final class Student {

    private static final int STEPS = 2_000;

    private static final Map<Question, Double> KNOWN = new ConcurrentHashMap<>();

    private record Question(double probability, int freedom) {}

    private Student() {}

    /** Returns the value that t stays below with a probability between 0.5 and 1. */
    static double quantile(double probability, int freedom) {
        return KNOWN.computeIfAbsent(
                new Question(probability, freedom), _ -> integrate(probability, freedom));
    }

    private static double integrate(double probability, int freedom) {
        // With t = sqrt(freedom) * tan(angle), the density is proportional to a power of the
        // cosine.
        double step = Math.PI / 2 / STEPS;
        var areas = new double[STEPS + 1];
        for (int i = 0; i < STEPS; i++) {
            areas[i + 1] = areas[i] + Math.pow(Math.cos((i + 0.5) * step), freedom - 1);
        }
        double area = (2 * probability - 1) * areas[STEPS];
        int i = 0;
        while (areas[i + 1] < area) {
            i++;
        }
        double angle = step * (i + (area - areas[i]) / (areas[i + 1] - areas[i]));
        return Math.sqrt(freedom) * Math.tan(angle);
    }
}
