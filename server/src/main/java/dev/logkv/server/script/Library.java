package dev.logkv.server.script;

import dev.logkv.server.keyspace.Varints;
import dev.logkv.server.resp.Text;
import dev.logkv.server.spi.Interpreter.Declaration;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** What is stored about a library besides its code, so that listing it needs no interpreter. */
public record Library(String name, List<Declaration> functions) {
    static Library decode(byte[] stored) {
        ByteBuffer input = ByteBuffer.wrap(stored);
        String name = read(input);
        var functions = new ArrayList<Declaration>();
        while (input.hasRemaining()) {
            String function = read(input);
            String description = input.get() == 0 ? null : read(input);
            String flags = read(input);
            functions.add(
                    new Declaration(
                            function,
                            description,
                            flags.isEmpty() ? List.of() : List.of(flags.split(","))));
        }
        return new Library(name, functions);
    }

    byte[] encode() {
        var output = new ByteArrayOutputStream();
        write(output, name);
        for (Declaration function : functions) {
            write(output, function.name());
            String description = function.description();
            output.write(description == null ? 0 : 1);
            if (description != null) {
                write(output, description);
            }
            write(output, String.join(",", function.flags()));
        }
        return output.toByteArray();
    }

    private static String read(ByteBuffer input) {
        return Text.of(Varints.getPrefixed(input));
    }

    private static void write(ByteArrayOutputStream output, String text) {
        output.writeBytes(Varints.encode(text.length()));
        output.writeBytes(Text.bytes(text));
    }
}
