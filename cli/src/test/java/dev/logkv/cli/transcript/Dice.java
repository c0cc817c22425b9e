package dev.logkv.cli.transcript;

import java.util.List;
import java.util.Random;

/** The random choices of a generated import. */
record Dice(Random random) {

    /** Returns true in one of {@code n} calls. */
    boolean oneIn(int n) {
        return random.nextInt(n) == 0;
    }

    int below(int bound) {
        return random.nextInt(bound);
    }

    <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    /** Picks one of the choices, which {@code ~} separates. */
    String pick(String choices) {
        return pick(List.of(choices.split("~", -1)));
    }
}
