package dev.logkv.server.type.json;

import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.Numbers;
import dev.logkv.server.resp.ReplyBuffer;
import dev.logkv.server.resp.Text;
import java.math.BigDecimal;
import java.util.function.DoubleBinaryOperator;
import java.util.function.LongBinaryOperator;

/** A number, which is stored as its text. It is an integer if that has no fraction or exponent. */
record JsonNumber(String text) {
    // The decimal exponents of the doubles that are written without one, as in Redis.
    private static final int PLAIN_EXPONENT_MIN = -5;
    private static final int PLAIN_EXPONENT_MAX = 15;

    static JsonNumber at(JsonText source, Place place) {
        return new JsonNumber(Text.of(source.bytes(place)));
    }

    boolean isInteger() {
        return text.indexOf('.') < 0 && text.indexOf('e') < 0 && text.indexOf('E') < 0;
    }

    double toDouble() {
        return Double.parseDouble(text);
    }

    JsonNumber plus(JsonNumber other) {
        return compute(other, Math::addExact, Double::sum);
    }

    JsonNumber times(JsonNumber other) {
        return compute(other, Math::multiplyExact, (left, right) -> left * right);
    }

    /** Compares by value: two integers exactly, and other numbers as doubles. */
    int compare(JsonNumber other) {
        double value = toDouble() + 0.0; // turns -0 into 0
        int order = Double.compare(value, other.toDouble() + 0.0);
        if (order != 0 || value == 0 || !isInteger() || !other.isInteger()) {
            return order;
        }
        int byLength = Integer.compare(text.length(), other.text.length());
        int magnitude = byLength != 0 ? byLength : Integer.signum(text.compareTo(other.text));
        return value < 0 ? -magnitude : magnitude;
    }

    /** Writes an integer if the number is one of 64 bits, and otherwise a double. */
    void writeTo(ReplyBuffer reply) {
        if (text.equals("-0") || Numbers.isInteger(Text.bytes(text))) {
            reply.integer(Long.parseLong(text));
        } else {
            reply.real(toDouble());
        }
    }

    private JsonNumber compute(
            JsonNumber other, LongBinaryOperator ofIntegers, DoubleBinaryOperator ofDoubles) {
        if (isInteger() && other.isInteger()) {
            try {
                long result =
                        ofIntegers.applyAsLong(Long.parseLong(text), Long.parseLong(other.text));
                return new JsonNumber(Long.toString(result));
            } catch (ArithmeticException | NumberFormatException _) {
                throw new CommandException(
                        "ERR the result or an operand overflows a 64-bit integer");
            }
        }
        double result = ofDoubles.applyAsDouble(toDouble(), other.toDouble());
        if (!Double.isFinite(result)) {
            throw new CommandException("ERR the result is not a finite number");
        }
        return new JsonNumber(format(result));
    }

    /** Returns the shortest text that parses as the same double, and not as an integer. */
    private static String format(double value) {
        String shortest = Double.toString(value);
        if (shortest.indexOf('E') < 0) {
            return shortest;
        }
        BigDecimal decimal = new BigDecimal(shortest).stripTrailingZeros();
        int exponent = decimal.precision() - decimal.scale() - 1;
        if (exponent < PLAIN_EXPONENT_MIN || exponent > PLAIN_EXPONENT_MAX) {
            return shortest.replace(".0E", "E").replace('E', 'e');
        }
        return decimal.toPlainString() + (decimal.scale() > 0 ? "" : ".0");
    }
}
