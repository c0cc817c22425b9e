package dev.logkv.lua;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;

import java.lang.foreign.MemorySegment;

/**
 * Replaces the string functions whose time or stack use in C has no bound, and removes {@code
 * string.dump}.
 */
final class StringLibrary {
    private final Machine machine;
    private final int iterator;
    private final int indexer;

    private StringLibrary(Machine machine) {
        this.machine = machine;
        iterator = machine.register(StringLibrary::nextMatch);
        indexer = machine.retainTrusted("local table, key = ... return table[key]");
    }

    static void define(Machine machine) {
        StringLibrary library = new StringLibrary(machine);
        machine.define("rep", StringLibrary::repeat);
        machine.define("find", lua -> search(lua, true));
        machine.define("match", lua -> search(lua, false));
        machine.define("gmatch", library::matches);
        machine.define("gfind", library::matches);
        machine.define("gsub", library::substitute);
        machine.main().pushNil();
        machine.main().setField("dump");
    }

    private static int repeat(Stack lua) {
        MemorySegment text = lua.stringArgument(1);
        long count = Math.max(0, lua.integerArgument(2));
        long length = text.byteSize() * Math.min(count, Integer.MAX_VALUE);
        Output out = lua.guard().newOutput();
        out.reserve(length);
        if (length > 0) {
            out.put(text);
        }
        while (out.size() < length) {
            out.put(out.segment(), 0, Math.min(out.size(), length - out.size()));
        }
        lua.push(out.segment());
        return 1;
    }

    private static int search(Stack lua, boolean returnsPositions) {
        MemorySegment subject = lua.stringArgument(1);
        MemorySegment pattern = lua.stringArgument(2);
        long length = subject.byteSize();
        long first = lua.integerArgument(3, 1);
        long from = Math.clamp(first < 0 ? first + length : first - 1, 0, length);
        boolean isPlain =
                returnsPositions && (lua.toBoolean(4) || new PatternText(pattern).isPlain());
        PatternMatcher matcher = new PatternMatcher(lua, subject, pattern, true);
        if (!(isPlain ? matcher.findPlain(from) : matcher.find(from))) {
            lua.pushNil();
            return 1;
        } else if (!returnsPositions) {
            return matcher.pushCaptures(true);
        }
        lua.push((double) (matcher.start() + 1));
        lua.push((double) matcher.end());
        return 2 + matcher.pushCaptures(false);
    }

    /**
     * Implements {@code string.gmatch}. Pushes an iterator function, whose upvalue is an array of
     * the subject, the pattern and the next search position.
     */
    private int matches(Stack lua) {
        lua.stringArgument(1);
        lua.stringArgument(2);
        lua.pushTable(3, 0);
        for (int i = 1; i <= 2; i++) {
            lua.pushCopy(i);
            lua.setElement(i);
        }
        machine.pushFunction(lua, iterator, 1);
        return 1;
    }

    private static int nextMatch(Stack lua) {
        lua.resize(0);
        for (int i = 1; i <= 3; i++) {
            lua.getElement(Machine.UPVALUE, i);
        }
        PatternMatcher matcher = new PatternMatcher(lua, lua.toSegment(1), lua.toSegment(2), false);
        if (!matcher.find((long) lua.toNumber(3))) {
            return 0;
        }
        lua.pushCopy(Machine.UPVALUE);
        lua.push((double) matcher.resumePosition());
        lua.setElement(3);
        return matcher.pushCaptures(true);
    }

    private int substitute(Stack lua) {
        MemorySegment subject = lua.stringArgument(1);
        PatternMatcher matcher = new PatternMatcher(lua, subject, lua.stringArgument(2), true);
        Type kind = lua.type(3);
        long countMax = lua.integerArgument(4, Long.MAX_VALUE);
        boolean isText = lua.isText(3);
        lua.require(
                isText || kind == Type.FUNCTION || kind == Type.TABLE,
                3,
                "string/function/table expected");
        countMax = Math.min(countMax, matcher.isAnchored() ? 1 : Long.MAX_VALUE);
        Output out = lua.guard().newOutput();
        long copied = 0;
        long count = 0;
        for (long from = 0;
                count < countMax && matcher.find(from);
                from = matcher.resumePosition()) {
            out.put(subject, copied, matcher.start());
            if (isText) {
                expand(lua, matcher, out);
            } else {
                lookUp(lua, matcher, out);
            }
            copied = matcher.end();
            count++;
        }
        lua.push(out.put(subject, copied, subject.byteSize()).segment());
        lua.push((double) count);
        return 2;
    }

    /** Appends a replacement string, in which {@code %0} to {@code %9} stand for captures. */
    private static void expand(Stack lua, PatternMatcher matcher, Output out) {
        MemorySegment template = lua.toSegment(3);
        lua.guard().check();
        for (long i = 0; i < template.byteSize(); i++) {
            int c = template.get(JAVA_BYTE, i);
            if (c != '%') {
                out.put(c);
                continue;
            }
            c = ++i < template.byteSize() ? template.get(JAVA_BYTE, i) : 0;
            if (c == '0') {
                out.put(matcher.matched());
            } else if (c > '0' && c <= '9') {
                matcher.pushCapture(c - '1');
                out.put(lua.toSegment(-1));
                lua.pop(1);
            } else {
                out.put(c);
            }
        }
    }

    /** Appends what a replacement function or table gives for a match. */
    private void lookUp(Stack lua, PatternMatcher matcher, Output out) {
        if (lua.type(3) == Type.FUNCTION) {
            lua.pushCopy(3);
            machine.call(lua, matcher.pushCaptures(true), 1);
        } else {
            // Index the table in a protected Lua call, because a metamethod may raise an error.
            lua.getElement(Api.REGISTRY, indexer);
            lua.pushCopy(3);
            matcher.pushCapture(0);
            machine.call(lua, 2, 1);
        }
        if (lua.toBoolean(-1) && !lua.isText(-1)) {
            throw new LuaError("invalid replacement value (a " + lua.type(-1) + ")");
        }
        out.put(lua.isText(-1) ? lua.toSegment(-1) : matcher.matched());
        lua.pop(1);
    }
}
