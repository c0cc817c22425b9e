package dev.logkv.server.type.json;

import dev.logkv.server.command.Call;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.ReplyBuffer;
import dev.logkv.server.resp.Text;
import java.util.Arrays;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.BinaryOperator;
import java.util.function.Function;

/** The commands that change strings, numbers and booleans. */
final class ScalarWrites {
    /** An upper estimate of the heap memory for one number in a reply's text. */
    private static final int RESULT_BYTES = 96;

    private ScalarWrites() {}

    static void strappend(Call call) {
        var target = new Target(call, new Work(call.keyspace()), 1, call.count() > 3);
        byte[] quoted = operand(target, call.count() - 1, Kind.STRING);
        int addedLength = Strings.length(new JsonText(quoted, target.work()), Place.ROOT);
        List<byte[]> content = List.of(Arrays.copyOfRange(quoted, 1, quoted.length - 1));
        JsonText text = target.text();
        target.write(
                Kind.STRING,
                match -> {
                    int end = text.end(match) - 1;
                    target.edits().splice(match, end, end, content, 0);
                    long length = (long) Strings.length(text, match) + addedLength;
                    return () -> call.reply().integer(length);
                });
    }

    /** Runs {@code JSON.NUMINCRBY} or {@code JSON.NUMMULTBY}. */
    static void compute(Call call, BinaryOperator<JsonNumber> operation) {
        var target = new Target(call);
        var operand = new JsonNumber(Text.of(operand(target, 3, Kind.NUMBER)));
        JsonText text = target.text();
        ReplyBuffer reply = call.reply();
        Function<Place, JsonNumber> change =
                match -> {
                    target.work().visit(operand.text().length());
                    JsonNumber result = operation.apply(JsonNumber.at(text, match), operand);
                    target.edits().replace(match, Text.bytes(result.text()));
                    return result;
                };
        if (reply.isResp3()) {
            target.replyForEach(Kind.NUMBER, match -> change.apply(match).writeTo(reply));
            target.save();
        } else if (target.path().isLegacy()) {
            target.write(Kind.NUMBER, change.andThen(result -> () -> reply.bulk(result.text())));
        } else {
            var results = new StringJoiner(",", "[", "]");
            target.path()
                    .forEach(
                            text,
                            match -> {
                                target.work().reserve(RESULT_BYTES);
                                results.add(
                                        text.kind(match) == Kind.NUMBER
                                                ? change.apply(match).text()
                                                : "null");
                            });
            reply.bulk(results.toString());
            target.save();
        }
    }

    static void toggle(Call call) {
        var target = new Target(call);
        JsonText text = target.text();
        target.write(
                Kind.BOOLEAN,
                match -> {
                    boolean result = text.at(match.value()) == 'f';
                    byte[] word = Text.bytes(Boolean.toString(result));
                    target.edits().replace(match, word);
                    return target.path().isLegacy()
                            ? () -> call.reply().bulk(word)
                            : () -> call.reply().integer(result);
                });
    }

    private static byte[] operand(Target target, int index, Kind kind) {
        JsonInput input = target.input(index);
        if (input.kind() != kind) {
            throw new CommandException("ERR the value must be a JSON " + Text.label(kind));
        }
        return input.bytes();
    }
}
