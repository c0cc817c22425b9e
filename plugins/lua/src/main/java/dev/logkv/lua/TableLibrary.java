package dev.logkv.lua;

/**
 * Replaces the table functions whose loops in C cannot be aborted.
 *
 * <p>{@code insert} and {@code remove} can loop over up to 2^32 indexes, even in a small table. For
 * example, a timestamp that is passed to {@code insert} as the position may become a large negative
 * 32-bit integer.
 *
 * <p>Without a comparator, {@code sort} runs no Lua code at which it could be aborted, and
 * comparing long strings can take hours. A large sort is therefore given a comparator that is
 * written in Lua.
 */
final class TableLibrary {
    /**
     * The largest table that is sorted without a Lua comparator, in bytes. Each element counts as
     * {@link #ELEMENT_BYTES}, plus its length if it is a string.
     */
    private static final long NATIVE_BYTES_MAX = 1 << 20;

    private static final int ELEMENT_BYTES = 128;

    private final Machine machine;
    private final int nativeSort;
    private final int lessThan;

    private TableLibrary(Machine machine) {
        this.machine = machine;
        machine.main().getField("sort");
        nativeSort = machine.retain();
        lessThan = machine.retainTrusted("local a, b = ... return a < b");
    }

    static void define(Machine machine) {
        machine.define("sort", new TableLibrary(machine)::sort);
        machine.define("insert", TableLibrary::insert);
        machine.define("remove", TableLibrary::remove);
    }

    private static int insert(Stack lua) {
        int end = length(lua) + 1;
        int count = lua.size();
        if (count != 2 && count != 3) {
            throw new LuaError("wrong number of arguments to 'insert'");
        }
        int position = count == 2 ? end : (int) lua.integerArgument(2);
        requireWritable(lua);
        for (int i = end; i > position; i--) {
            lua.copyElement(1, i - 1, i);
        }
        lua.setElement(1, position);
        return 0;
    }

    private static int remove(Stack lua) {
        int last = length(lua);
        int position = (int) lua.integerArgument(2, last);
        if (position < 1 || position > last) {
            return 0;
        }
        requireWritable(lua);
        lua.getElement(1, position);
        for (int i = position; i < last; i++) {
            lua.copyElement(1, i + 1, i);
        }
        lua.pushNil();
        lua.setElement(1, last);
        return 1;
    }

    /** Returns the length of the first argument, which must be a table. */
    private static int length(Stack lua) {
        if (lua.type(1) != Type.TABLE) {
            throw lua.wrongType(1, "table");
        }
        return (int) Native.call(Api.OBJLEN, lua.state(), 1);
    }

    private static void requireWritable(Stack lua) {
        if ((int) Native.call(Api.ISREADONLYTABLE, lua.state(), 1) != 0) {
            lua.push("Attempt to modify a readonly table");
            throw LuaError.ofTop();
        }
    }

    private int sort(Stack lua) {
        int length = length(lua);
        if (!lua.isAbsent(2) && lua.type(2) != Type.FUNCTION) {
            throw lua.wrongType(2, "function");
        }
        lua.resize(2);
        if (lua.isAbsent(2) && isLarge(lua, length)) {
            lua.pop(1);
            lua.getElement(Api.REGISTRY, lessThan);
        }
        lua.getElement(Api.REGISTRY, nativeSort);
        lua.insert(1);
        machine.call(lua, 2, 0);
        return 0;
    }

    private static boolean isLarge(Stack lua, int length) {
        long bytes = (long) length * ELEMENT_BYTES;
        for (int i = 1; i <= length && bytes <= NATIVE_BYTES_MAX; i++) {
            bytes += lua.getElement(1, i) == Type.STRING ? lua.toSegment(-1).byteSize() : 0;
            lua.pop(1);
        }
        return bytes > NATIVE_BYTES_MAX;
    }
}
