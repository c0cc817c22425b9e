package dev.logkv.server.type.json;

import java.util.Arrays;
import java.util.OptionalInt;

/** Compares the values of two texts, which may be the same one. */
record Comparison(JsonText left, JsonText right) {

    /**
     * Returns whether two values are equal. The order of an object's members does not matter.
     *
     * @param isStrict whether an integer differs from a fraction of the same value
     */
    boolean areEqual(Place first, Place second, boolean isStrict) {
        Kind kind = left.kind(first);
        if (kind != right.kind(second)) {
            return false;
        }
        return switch (kind) {
            case NULL, BOOLEAN -> left.at(first.value()) == right.at(second.value());
            case STRING ->
                    left.end(first) - first.value() == right.end(second) - second.value()
                            && Arrays.equals(left.bytes(first), right.bytes(second));
            case NUMBER -> {
                JsonNumber one = JsonNumber.at(left, first);
                JsonNumber other = JsonNumber.at(right, second);
                yield one.compare(other) == 0
                        && (!isStrict || one.isInteger() == other.isInteger());
            }
            case ARRAY, OBJECT -> haveEqualChildren(first, second, isStrict);
        };
    }

    /** Returns the order of two numbers or two strings, 0 for other equal values, or nothing. */
    OptionalInt order(Place first, Place second) {
        Kind kind = left.kind(first);
        if (kind == Kind.NUMBER && right.kind(second) == kind) {
            return OptionalInt.of(JsonNumber.at(left, first).compare(JsonNumber.at(right, second)));
        }
        if (kind == Kind.STRING && right.kind(second) == kind) {
            byte[] one = Strings.unquote(left.bytes(first));
            return OptionalInt.of(
                    Arrays.compareUnsigned(one, Strings.unquote(right.bytes(second))));
        }
        return areEqual(first, second, false) ? OptionalInt.of(0) : OptionalInt.empty();
    }

    private boolean haveEqualChildren(Place first, Place second, boolean isStrict) {
        Place one = left.first(first);
        Place other = right.first(second);
        for (; one != null && other != null; one = left.next(one), other = right.next(other)) {
            Place peer =
                    !one.isMember() || left.name(one).equals(right.name(other))
                            ? other
                            : right.member(second, left.name(one).array());
            if (peer == null || !areEqual(one, peer, isStrict)) {
                return false;
            }
        }
        return one == null && other == null;
    }
}
