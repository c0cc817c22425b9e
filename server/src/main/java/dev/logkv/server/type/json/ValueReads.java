package dev.logkv.server.type.json;

import dev.logkv.server.command.Call;
import dev.logkv.server.resp.ReplyBuffer;
import dev.logkv.server.resp.Text;

/** The commands that describe values: their type, size or names, or their content in RESP. */
final class ValueReads {

    private ValueReads() {}

    static void type(Call call) {
        var target = new Target(call);
        if (call.reply().isResp3()) {
            call.reply().array(1);
        }
        if (!target.item().exists() || lacksLegacyMatch(target)) {
            call.reply().nil();
            return;
        }
        JsonText text = target.text();
        target.read(
                null,
                match -> {
                    Kind kind = text.kind(match);
                    boolean isInteger =
                            kind == Kind.NUMBER && JsonNumber.at(text, match).isInteger();
                    call.reply().bulk(isInteger ? "integer" : Text.label(kind));
                });
    }

    static void strlen(Call call) {
        var target = new Target(call);
        if (lacksLegacyKey(target)) {
            call.reply().nil();
        } else {
            target.read(
                    Kind.STRING,
                    match -> call.reply().integer(Strings.length(target.text(), match)));
        }
    }

    static void arrlen(Call call) {
        var target = new Target(call);
        if (lacksLegacyKey(target)) {
            call.reply().nil();
        } else {
            target.read(Kind.ARRAY, match -> call.reply().integer(target.text().count(match)));
        }
    }

    static void objlen(Call call) {
        var target = new Target(call);
        if (lacksLegacyKey(target) || lacksLegacyMatch(target)) {
            call.reply().nil();
        } else {
            target.read(Kind.OBJECT, match -> call.reply().integer(target.text().count(match)));
        }
    }

    static void objkeys(Call call) {
        var target = new Target(call);
        if (lacksLegacyKey(target) || lacksLegacyMatch(target)) {
            call.reply().nil();
        } else {
            target.read(Kind.OBJECT, match -> writeNames(target.text(), match, call.reply()));
        }
    }

    static void resp(Call call) {
        var target = new Target(call);
        if (target.item().exists()) {
            target.read(null, match -> writeResp(target.text(), match, call.reply()));
        } else {
            call.reply().nil();
        }
    }

    static void memory(Call call) {
        var target = new Target(call, new Work(call.keyspace()), 2, call.count() > 3);
        if (target.item().exists()) {
            target.read(
                    null, match -> call.reply().integer(target.text().end(match) - match.value()));
        } else if (target.path().isLegacy()) {
            call.reply().integer(0);
        } else {
            call.reply().array(0);
        }
    }

    private static boolean lacksLegacyKey(Target target) {
        return target.path().isLegacy() && !target.item().exists();
    }

    private static boolean lacksLegacyMatch(Target target) {
        return target.path().isLegacy() && target.path().first(target.text()) == null;
    }

    private static void writeNames(JsonText text, Place object, ReplyBuffer reply) {
        reply.array(text.count(object));
        for (Place member = text.first(object); member != null; member = text.next(member)) {
            reply.bulk(Strings.unquote(text.name(member).array()));
        }
    }

    private static void writeResp(JsonText text, Place value, ReplyBuffer reply) {
        Kind kind = text.kind(value);
        switch (kind) {
            case NULL -> reply.nil();
            case BOOLEAN -> reply.status(Text.of(text.bytes(value)));
            case NUMBER -> JsonNumber.at(text, value).writeTo(reply);
            case STRING -> reply.bulk(Strings.unquote(text.bytes(value)));
            case ARRAY, OBJECT -> {
                text.index(value);
                reply.array(1 + (kind == Kind.OBJECT ? 2L : 1L) * text.count(value));
                reply.status(kind == Kind.OBJECT ? "{" : "[");
                for (Place child = text.first(value); child != null; child = text.next(child)) {
                    if (child.isMember()) {
                        reply.bulk(Strings.unquote(text.name(child).array()));
                    }
                    writeResp(text, child, reply);
                }
            }
        }
    }
}
