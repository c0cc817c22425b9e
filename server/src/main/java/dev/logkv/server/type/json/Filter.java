package dev.logkv.server.type.json;

import java.util.List;
import java.util.OptionalInt;
import java.util.function.BiPredicate;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/** The test of a path's step {@code [?...]}. */
sealed interface Filter {

    boolean accepts(Search search, Place current);

    /** {@code &&}. */
    record All(List<Filter> parts) implements Filter {
        @Override
        public boolean accepts(Search search, Place current) {
            for (Filter part : parts) {
                if (!part.accepts(search, current)) {
                    return false;
                }
            }
            return true;
        }
    }

    /** {@code ||}. */
    record Any(List<Filter> parts) implements Filter {
        @Override
        public boolean accepts(Search search, Place current) {
            for (Filter part : parts) {
                if (part.accepts(search, current)) {
                    return true;
                }
            }
            return false;
        }
    }

    record Not(Filter negated) implements Filter {
        @Override
        public boolean accepts(Search search, Place current) {
            return !negated.accepts(search, current);
        }
    }

    /** A path that must have a match. */
    record Exists(Operand path) implements Filter {
        @Override
        public boolean accepts(Search search, Place current) {
            return path.anyMatch(search, current, (_, _) -> true);
        }
    }

    /**
     * A comparison, which holds if it does for any pair of matches.
     *
     * @param order tests the sign of the operands' order; null for {@code ==}
     */
    record Compares(Operand left, @Nullable IntPredicate order, Operand right) implements Filter {
        @Override
        public boolean accepts(Search search, Place current) {
            return left.anyMatch(
                    search,
                    current,
                    (leftText, first) ->
                            right.anyMatch(
                                    search,
                                    current,
                                    (rightText, second) ->
                                            holds(
                                                    new Comparison(leftText, rightText),
                                                    first,
                                                    second)));
        }

        private boolean holds(Comparison comparison, Place first, Place second) {
            if (order == null) {
                return comparison.areEqual(first, second, false);
            }
            OptionalInt sign = comparison.order(first, second);
            return sign.isPresent() && order.test(sign.getAsInt());
        }
    }

    /** A source of values for a test. */
    sealed interface Operand {
        /** Like {@link Selector#anyMatch}. */
        boolean anyMatch(Search search, Place current, BiPredicate<JsonText, Place> visitor);
    }

    record Literal(JsonText value) implements Operand {
        @Override
        public boolean anyMatch(
                Search search, Place current, BiPredicate<JsonText, Place> visitor) {
            return visitor.test(value, Place.ROOT);
        }
    }

    /** A path from {@code @}. */
    record FromCurrent(List<Selector> steps) implements Operand {
        @Override
        public boolean anyMatch(
                Search search, Place current, BiPredicate<JsonText, Place> visitor) {
            return search.anyMatch(steps, current, place -> visitor.test(search.text(), place));
        }
    }

    /** A path from {@code $}, by its index in {@link Path#rootOperands}. */
    record FromRoot(int index) implements Operand {
        @Override
        public boolean anyMatch(
                Search search, Place current, BiPredicate<JsonText, Place> visitor) {
            search.text().work().visit(0);
            return search.matchesOf(index).stream()
                    .anyMatch(place -> visitor.test(search.text(), place));
        }
    }
}
