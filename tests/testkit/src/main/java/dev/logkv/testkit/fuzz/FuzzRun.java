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

    private static final long SEED = Long.getLong("logkv.fuzz.seed", 1);

    /** The number of mutations per format, before division by the target's cost. */
    private static final int MUTATIONS = Integer.getInteger("logkv.fuzz.mutations", 1_000);

    private static final Path KEPT = Path.of("target", "fuzz");

    private FuzzRun() {}

    /**
     * Runs a target.
     *
     * @throws AssertionError if a parser fails; it names the input
     */
    public static void of(FuzzTarget target) {
        List<byte[]> inputs = new ArrayList<>(target.seeds());
        for (byte[] seed : target.seeds()) {
            check(target, "a seed", seed);
        }
        FuzzCorpus.of(target)
                .forEach(
                        (name, input) -> {
                            check(target, "the saved input " + name, input);
                            inputs.add(input);
                        });
        InputMutator mutator = new InputMutator(SEED);
        int mutations = MUTATIONS / target.cost();
        for (int i = 0; i < mutations; i++) {
            check(target, "mutation %s of seed %s".formatted(i, SEED), mutator.mutate(inputs));
        }
        System.out.printf(
                Locale.ROOT,
                "fuzz %-12s %,d seeds and saved inputs, %,d mutations, seed %d\n",
                target.format(),
                inputs.size(),
                mutations,
                SEED);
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
