package dev.logkv.testkit.fuzz;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Runs a target on its seeds, its saved inputs and random mutations of both. A failing input is
 * written to {@code target/fuzz}, from where it can be added to the corpus.
 */
public final class FuzzRun {

    /** The number of mutations per format, before division by the target's cost. */
    private static final int MUTATIONS = 1_000;

    private static final Path KEPT = Path.of("target", "fuzz");

    private FuzzRun() {}

    /**
     * Runs a target with the mutations of a seed.
     *
     * @throws AssertionError if a parser fails; it names the input
     */
    public static void of(FuzzTarget target, long seed) {
        List<byte[]> inputs = new ArrayList<>(target.seeds());
        for (byte[] valid : target.seeds()) {
            check(target, "a seed", valid);
        }
        FuzzCorpus.of(target)
                .forEach((name, input) -> {
                    check(target, "the saved input " + name, input);
                    inputs.add(input);
                });
        InputMutator mutator = new InputMutator(seed);
        int mutations = MUTATIONS / target.cost();
        for (int i = 0; i < mutations; i++) {
            check(
                    target,
                    "mutation %s of -Dlogkv.seed=%s".formatted(i, seed),
                    mutator.mutate(inputs));
        }
        System.out.printf(
                Locale.ROOT,
                "fuzz %-12s %,d seeds and saved inputs, %,d mutations, seed %d\n",
                target.format(),
                inputs.size(),
                mutations,
                seed);
    }

    private static void check(FuzzTarget target, String what, byte[] input) {
        try {
            target.check().accept(input);
        } catch (Throwable failure) {
            throw new AssertionError(
                    "%s: %s fails, kept as %s"
                            .formatted(target.format(), what, keep(target, input)),
                    failure);
        }
    }

    private static Object keep(FuzzTarget target, byte[] input) {
        Path file = KEPT.resolve(target.format() + "-failed");
        try {
            Files.createDirectories(KEPT);
            return Files.write(file, input).toAbsolutePath();
        } catch (IOException e) {
            return "nothing, for " + e;
        }
    }
}
