package dev.logkv.lua;

/**
 * Wraps {@code table.sort}. Without an order function it runs no Lua code, so it cannot be aborted,
 * and comparing long strings can take hours. A sort of many bytes therefore gets such a function.
 */
final class TableLibrary {
    /** The most that is sorted in C, counting each element as its length plus a fixed cost. */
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
    }

    private int sort(Stack lua) {
        if (lua.type(1) != Type.TABLE) {
            throw lua.wrongType(1, "table");
        } else if (!lua.isAbsent(2) && lua.type(2) != Type.FUNCTION) {
            throw lua.wrongType(2, "function");
        }
        lua.resize(2);
        if (lua.isAbsent(2) && isLarge(lua)) {
            lua.pop(1);
            lua.getElement(Api.REGISTRY, lessThan);
        }
        lua.getElement(Api.REGISTRY, nativeSort);
        lua.insert(1);
        machine.call(lua, 2, 0);
        return 0;
    }

    private static boolean isLarge(Stack lua) {
        long length = Native.call(Api.OBJLEN, lua.state(), 1);
        long bytes = length * ELEMENT_BYTES;
        for (int i = 1; i <= length && bytes <= NATIVE_BYTES_MAX; i++) {
            bytes += lua.getElement(1, i) == Type.STRING ? lua.toSegment(-1).byteSize() : 0;
            lua.pop(1);
        }
        return bytes > NATIVE_BYTES_MAX;
    }
}
