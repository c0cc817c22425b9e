package dev.logkv.server.type.json;

import dev.logkv.server.command.Call;
import dev.logkv.server.keyspace.Item;
import dev.logkv.server.keyspace.Type;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.Text;
import dev.logkv.server.storage.Bytes;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** The commands that set, merge, delete or clear values of any type. */
final class DocumentWrites {
    /** The event of both {@code JSON.DEL} and {@code JSON.FORGET}. */
    private static final String DELETED = "json.del";

    private static final byte[] EMPTY_OBJECT = Text.bytes("{}");
    private static final byte[] EMPTY_ARRAY = Text.bytes("[]");
    private static final byte[] ZERO = Text.bytes("0");

    private enum Condition {
        NONE,
        NX,
        XX
    }

    private DocumentWrites() {}

    static void set(Call call) {
        Condition condition = Condition.NONE;
        for (int i = 4; i < call.count(); i++) {
            String word = call.keyword(i);
            if (word.equals("FORMAT") || word.equals("FPHA")) {
                throw new CommandException("ERR " + word + " is not supported");
            }
            if (condition != Condition.NONE || !(word.equals("NX") || word.equals("XX"))) {
                throw CommandException.syntax();
            }
            condition = Condition.valueOf(word);
        }
        var target = new Target(call);
        reply(call, set(call, target, target.input(3), condition));
    }

    static void mset(Call call) {
        if (call.count() % 3 != 1) {
            throw CommandException.wrongArity(call.command().name());
        }
        var work = new Work(call.keyspace());
        var written = new HashSet<Bytes>();
        boolean expectsPaths = false;
        var batches = new LinkedHashMap<Bytes, Batch>();
        for (int i = 1; i < call.count(); i += 3) {
            int keyIndex = i;
            var key = new Bytes(call.argument(i));
            if (!written.add(key) && !call.item(i, Type.JSON).isInline()) {
                if (!expectsPaths) {
                    expectsPaths = true;
                    expectPaths(call, i, work);
                }
                if (addToBatch(call, i, work, batches)) {
                    continue;
                }
            }
            work.noteRewrite(key);
            work.briefly(() -> {
                var target = new Target(call, work, keyIndex, true);
                if (!set(call, target, target.input(keyIndex + 2), Condition.NONE)) {
                    throw target.path().absent();
                }
            });
        }
        batches.values().forEach(Batch::save);
        call.reply().ok();
    }

    /** Tells the work of all paths from a key on, before any document remembers its members. */
    private static void expectPaths(Call call, int keyIndex, Work work) {
        try {
            for (int i = keyIndex; i < call.count(); i += 3) {
                work.expectLookups(PathParser.parseBriefly(call.argument(i + 1), work));
            }
        } catch (CommandException _) {
            // The write with this path fails in its turn.
        }
    }

    /** Adds a write of a repeated key to its batch, or else saves that batch and returns false. */
    private static boolean addToBatch(
            Call call, int keyIndex, Work work, Map<Bytes, Batch> batches) {
        Item item = call.item(keyIndex, Type.JSON);

        var key = new Bytes(item.name());
        Batch batch = batches.computeIfAbsent(key, _ -> new Batch(item, work));
        if (batch.offer(
                PathParser.parseBriefly(call.argument(keyIndex + 1), work),
                new JsonInput(call.argument(keyIndex + 2), work))) {
            item.notify(Type.JSON.eventClass(), call.command().name());
            return true;
        }
        batches.remove(key);
        batch.save();
        return false;
    }

    static void merge(Call call) {
        var target = new Target(call);
        JsonInput patch = target.input(3);
        if (!target.item().exists()) {
            reply(call, set(call, target, patch, Condition.NONE));
            return;
        }
        var merge =
                new MergePatch(
                        target.text(), new JsonText(patch.bytes(), target.work()), target.edits());
        reply(call, changeOrAdd(target, patch, Condition.NONE, merge::apply));
    }

    static void delete(Call call) {
        var target = new Target(call);
        Item item = target.item();
        if (!item.exists()) {
            call.reply().integer(0);
            return;
        }
        List<Place> matches = target.path().outermost(target.text());
        boolean deletesKey = target.path().isRoot();
        if (!deletesKey) {
            matches.forEach(target.edits()::remove);
            deletesKey =
                    matches.stream().anyMatch(match -> match.depth() == 1)
                            && target.edits().rootCount() == 0;
        }
        if (deletesKey) {
            item.delete();
            item.notify(Type.JSON.eventClass(), DELETED);
        } else {
            target.save(DELETED);
        }
        call.reply().integer(matches.size());
    }

    static void clear(Call call) {
        var target = new Target(call);
        JsonText text = target.text();
        int count = 0;
        for (Place match : target.path().outermost(text)) {
            Kind kind = text.kind(match);
            if (kind == Kind.NUMBER
                    ? JsonNumber.at(text, match).toDouble() != 0
                    : text.first(match) != null) {
                target.edits()
                        .replace(
                                match,
                                kind == Kind.NUMBER
                                        ? ZERO
                                        : kind == Kind.ARRAY ? EMPTY_ARRAY : EMPTY_OBJECT);
                count++;
            }
        }
        target.save();
        call.reply().integer(count);
    }

    /** Sets a value, and returns false if the condition fails or the parent is absent. */
    private static boolean set(Call call, Target target, JsonInput value, Condition condition) {
        Item item = target.item();
        if (item.exists() && !target.path().isRoot()) {
            return changeOrAdd(
                    target,
                    value,
                    condition,
                    match -> target.edits().replace(match, value.bytes()));
        }
        if (condition == (item.exists() ? Condition.NX : Condition.XX)) {
            return false;
        }
        if (!target.path().isRoot()) {
            throw new CommandException("ERR new objects must be created at the root");
        }
        JsonValue.set(item, value.bytes(), target.work());
        item.save(call.command().name());
        return true;
    }

    private static boolean changeOrAdd(
            Target target, JsonInput value, Condition condition, Consumer<Place> change) {
        List<Place> matches = target.path().distinct(target.text());
        if (condition == (matches.isEmpty() ? Condition.XX : Condition.NX)
                || (matches.isEmpty() && !addMember(target, value))) {
            return false;
        }
        for (Place match : matches) {
            JsonInput.checkDepth(match.depth() + value.levels());
            change.accept(match);
        }
        target.save();
        return true;
    }

    /** Adds the last name of a path without a match. Returns false if no object can take it. */
    private static boolean addMember(Target target, JsonInput value) {
        Path path = target.path();
        if (!path.isDefinite()) {
            throw new CommandException(
                    path.absent().reply()
                            + ", and only a path of single names and indexes can add a value");
        }
        if (!(path.steps().getLast() instanceof Selector.Names(List<byte[]> names))) {
            throw new CommandException("ERR array index out of range");
        }
        JsonText text = target.text();
        Place parent = path.parent().first(text);
        if (parent == null || text.kind(parent) != Kind.OBJECT) {
            return false;
        }
        JsonInput.checkDepth(parent.depth() + 1 + value.levels());
        List<byte[]> parts = List.of(Edits.COMMA, names.getFirst(), Edits.COLON, value.bytes());
        target.edits().append(parent, parts, 1, text.first(parent) == null);
        return true;
    }

    private static void reply(Call call, boolean isDone) {
        if (isDone) {
            call.reply().ok();
        } else {
            call.reply().nil();
        }
    }
}
