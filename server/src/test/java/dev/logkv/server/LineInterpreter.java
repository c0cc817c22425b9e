package dev.logkv.server;

import dev.logkv.server.resp.Text;
import dev.logkv.server.spi.Interpreter;
import dev.logkv.server.spi.ScriptException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Stands in for Lua. Each line of a script is a command, and the script's reply is that of its last
 * one. {@code REPEAT} starts the script again, and {@code ABORT} exceeds a limit. {@code MAY} asks
 * whether a command is allowed.
 */
final class LineInterpreter implements Interpreter {
    private final AtomicInteger compiled = new AtomicInteger();

    /** Returns the number of scripts that have not been closed. */
    int compiled() {
        return compiled.get();
    }

    @Override
    public Script compile(String sha, byte[] source) {
        List<String> lines = Text.of(source).strip().lines().toList();
        if (lines.isEmpty()) {
            throw new ScriptException("ERR the script is empty");
        }
        compiled.incrementAndGet();
        return new Script() {
            @Override
            public byte[] run(Invocation invocation) {
                return interpret(lines, invocation);
            }

            @Override
            public void close() {
                compiled.decrementAndGet();
            }
        };
    }

    @Override
    public long usedBytes() {
        return 0;
    }

    @Override
    public void close() {
        compiled.set(0);
    }

    private static byte[] interpret(List<String> lines, Invocation invocation) {
        byte[] last = {};
        int next = 0;
        while (next < lines.size()) {
            String line = lines.get(next++);
            switch (line) {
                case "ABORT" -> throw new ScriptException("ERR aborted");
                case "REPEAT" -> next = 0;
                default -> {
                    ByteBuffer reply =
                            line.startsWith("MAY ")
                                    ? invocation.mayCall(
                                            Session.encode(line.substring(4).split(" ")))
                                    : invocation.call(
                                            Session.encode(line.split(" ")), invocation.isResp3());
                    last = new byte[reply.remaining()];
                    reply.get(last);
                }
            }
        }
        return last;
    }

    @Override
    public List<Function> load(byte[] source) {
        throw new ScriptException("ERR this interpreter does not support functions");
    }

    @Override
    public long functionBytes() {
        return 0;
    }
}
