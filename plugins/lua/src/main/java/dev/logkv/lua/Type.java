package dev.logkv.lua;

/** The type of a Lua value, in the order of the C API's codes, which start at -1. */
enum Type {
    NONE("no value"),
    NIL("nil"),
    BOOLEAN("boolean"),
    LIGHT_USERDATA("userdata"),
    NUMBER("number"),
    STRING("string"),
    TABLE("table"),
    FUNCTION("function"),
    USERDATA("userdata"),
    THREAD("thread");

    private static final Type[] ALL = values();

    private final String luaName;

    Type(String luaName) {
        this.luaName = luaName;
    }

    static Type of(int code) {
        return ALL[code + 1];
    }

    @Override
    public String toString() {
        return luaName;
    }
}
