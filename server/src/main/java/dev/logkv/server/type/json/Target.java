package dev.logkv.server.type.json;

import dev.logkv.server.command.Call;
import dev.logkv.server.keyspace.Item;
import dev.logkv.server.keyspace.Type;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.ReplyBuffer;
import dev.logkv.server.resp.Text;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The document and the path of a command, with the rules by which matches become a reply. A modern
 * path gives an array with a result for each match, and null where the match has the wrong type. A
 * legacy path gives one result, or an error.
 */
final class Target {
    private final Call call;
    private final Work work;
    private final Path path;
    private final Item item;
    private @Nullable JsonText text;
    private @Nullable Edits edits;

    /** Takes the key from argument 1, and the path from argument 2 if there is one. */
    Target(Call call) {
        this(call, new Work(call.keyspace()), 1, call.count() > 2);
    }

    /** Takes the key from an argument, and the path from the next one. */
    Target(Call call, Work work, int keyIndex, boolean hasPath) {
        this.call = call;
        this.work = work;
        path = hasPath ? PathParser.parse(call.argument(keyIndex + 1), work) : Path.OMITTED;
        item = call.item(keyIndex, Type.JSON);
    }

    Item item() {
        return item;
    }

    Path path() {
        return path;
    }

    Work work() {
        return work;
    }

    /** Returns the document, or fails if the key is absent. */
    JsonText text() {
        if (!item.exists()) {
            throw new CommandException(
                    "ERR could not perform this operation on a key that doesn't exist");
        }
        if (text == null) {
            text = JsonValue.open(item, work);
        }
        return text;
    }

    Edits edits() {
        if (edits == null) {
            edits = new Edits(text());
        }
        return edits;
    }

    /** Parses the JSON value of an argument. */
    JsonInput input(int index) {
        return new JsonInput(call.argument(index), work);
    }

    /**
     * Replies to a read. A legacy path uses the first match.
     *
     * @param kind the type that the command works on, or null for any
     * @param result writes the reply for one match
     */
    void read(@Nullable Kind kind, Consumer<Place> result) {
        if (!path.isLegacy()) {
            replyForEach(kind, result);
            return;
        }
        Place match = path.first(text());
        if (match == null) {
            throw path.absent();
        }
        if (kind != null && text().kind(match) != kind) {
            throw new CommandException(
                    "WRONGTYPE wrong type of path value - expected "
                            + Text.label(kind)
                            + " but found "
                            + Text.label(text().kind(match)));
        }
        result.accept(match);
    }

    /**
     * Runs a write on the matches of a type, replies, and saves the document. A legacy path replies
     * for the last of them.
     *
     * @param change adds the edits for one match, and returns the writer of its result
     */
    void write(Kind kind, Function<Place, Runnable> change) {
        if (path.isLegacy()) {
            changeAll(kind, change).run();
        } else {
            replyForEach(kind, match -> change.apply(match).run());
        }
        save();
    }

    /** Replies with an array of results, as for a modern path. */
    void replyForEach(@Nullable Kind kind, Consumer<Place> result) {
        JsonText document = text();
        ReplyBuffer reply = call.reply();
        reply.countedArray(() -> {
            long[] count = {0};
            path.forEach(
                    document,
                    match -> {
                        count[0]++;
                        if (kind == null || document.kind(match) == kind) {
                            result.accept(match);
                        } else {
                            reply.nil();
                        }
                    });
            return count[0];
        });
    }

    /** Applies the edits, if there are any, and publishes the command's name. */
    void save() {
        save(call.command().name());
    }

    void save(String event) {
        if (edits != null && !edits.isEmpty()) {
            JsonValue.edit(item, edits, work);
            item.save(event);
        }
    }

    /** Changes the matches of a type, and returns the last result. Fails if there is none. */
    private Runnable changeAll(Kind kind, Function<Place, Runnable> change) {
        JsonText document = text();
        @Nullable Runnable[] last = {null};
        path.forEach(
                document,
                match -> {
                    if (document.kind(match) == kind) {
                        last[0] = change.apply(match);
                    }
                });
        Runnable result = last[0];
        if (result == null) {
            // Clients look for these words.
            String name = kind == Kind.BOOLEAN ? "bool" : Text.label(kind);
            throw new CommandException(
                    path.absent().reply()
                            + " or not "
                            + (kind == Kind.ARRAY ? "an " : "a ")
                            + name);
        }
        return result;
    }
}
