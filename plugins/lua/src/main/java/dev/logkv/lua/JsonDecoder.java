package dev.logkv.lua;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;

import dev.logkv.lua.JsonLexer.Token;
import dev.logkv.lua.JsonSettings.Setting;
import java.lang.foreign.MemorySegment;

/** Decodes JSON to Lua values, with the error messages of Redis's cjson. */
final class JsonDecoder {
    private final Stack lua;
    private final JsonLexer lexer;
    private final int depthMax;

    JsonDecoder(Stack lua, JsonSettings settings, MemorySegment input) {
        if (input.byteSize() >= 2
                && (input.get(JAVA_BYTE, 0) == 0 || input.get(JAVA_BYTE, 1) == 0)) {
            throw new LuaError("JSON parser does not support UTF-16 or UTF-32");
        }
        this.lua = lua;
        lexer = new JsonLexer(lua, input, settings.get(Setting.DECODE_INVALID) == 1);
        depthMax = Math.min(settings.get(Setting.DECODE_DEPTH), Stack.DEPTH_MAX);
    }

    /** Pushes the only value of the input. */
    void document() {
        value(lexer.next(), 0);
        expect(lexer.next(), Token.END, "the end");
    }

    private void value(Token first, int depth) {
        switch (first) {
            case STRING, NUMBER, BOOLEAN, NULL -> {} // the lexer has pushed it
            case OBJ_BEGIN -> object(depth + 1);
            case ARR_BEGIN -> array(depth + 1);
            default -> throw lexer.unexpected(first, "value");
        }
    }

    private void object(int depth) {
        Token token = open(depth);
        if (token == Token.OBJ_END) {
            return;
        }
        for (; ; token = lexer.next()) {
            expect(token, Token.STRING, "object key string");
            expect(lexer.next(), Token.COLON, "colon");
            value(lexer.next(), depth);
            lua.setEntry();
            if (closes(Token.OBJ_END, "comma or object end")) {
                return;
            }
        }
    }

    private void array(int depth) {
        Token token = open(depth);
        if (token == Token.ARR_END) {
            return;
        }
        for (int i = 1; ; i++, token = lexer.next()) {
            value(token, depth);
            lua.setElement(i);
            if (closes(Token.ARR_END, "comma or array end")) {
                return;
            }
        }
    }

    /** Pushes a table, and returns the first token within it. */
    private Token open(int depth) {
        if (depth > depthMax || !lua.reserve(4)) {
            throw new LuaError(
                    "Found too many nested data structures ("
                            + depth
                            + ") at character "
                            + lexer.position());
        }
        lua.pushTable(0, 0);
        return lexer.next();
    }

    private boolean closes(Token end, String expected) {
        Token token = lexer.next();
        if (token != end) {
            expect(token, Token.COMMA, expected);
        }
        return token == end;
    }

    private void expect(Token actual, Token expected, String description) {
        if (actual != expected) {
            throw lexer.unexpected(actual, description);
        }
    }
}
