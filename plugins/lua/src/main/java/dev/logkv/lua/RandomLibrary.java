package dev.logkv.lua;

/**
 * Replaces {@code math.random} with POSIX's {@code lrand48}, as Redis does. Each run starts from a
 * random seed.
 */
final class RandomLibrary {
    private long state;

    void define(Machine machine) {
        machine.define("random", this::random);
        machine.define("randomseed", this::seed);
    }

    void reset(long seed) {
        state = seed;
    }

    private int seed(Stack lua) {
        state = lua.integerArgument(1) << 16 | 0x330e;
        return 0;
    }

    private int random(Stack lua) {
        state = (state * 0x5deece66dL + 0xb) & ((1L << 48) - 1);
        double fraction = (double) ((state >>> 17) % Integer.MAX_VALUE) / Integer.MAX_VALUE;
        int count = lua.size();
        if (count > 2) {
            throw new LuaError("wrong number of arguments");
        } else if (count == 0) {
            lua.push(fraction);
            return 1;
        }
        int low = count == 1 ? 1 : (int) lua.integerArgument(1);
        int high = (int) lua.integerArgument(count);
        lua.require(low <= high, count, "interval is empty");
        lua.push(Math.floor(fraction * ((double) high - low + 1)) + low);
        return 1;
    }
}
