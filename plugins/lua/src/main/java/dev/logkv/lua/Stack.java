package dev.logkv.lua;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.logkv.server.spi.ScriptException;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The value stack of a Lua thread, with the operations that cannot raise a Lua error.
 *
 * <p>Indexes are those of the C API. A library function may push 20 values; {@link #reserve} makes
 * room for more. Operations that allocate throw {@link ScriptException} if a limit is exceeded.
 */
final class Stack {
    /**
     * The maximum recursion depth of Java code that processes nested values or patterns. It
     * prevents a Java stack overflow.
     */
    static final int DEPTH_MAX = 1000;

    /** The estimated size of a Lua object's header or of a table entry, for memory accounting. */
    private static final int OBJECT_BYTES = 64;

    private final long state;
    private final Guard guard;
    private final MemorySegment scratch;

    /**
     * Creates a view of a thread.
     *
     * @param scratch native memory for results, of {@link Frame#BYTES} bytes
     */
    Stack(long state, Guard guard, MemorySegment scratch) {
        this.state = state;
        this.guard = guard;
        this.scratch = scratch;
    }

    /** Returns the address of the {@code lua_State}. */
    long state() {
        return state;
    }

    Guard guard() {
        return guard;
    }

    Stack of(long thread) {
        return thread == state ? this : new Stack(thread, guard, scratch);
    }

    /** Returns the call at a level, where 0 is the running function; or null if there is none. */
    @Nullable Frame frame(int level) {
        return Frame.read(state, level, scratch);
    }

    int size() {
        return (int) Native.call(Api.GETTOP, state);
    }

    void resize(int size) {
        Native.call(Api.SETTOP, state, size);
    }

    void pop(int count) {
        resize(-count - 1);
    }

    /**
     * Makes room for more values. Returns false if the running function would exceed Lua's limit of
     * 8,000 stack slots.
     */
    boolean reserve(int count) {
        return (int) Native.call(Api.CHECKSTACK, state, count) != 0;
    }

    /** Moves the top value to an index, shifting the others up. */
    void insert(int index) {
        Native.call(Api.INSERT, state, index);
    }

    void remove(int index) {
        Native.call(Api.REMOVE, state, index);
    }

    Type type(int index) {
        return Type.of((int) Native.call(Api.TYPE, state, index));
    }

    boolean isAbsent(int index) {
        Type type = type(index);
        return type == Type.NONE || type == Type.NIL;
    }

    /** Returns whether a value is a number, or a string that converts to one. */
    boolean isNumeric(int index) {
        return (int) Native.call(Api.ISNUMBER, state, index) != 0;
    }

    /**
     * Returns whether a value is a string or a number. Lua converts numbers to strings implicitly.
     */
    boolean isText(int index) {
        Type type = type(index);
        return type == Type.STRING || type == Type.NUMBER;
    }

    boolean toBoolean(int index) {
        return (int) Native.call(Api.TOBOOLEAN, state, index) != 0;
    }

    /** Returns a numeric value, or else 0. */
    double toNumber(int index) {
        return Native.callForDouble(Api.TONUMBER, state, index);
    }

    /** Returns the address of an object, or 0. */
    long toPointer(int index) {
        return Native.call(Api.TOPOINTER, state, index);
    }

    /**
     * Returns a string's memory, which is valid while the string is on the stack, and is followed
     * by a zero byte. A number is replaced by its text. Other values count as empty.
     */
    MemorySegment toSegment(int index) {
        long address = Native.call(Api.TOLSTRING, state, index, scratch.address());
        return Native.MEMORY.asSlice(address, scratch.get(JAVA_LONG, 0));
    }

    /** Returns the length of a string. */
    long length(int index) {
        return Native.call(Api.OBJLEN, state, index);
    }

    byte[] toBytes(int index) {
        long address = Native.call(Api.TOLSTRING, state, index, scratch.address());
        byte[] bytes = new byte[Math.toIntExact(scratch.get(JAVA_LONG, 0))];
        MemorySegment.copy(Native.MEMORY, JAVA_BYTE, address, bytes, 0, bytes.length);
        return bytes;
    }

    /** Returns a string up to its first zero byte, as C code reads it. */
    String toText(int index) {
        long address = toSegment(index).address();
        return address == 0 ? "" : Native.string(address);
    }

    void pushNil() {
        Native.call(Api.PUSHNIL, state);
    }

    /** Pushes {@code cjson.null}. */
    void pushNull() {
        Native.call(Api.PUSHLIGHTUSERDATA, state, 0);
    }

    void pushCopy(int index) {
        Native.call(Api.PUSHVALUE, state, index);
    }

    void push(boolean value) {
        Native.call(Api.PUSHBOOLEAN, state, value ? 1 : 0);
    }

    void push(double value) {
        Native.callWithDouble(Api.PUSHNUMBER, state, value);
    }

    void push(String value) {
        push(value.getBytes(ISO_8859_1));
    }

    void push(byte[] value) {
        push(MemorySegment.ofArray(value));
    }

    void push(MemorySegment value) {
        guard.charge(OBJECT_BYTES + value.byteSize());
        Native.callWithBytes(Api.PUSHLSTRING, state, value);
    }

    /**
     * Pushes an empty table, with room for the given numbers of array elements and other entries.
     */
    void pushTable(int elements, int entries) {
        guard.charge(OBJECT_BYTES + 16L * elements);
        Native.call(Api.CREATETABLE, state, elements, entries);
    }

    /** Pushes a table's element, ignoring metamethods as all table operations here do. */
    Type getElement(int table, int position) {
        Native.call(Api.RAWGETI, state, table, position);
        return type(-1);
    }

    /** Pushes a field of the table on top. */
    Type getField(String name) {
        push(name);
        Native.call(Api.RAWGET, state, -2);
        return type(-1);
    }

    /** Pops a value, and stores it at a position of the writable table below it on the stack. */
    void setElement(int position) {
        setElement(-2, position);
    }

    /** Pops a value into a writable table. */
    void setElement(int table, int position) {
        guard.charge(OBJECT_BYTES);
        Native.call(Api.RAWSETI, state, table, position);
    }

    /**
     * Copies an element within a writable table.
     *
     * @param table the table's stack index, which must be positive
     */
    void copyElement(int table, int from, int to) {
        Native.call(Api.RAWGETI, state, table, from);
        setElement(table, to);
    }

    /** Pops a value, and stores it as a named field of the writable table below it on the stack. */
    void setField(String name) {
        push(name);
        insert(-2);
        Native.call(Api.RAWSET, state, -3);
    }

    /** Pops a key and a value into the writable table below them. */
    void setEntry() {
        Type key = type(-2);
        if (key == Type.NIL || (key == Type.NUMBER && Double.isNaN(toNumber(-2)))) {
            push("table index is " + (key == Type.NIL ? "nil" : "NaN"));
            throw LuaError.ofTop();
        }
        guard.charge(OBJECT_BYTES);
        Native.call(Api.RAWSET, state, -3);
    }

    /**
     * Replaces the key on top with the next key and value of the table below it. A nil key starts
     * the traversal. At the end, only pops the key, and returns false.
     */
    boolean next() {
        guard.check();
        return (int) Native.call(Api.NEXT, state, -2) != 0;
    }

    double numberArgument(int index) {
        double number = toNumber(index);
        if (number == 0 && !isNumeric(index)) {
            throw wrongType(index, "number");
        }
        return number;
    }

    long integerArgument(int index) {
        return Numbers.truncate(numberArgument(index));
    }

    long integerArgument(int index, long ifAbsent) {
        return isAbsent(index) ? ifAbsent : integerArgument(index);
    }

    MemorySegment stringArgument(int index) {
        if (!isText(index)) {
            throw wrongType(index, "string");
        }
        return toSegment(index);
    }

    String textArgument(int index) {
        return Native.string(stringArgument(index).address());
    }

    /** Returns the position of an argument among the choices. */
    int choiceArgument(int index, List<String> choices) {
        String choice = textArgument(index);
        require(choices.contains(choice), index, "invalid option '" + choice + "'");
        return choices.indexOf(choice);
    }

    void require(boolean condition, int argument, String problem) {
        if (!condition) {
            throw badArgument(argument, problem);
        }
    }

    LuaError wrongType(int argument, String expected) {
        return badArgument(argument, expected + " expected, got " + type(argument));
    }

    /** Returns the error for an invalid argument, worded as by {@code luaL_argerror}. */
    LuaError badArgument(int argument, String problem) {
        Frame frame = Objects.requireNonNull(frame(0));
        int number = frame.isMethod() ? argument - 1 : argument;
        String subject =
                frame.isMethod() && number == 0
                        ? "calling '" + frame.name() + "' on bad self"
                        : "bad argument #" + number + " to '" + frame.name() + "'";
        return new LuaError(subject + " (" + problem + ")");
    }
}
