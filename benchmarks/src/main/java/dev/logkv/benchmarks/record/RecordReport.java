package dev.logkv.benchmarks.record;

import dev.logkv.benchmarks.engine.EngineKind;
import dev.logkv.benchmarks.engine.Engines;
import dev.logkv.benchmarks.suite.EngineTables;
import dev.logkv.benchmarks.suite.Markdown;
import dev.logkv.benchmarks.suite.Summary;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The page of a record: the setup, a section for each part, and the engines' versions.
 *
 * @param setup what all parts have in common
 * @param parts the parts of the record, in order
 * @param outcomes the parts that have run
 * @param missing names the requirements of a part that are not met; empty if there is none
 */
record RecordReport(
        Setup setup,
        List<Part> parts,
        Map<Part, Outcome> outcomes,
        Function<Part, String> missing) {

    private static final String METHOD =
            "Each embedded store runs each family of workloads in a new JVM, and the stores alternate."
                    + " Unless a part says otherwise, entries have 16-byte keys and incompressible"
                    + " 100-byte values, puts are not synced, the heap and RocksDB's block cache have"
                    + " 2 GiB each, and there is one round. The key-value workloads check every read."
                    + " A cold figure comes from a new process and includes JIT compilation, and a warm"
                    + " one follows a warm-up. Of the embedded stores, fills are cold, and reads and"
                    + " synced puts are warm."
                    + " Servers share the cores with their clients. The directory `results` has every"
                    + " round as JSON.";

    String page() {
        var page = new Markdown();
        page.title("Benchmark record");
        if (setup.trial()) {
            page.paragraph(
                    "**This is a trial at a tiny scale. Its figures mean nothing, and it may include"
                            + " uncommitted changes.**");
        }
        List<String> absent =
                parts.stream()
                        .filter(part -> !status(part).isEmpty())
                        .map(part -> part.name() + " (" + status(part) + ")")
                        .toList();
        if (!absent.isEmpty()) {
            page.paragraph("**Incomplete:** " + String.join(", ", absent) + ".");
        }
        page.properties("setup", properties());
        addOtherSetups(page);
        page.paragraph(METHOD);
        page.paragraph(Summary.LEGEND);
        parts.forEach(part -> section(page, part));
        EngineTables.addVersionsTo(page, Engines.all().stream().filter(this::hasResults).toList());
        return page.toString().strip() + "\n";
    }

    /** Returns each part's estimate and real duration, and their sums. */
    List<List<String>> durations() {
        var rows = new ArrayList<List<String>>();
        rows.add(List.of("part", "started", "estimate", "duration", ""));
        for (Part part : parts) {
            Outcome outcome = outcomes.get(part);
            rows.add(
                    List.of(
                            part.name(),
                            outcome == null ? "-" : outcome.started(),
                            minutes(part.seconds()),
                            outcome == null ? "-" : minutes(outcome.seconds()),
                            outcome != null && outcome.succeeded() && outcome.wasDisturbed()
                                    ? "disturbed by the host"
                                    : status(part)));
        }
        rows.add(
                List.of(
                        "total",
                        "",
                        minutes(parts.stream().mapToInt(Part::seconds).sum()),
                        minutes(outcomes.values().stream().mapToLong(Outcome::seconds).sum()),
                        ""));
        return rows;
    }

    static String minutes(long seconds) {
        return String.format(Locale.ROOT, "%d:%02d", seconds / 60, seconds % 60);
    }

    private Map<String, String> properties() {
        Map<String, String> properties = properties(setup);
        parts.stream()
                .filter(outcomes::containsKey)
                .map(outcomes::get)
                .forEach(outcome -> properties.putAll(outcome.programs()));
        return properties;
    }

    private static Map<String, String> properties(Setup setup) {
        var properties = new LinkedHashMap<String, String>();
        properties.put("build", "`" + setup.commit() + "`");
        properties.putAll(setup.machine());
        return properties;
    }

    /** Adds a table for each other record that has contributed parts, with what differs there. */
    private void addOtherSetups(Markdown page) {
        var partNames = new LinkedHashMap<Setup, List<String>>();
        for (Part part : parts) {
            Outcome outcome = outcomes.get(part);
            Setup own = outcome == null ? null : outcome.setup();
            if (own != null && !own.equals(setup)) {
                partNames.computeIfAbsent(own, _ -> new ArrayList<>()).add(part.name());
            }
        }
        partNames.forEach((other, names) -> {
            Map<String, String> differences = properties(other);
            differences.entrySet().removeAll(properties(setup).entrySet());
            page.properties("setup of " + String.join(", ", names), differences);
        });
    }

    private void section(Markdown page, Part part) {
        page.section(part.title());
        if (!status(part).isEmpty()) {
            page.paragraph("**This part is incomplete: " + status(part) + ".**");
        }
        Outcome outcome = outcomes.get(part);
        if (outcome != null) {
            if (outcome.wasDisturbed()) {
                page.paragraph(
                        "**The host disturbed this part:** the steal time was "
                                + outcome.stolenPercent()
                                + " % of the CPU time.");
            }
            page.paragraph(part.description());
            page.paragraph(
                    "    benchmarks/run.sh "
                            + outcome.arguments().stream()
                                    .map(word -> word.contains(" ") ? "'" + word + "'" : word)
                                    .collect(Collectors.joining(" ")));
            page.paragraph(Excerpt.of(part, outcome));
        }
    }

    /** Returns why a part has no complete result; empty if it has one. */
    private String status(Part part) {
        Outcome outcome = outcomes.get(part);
        if (outcome != null) {
            return outcome.succeeded() ? "" : "FAILED with exit code " + outcome.exit();
        }
        String needs = missing.apply(part);
        return needs.isEmpty() ? "not run yet" : "skipped, needs " + needs;
    }

    private boolean hasResults(EngineKind kind) {
        return outcomes.values().stream()
                .anyMatch(outcome -> outcome.results().path("engines").has(kind.name()));
    }
}
