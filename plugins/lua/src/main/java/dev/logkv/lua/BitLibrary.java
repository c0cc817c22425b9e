package dev.logkv.lua;

import java.util.HexFormat;
import java.util.function.IntBinaryOperator;
import java.util.function.IntUnaryOperator;

/** The table {@code bit}: the operations of LuaBitOp on signed 32-bit integers. */
final class BitLibrary {
    /**
     * Adding this constant to a double rounds it to an integer, which ends up in the low bits of
     * the sum's mantissa.
     */
    private static final double ROUNDER = 0x1.8p52;

    private BitLibrary() {}

    static void define(Machine machine) {
        machine.define("tobit", unary(a -> a));
        machine.define("bnot", unary(a -> ~a));
        machine.define("bswap", unary(Integer::reverseBytes));
        machine.define("band", fold((a, b) -> a & b));
        machine.define("bor", fold((a, b) -> a | b));
        machine.define("bxor", fold((a, b) -> a ^ b));
        machine.define("lshift", binary((a, b) -> a << b));
        machine.define("rshift", binary((a, b) -> a >>> b));
        machine.define("arshift", binary((a, b) -> a >> b));
        machine.define("rol", binary(Integer::rotateLeft));
        machine.define("ror", binary(Integer::rotateRight));
        machine.define("tohex", BitLibrary::toHex);
    }

    private static Machine.Function unary(IntUnaryOperator operator) {
        return lua -> result(lua, operator.applyAsInt(bits(lua, 1)));
    }

    private static Machine.Function binary(IntBinaryOperator operator) {
        return lua -> result(lua, operator.applyAsInt(bits(lua, 1), bits(lua, 2)));
    }

    private static Machine.Function fold(IntBinaryOperator operator) {
        return lua -> {
            int value = bits(lua, 1);
            for (int i = lua.size(); i > 1; i--) {
                value = operator.applyAsInt(value, bits(lua, i));
            }
            return result(lua, value);
        };
    }

    /** Implements {@code bit.tohex}. A negative number of digits selects upper case. */
    private static int toHex(Stack lua) {
        int value = bits(lua, 1);
        long digits = lua.size() < 2 ? 8 : bits(lua, 2);
        HexFormat format = digits < 0 ? HexFormat.of().withUpperCase() : HexFormat.of();
        lua.push(format.toHexDigits(value, (int) Math.min(Math.abs(digits), 8)));
        return 1;
    }

    private static int bits(Stack lua, int argument) {
        return (int) Double.doubleToRawLongBits(lua.numberArgument(argument) + ROUNDER);
    }

    private static int result(Stack lua, int value) {
        lua.push(value);
        return 1;
    }
}
