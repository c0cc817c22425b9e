package dev.logkv.lua;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.logkv.server.spi.Interpreter;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.UnaryOperator;

/** An interpreter without a server, whose replies are strings with a character for each byte. */
final class TestInterpreter implements AutoCloseable {
    static final int MEMORY_BYTES = 4 << 20;
    static final int TRANSFER_BYTES = 1 << 20;

    final Interpreter interpreter;

    /** Answers {@code redis.call}; by default with the first argument as a raw reply. */
    UnaryOperator<byte[]> server = name -> name;

    TestInterpreter(Duration time, int memoryBytes) {
        interpreter =
                new LuaProvider().create(new Interpreter.Limits(time, memoryBytes, TRANSFER_BYTES));
    }

    TestInterpreter(Duration time) {
        this(time, MEMORY_BYTES);
    }

    TestInterpreter() {
        this(Duration.ofMinutes(1));
    }

    /** Runs a script, and returns its reply in RESP3, with spaces for the line ends. */
    String run(String source) {
        try (Interpreter.Script script = interpreter.compile("sha", source.getBytes(ISO_8859_1))) {
            return new String(script.run(new Input()), ISO_8859_1).replace("\r\n", " ").strip();
        }
    }

    @Override
    public void close() {
        interpreter.close();
    }

    private final class Input implements Interpreter.Invocation {
        @Override
        public long randomSeed() {
            return ThreadLocalRandom.current().nextLong();
        }

        @Override
        public void whileRunning(Duration elapsed) {}

        @Override
        public List<byte[]> keys() {
            return List.of();
        }

        @Override
        public List<byte[]> arguments() {
            return List.of();
        }

        @Override
        public boolean isResp3() {
            return true;
        }

        @Override
        public ByteBuffer call(byte[][] request, boolean resp3) {
            return ByteBuffer.wrap(server.apply(request[0]));
        }

        @Override
        public ByteBuffer mayCall(byte[][] request) {
            return call(request, false);
        }
    }
}
