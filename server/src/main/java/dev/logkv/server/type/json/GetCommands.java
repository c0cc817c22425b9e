package dev.logkv.server.type.json;

import dev.logkv.server.command.Call;
import dev.logkv.server.keyspace.Elements;
import dev.logkv.server.keyspace.Item;
import dev.logkv.server.keyspace.Type;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.ReplyBuffer;
import dev.logkv.server.resp.Text;
import dev.logkv.server.storage.Bytes;
import dev.logkv.server.type.string.StringValue;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.function.Consumer;

/** {@code JSON.GET} and {@code JSON.MGET}, which reply with JSON text. */
final class GetCommands {
    private static final byte[] BEGIN_ARRAY = Text.bytes("[");
    private static final byte[] END_ARRAY = Text.bytes("]");
    private static final byte[] BEGIN_OBJECT = Text.bytes("{");
    private static final byte[] END_OBJECT = Text.bytes("}");

    private GetCommands() {}

    static void get(Call call) {
        var work = new Work(call.keyspace());
        var paths = new ArrayList<Path>();
        byte[] indent = Bytes.EMPTY;
        byte[] newline = Bytes.EMPTY;
        byte[] space = Bytes.EMPTY;
        for (int i = 2; i < call.count(); i++) {
            switch (call.keyword(i)) {
                case "INDENT" -> indent = call.argument(++i);
                case "NEWLINE" -> newline = call.argument(++i);
                case "SPACE" -> space = call.argument(++i);
                case "NOESCAPE" -> {}
                case "FORMAT" -> throw new CommandException("ERR FORMAT is not supported");
                default -> paths.add(PathParser.parse(call.argument(i), work));
            }
        }
        Item item = call.item(1, Type.JSON);
        var style = new Formatter.Style(indent, newline, space);
        List<Path> wanted = paths.isEmpty() ? List.of(Path.OMITTED) : paths;
        Path first = wanted.getFirst();
        if (!item.exists()) {
            call.reply().nil();
        } else if (wanted.size() == 1 && first.isRoot() && first.isLegacy() && style.isCompact()) {
            replyWithRoot(call.reply(), item);
        } else {
            JsonText text = JsonValue.open(item, work);
            boolean isLegacy = wanted.stream().allMatch(Path::isLegacy);
            call.reply()
                    .bulkInParts(reply -> {
                        Consumer<byte[]> sink =
                                style.isCompact() ? reply : new Formatter(style, reply, work);
                        if (wanted.size() == 1) {
                            writeMatches(text, first, isLegacy, sink);
                        } else {
                            writeByPath(text, wanted, isLegacy, sink);
                        }
                    });
        }
    }

    static void mget(Call call) {
        var work = new Work(call.keyspace());
        Path path = PathParser.parse(call.argument(call.count() - 1), work);
        var seen = new HashSet<Bytes>();
        var repeated = new HashMap<Bytes, JsonText>();
        call.reply().array(call.count() - 2L);
        for (int i = 1; i < call.count() - 1; i++) {
            Item item = call.item(i);
            var key = new Bytes(item.name());
            if (item.type() != Type.JSON) {
                call.reply().nil();
            } else if (item.isInline() || seen.add(key)) {
                work.briefly(() -> replyOrNil(call.reply(), JsonValue.open(item, work), path));
            } else {
                work.expectLookups(path);
                JsonText text = repeated.computeIfAbsent(key, _ -> JsonValue.keepOpen(item, work));
                work.open(call.argument(call.count() - 1).length + Elements.PAGE_BYTES);
                replyOrNil(call.reply(), text, path);
            }
        }
    }

    private static void replyOrNil(ReplyBuffer reply, JsonText text, Path path) {
        Place match = path.isLegacy() ? path.first(text) : null;
        if (!path.isLegacy()) {
            reply.bulkInParts(sink -> writeMatches(text, path, false, sink));
        } else if (match == null) {
            reply.nil();
        } else {
            reply.bulkInParts(sink -> text.copy(match, sink));
        }
    }

    private static void replyWithRoot(ReplyBuffer reply, Item item) {
        var string = new StringValue(item);
        reply.bulk(string.length(), string::read);
    }

    /** Writes the array of a path's matches, or as a legacy path its first match. */
    private static void writeMatches(
            JsonText text, Path path, boolean isLegacy, Consumer<byte[]> sink) {
        if (isLegacy) {
            Place match = path.first(text);
            if (match == null) {
                throw path.absent();
            }
            text.copy(match, sink);
            return;
        }
        sink.accept(BEGIN_ARRAY);
        byte[][] separator = {Bytes.EMPTY};
        path.forEach(
                text,
                match -> {
                    sink.accept(separator[0]);
                    separator[0] = Edits.COMMA;
                    text.copy(match, sink);
                });
        sink.accept(END_ARRAY);
    }

    private static void writeByPath(
            JsonText text, List<Path> paths, boolean isLegacy, Consumer<byte[]> sink) {
        byte[] separator = BEGIN_OBJECT;
        var names = new HashSet<ByteBuffer>();
        paths.forEach(text.work()::expectLookups);
        for (Path path : paths) {
            if (!names.add(ByteBuffer.wrap(path.source()))) {
                continue;
            }
            byte[] name = Text.bytes(Text.of(path.source()).replace("\\", "\\\\"));
            sink.accept(separator);
            sink.accept(Strings.quote(name, 0, name.length));
            sink.accept(Edits.COLON);
            writeMatches(text, path, isLegacy, sink);
            separator = Edits.COMMA;
        }
        sink.accept(END_OBJECT);
    }
}
