package dev.logkv.lua;

import java.lang.foreign.MemorySegment;

/** The table {@code struct}, which converts between values and C structures. */
final class StructLibrary {
    private StructLibrary() {}

    static void define(Machine machine) {
        machine.define("pack", StructLibrary::pack);
        machine.define("unpack", StructLibrary::unpack);
        machine.define("size", StructLibrary::size);
    }

    private static int pack(Stack lua) {
        Format format = new Format(lua);
        Output out = lua.guard().newOutput();
        lua.pushNil(); // a missing argument is reported as nil
        int argument = 2;
        while (format.next()) {
            out.putInteger(0, format.padding(out.size()), false);
            switch (format.option) {
                case 'x' -> out.put(0);
                case 'c', 's' -> {
                    MemorySegment text = lua.stringArgument(argument++);
                    lua.require(text.byteSize() >= format.size, argument, "string too short");
                    out.put(text, 0, format.size == 0 ? text.byteSize() : format.size);
                    out.put(format.option == 's' ? "\0" : "");
                }
                default -> {
                    long bits = toBits(format.option, lua.numberArgument(argument++));
                    out.putInteger(bits, format.size, format.isBigEndian);
                }
            }
        }
        lua.push(out.segment());
        return 1;
    }

    private static long toBits(char option, double value) {
        return switch (option) {
            case 'f' -> Float.floatToRawIntBits((float) value);
            case 'd' -> Double.doubleToRawLongBits(value);
            default -> Numbers.truncateUnsigned(value);
        };
    }

    private static int unpack(Stack lua) {
        Format format = new Format(lua);
        MemorySegment data = lua.stringArgument(2);
        long start = lua.integerArgument(3, 1);
        lua.require(start != 0, 3, "offset must be 1 or greater");
        long position = start - 1;
        if (!format.text.isEmpty()) {
            requireData(lua, data, position, 0);
        }
        int base = lua.size();
        while (format.next()) {
            position += format.padding(position);
            long size = format.size;
            requireData(lua, data, position, size);
            if (!lua.reserve(2)) {
                throw new LuaError("stack overflow (too many results)");
            }
            switch (format.option) {
                case 'x' -> {}
                case 'c' -> {
                    size = size == 0 ? takeLength(lua, base) : size;
                    requireData(lua, data, position, size);
                    lua.push(data.asSlice(position, size));
                }
                case 's' -> {
                    size = Native.string(data.address() + position).length() + 1L;
                    if (position + size > data.byteSize()) {
                        throw new LuaError("unfinished string in data");
                    }
                    lua.push(data.asSlice(position, size - 1));
                }
                default -> {
                    long bits =
                            Numbers.readInteger(data, position, format.size, format.isBigEndian);
                    lua.push(fromBits(format, bits));
                }
            }
            position += size;
        }
        lua.push((double) (position + 1));
        return lua.size() - base;
    }

    private static double fromBits(Format format, long bits) {
        return switch (format.option) {
            case 'f' -> Float.intBitsToFloat((int) bits);
            case 'd' -> Double.longBitsToDouble(bits);
            case 'b', 'h', 'l', 'i' -> (double) Numbers.signed(bits, format.size);
            default -> Numbers.unsigned(bits);
        };
    }

    /** Pops the previous result, which is the length for the option {@code c0}. */
    private static long takeLength(Stack lua, int base) {
        if (lua.size() == base || !lua.isNumeric(-1)) {
            throw new LuaError("format 'c0' needs a previous size");
        }
        long length = Numbers.truncateUnsigned(lua.toNumber(-1));
        lua.pop(1);
        return length;
    }

    private static void requireData(Stack lua, MemorySegment data, long position, long size) {
        boolean fits = position >= 0 && size >= 0 && size <= data.byteSize() - position;
        lua.require(fits, 2, "data string too short");
    }

    private static int size(Stack lua) {
        Format format = new Format(lua);
        long size = 0;
        while (format.next()) {
            lua.require(format.option != 's', 1, "option 's' has no fixed size");
            lua.require(
                    format.option != 'c' || format.size > 0, 1, "option 'c0' has no fixed size");
            size += (long) format.padding(size) + format.size;
        }
        lua.push((double) size);
        return 1;
    }

    /** A cursor over the fields of the format, which is the first argument. */
    private static final class Format {
        private static final int INTEGER_BYTES_MAX = 32;

        private final Stack lua;
        private final String text;
        private int position;
        private int alignment = 1;

        char option;
        int size;
        boolean isBigEndian;

        Format(Stack lua) {
            this.lua = lua;
            text = lua.textArgument(1);
        }

        /** Moves to the next field, applying the options before it. */
        boolean next() {
            while (position < text.length()) {
                option = text.charAt(position++);
                switch (option) {
                    case ' ' -> {}
                    case '<', '>' -> isBigEndian = option == '>';
                    case '!' -> {
                        alignment = number(Long.BYTES);
                        if (Integer.bitCount(alignment) != 1) {
                            throw new LuaError("alignment " + alignment + " is not a power of 2");
                        }
                    }
                    default -> {
                        size = fieldSize();
                        return true;
                    }
                }
            }
            return false;
        }

        /** Returns how many bytes to skip at an offset, to align the field. */
        int padding(long offset) {
            int unit = Math.min(size, alignment);
            return unit == 0 || option == 'c'
                    ? 0
                    : (unit - (int) (offset & (unit - 1))) & (unit - 1);
        }

        private int fieldSize() {
            return switch (option) {
                case 's' -> 0;
                case 'b', 'B', 'x' -> 1;
                case 'h', 'H' -> 2;
                case 'f' -> 4;
                case 'l', 'L', 'T', 'd' -> 8;
                case 'c' -> number(1);
                case 'i', 'I' -> {
                    int bytes = number(Integer.BYTES);
                    if (bytes > INTEGER_BYTES_MAX) {
                        throw new LuaError(
                                "integral size "
                                        + bytes
                                        + " is larger than limit of "
                                        + INTEGER_BYTES_MAX);
                    }
                    yield bytes;
                }
                default -> throw lua.badArgument(1, "invalid format option '" + option + "'");
            };
        }

        private int number(int ifAbsent) {
            int start = position;
            long value = 0;
            for (;
                    position < text.length() && Character.isDigit(text.charAt(position));
                    position++) {
                value = value * 10 + (text.charAt(position) - '0');
                if (value > Integer.MAX_VALUE) {
                    throw new LuaError("integral size overflow");
                }
            }
            return position == start ? ifAbsent : (int) value;
        }
    }
}
