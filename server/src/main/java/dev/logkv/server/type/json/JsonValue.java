package dev.logkv.server.type.json;

import dev.logkv.server.keyspace.Elements;
import dev.logkv.server.keyspace.Item;
import dev.logkv.server.keyspace.Layout;
import dev.logkv.server.keyspace.Type;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.type.string.StringValue;
import java.util.Objects;

/**
 * A stored document. Its text is inline or in pages, like a {@link StringValue}. With pages, the
 * body has its {@link Tail}.
 */
public final class JsonValue {

    private JsonValue() {}

    /**
     * Replaces a key's value with a JSON text, and keeps its deadline. The caller saves the key.
     *
     * @throws CommandException if the text is not valid
     */
    public static void set(Item item, byte[] json) {
        var work = new Work(item.keyspace());
        work.briefly(() -> set(item, new JsonInput(json, work).bytes(), work));
    }

    /** Like {@link #set(Item, byte[])}, for a compact text. */
    static void set(Item item, byte[] compact, Work work) {
        checkLength(compact.length);
        if (item.type() != Type.JSON) {
            item.keyspace().raiseLayout(Layout.JSON_VERSION);
        }
        long deadline = item.deadline();
        StringValue.set(item, Type.JSON, compact);
        item.setDeadline(deadline);
        if (!item.isInline()) {
            var text = new JsonText(compact, work);
            text.surveyTail();
            item.setBody(text.tail().encode());
        }
    }

    /** Opens the text of an existing document. It is valid until the document changes. */
    static JsonText open(Item item, Work work) {
        work.open(item);
        if (item.isInline()) {
            return new JsonText(item.body(), work);
        }
        Elements pages = item.elements();

        return new JsonText(
                (int) item.size(), Tail.decode(item.body()), index -> page(pages, index), work);
    }

    /** Like {@link #open}, for a text that stays open beside others, and so counts as memory. */
    static JsonText keepOpen(Item item, Work work) {
        work.reserve(Math.min(item.size(), (long) JsonText.CACHED_PAGES * Elements.PAGE_BYTES));
        return open(item, work);
    }

    /** Applies at least one edit to a stored document. The caller saves the key. */
    static void edit(Item item, Edits edits, Work work) {
        long length = edits.length();
        checkLength(length);
        if (length <= Elements.PAGE_BYTES
                || item.isInline()
                || edits.splices().getFirst().from() == 0) {
            work.reserve(length);
            byte[] text = new byte[(int) length];
            edits.applyTo(text, 0);
            set(item, text, work);
            return;
        }
        Tail tail = edits.tail();
        new PageRewriter(item.elements(), (int) item.size(), work).apply(edits.splices());
        item.setSize(length);
        item.setBody(tail.encode());
    }

    static byte[] page(Elements pages, int index) {
        return Objects.requireNonNull(
                pages.get(Elements.pageKey(index)), "a document lacks a page");
    }

    private static void checkLength(long length) {
        if (length > StringValue.BYTES_MAX) {
            throw new CommandException("ERR a document can have at most 512 MiB");
        }
    }
}
