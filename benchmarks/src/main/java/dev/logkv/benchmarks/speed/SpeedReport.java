package dev.logkv.benchmarks.speed;

import dev.logkv.benchmarks.server.Names;
import dev.logkv.benchmarks.speed.Estimate.Verdict;
import dev.logkv.benchmarks.suite.Figures;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The table and the conclusion of a run. Each workload must have a sample. */
record SpeedReport(
        String baseName, List<Workload> workloads, List<Sample> samples, QuietCheck quiet) {
    boolean hasLoss() {
        return !losses().isEmpty();
    }

    private List<String> losses() {
        return Stream.concat(titles(SpeedReport::isLoss).stream(), quiet.losses().stream())
                .toList();
    }

    /** Returns Markdown whose columns are aligned for a terminal. */
    String text() {
        var text = new StringBuilder();
        text.append(row("per operation", "checkout", "base", "ratio", "noise", "pairs", "verdict"));
        text.append(row("", "", "", "", "", "", "").replace(' ', '-'));
        for (Figure figure : figures()) {
            Estimate estimate = figure.estimate(samples);
            text.append(
                    row(
                            title(figure),
                            mean(figure.values(samples, Sample.Phase::checkout)),
                            mean(figure.values(samples, Sample.Phase::base)),
                            String.format(Locale.ROOT, "%.2f", estimate.ratio()),
                            String.format(Locale.ROOT, "%.1f %%", 100 * estimate.noise()),
                            estimate.pairs(),
                            word(estimate)));
        }
        text.append('\n').append(quiet.text());
        List<String> noisy = titles(estimate -> !isLoss(estimate) && !estimate.isClear());
        if (!noisy.isEmpty()) {
            text.append("TOO NOISY to rule out a loss of 15 %: ")
                    .append(String.join("; ", noisy))
                    .append(". Repeat with --only and more --seconds.\n\n");
        }
        text.append(
                hasLoss()
                        ? "LOSS beside " + baseName + ": " + String.join("; ", losses())
                        : "No loss was found beside " + baseName);
        return text.append(".\n\n").toString();
    }

    private List<Figure> figures() {
        return workloads.stream().flatMap(workload -> Figure.of(workload).stream()).toList();
    }

    private List<String> titles(Predicate<Estimate> selected) {
        return figures().stream()
                .filter(figure -> selected.test(figure.estimate(samples)))
                .map(SpeedReport::title)
                .toList();
    }

    private static boolean isLoss(Estimate estimate) {
        return estimate.verdict() == Verdict.LOSS;
    }

    private static String word(Estimate estimate) {
        return switch (estimate.verdict()) {
            case LOSS -> "LOSS";
            case SUSPECT, NOISY -> estimate.isClear() ? "suspect" : "TOO NOISY";
            case OK -> "ok";
            case GAIN -> "gain";
        };
    }

    private static String title(Figure figure) {
        return Names.of(figure.workload())
                + (figure.isWarm() ? ", warm, " : ", cold, ")
                + figure.cost().title;
    }

    private static String mean(double[] values) {
        return Figures.number(Arrays.stream(values).average().orElseThrow());
    }

    private static String row(Object... cells) {
        return String.format(
                Locale.ROOT, "| %-30s | %9s | %9s | %5s | %7s | %5s | %-9s |\n", cells);
    }
}
