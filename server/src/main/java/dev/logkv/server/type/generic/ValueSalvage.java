package dev.logkv.server.type.generic;

import dev.logkv.server.keyspace.Elements;
import dev.logkv.server.keyspace.FieldDeadlines;
import dev.logkv.server.keyspace.Item;
import dev.logkv.server.keyspace.Layout;
import dev.logkv.server.keyspace.Remains;
import dev.logkv.server.keyspace.Type;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.type.hash.HashValue;
import dev.logkv.server.type.json.JsonValue;
import dev.logkv.server.type.list.ListSalvage;
import dev.logkv.server.type.member.MemberElements;
import dev.logkv.server.type.set.SetValue;
import dev.logkv.server.type.stream.StreamSalvage;
import dev.logkv.server.type.string.StringValue;
import dev.logkv.server.type.zset.SortedSetValue;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Builds a consistent value from what a repair has left of a key, with the code that commands use.
 */
public record ValueSalvage(Remains remains, Item target) {

    /** A larger document is not parsed, so that it need not fit into the heap. */
    private static final long PARSED_BYTES_MAX = Runtime.getRuntime().maxMemory() / 8;

    /**
     * Fills the target, which stays absent if nothing is usable. Returns what is amiss, or null.
     */
    public @Nullable String run() {
        Item old = remains.item();
        if (old.type() == Type.JSON) {
            target.keyspace().raiseLayout(Layout.JSON_VERSION);
        }
        if (old.isInline()) {
            copyEntry();
            return null;
        }
        boolean hasAllGroups = true;
        switch (old.type()) {
            case NONE -> throw new IllegalArgumentException("the key is absent");
            case STRING -> {
                long missing = copyPages();
                return missing == 0
                        ? null
                        : "lacks %s of its pages, which read as zeros; that is normal only for a sparse bitmap"
                                .formatted(missing);
            }
            case JSON -> {
                return copyDocument() ? null : "is incomplete, and was deleted";
            }
            case HASH -> copyHash();
            case SET ->
                    MemberElements.salvage(
                            remains, (member, _) -> new SetValue(target).add(member));
            case ZSET ->
                    MemberElements.salvage(
                            remains,
                            (member, score) ->
                                    new SortedSetValue(target)
                                            .add(member, SortedSetValue.decode(score)));
            case LIST -> new ListSalvage(remains, target).run();
            case STREAM -> hasAllGroups = new StreamSalvage(remains, target).run();
        }
        if (target.size() != old.size()) {
            return "has %s elements instead of %s".formatted(target.size(), old.size());
        }
        return hasAllGroups
                ? null
                : "has other groups, consumers or pending entries than it had counted";
    }

    private void copyEntry() {
        target.reset(remains.item().type());
        target.setSize(remains.item().size());
        target.setBody(remains.item().body());
    }

    /** Returns the number of missing pages. */
    private long copyPages() {
        copyEntry();
        var _ = target.elements(); // a value without pages still needs an id
        long missing = 0;
        for (int index = 0; (long) index * Elements.PAGE_BYTES < target.size(); index++) {
            byte[] page = remains.get(Elements.pageKey(index));
            if (page == null) {
                missing++;
            } else {
                target.elements()
                        .put(
                                Elements.pageKey(index),
                                Arrays.copyOf(page, Math.min(page.length, pageBytes(index))));
            }
            remains.pause().run();
        }
        return missing;
    }

    private int pageBytes(int index) {
        return (int)
                Math.min(
                        Elements.PAGE_BYTES,
                        remains.item().size() - (long) index * Elements.PAGE_BYTES);
    }

    private boolean copyDocument() {
        Item old = remains.item();
        for (int index = 0; (long) index * Elements.PAGE_BYTES < old.size(); index++) {
            if (old.elements().valueLength(Elements.pageKey(index)) != pageBytes(index)) {
                return false;
            }
        }
        if (old.size() > PARSED_BYTES_MAX) {
            return copyPages() == 0;
        }
        try {
            JsonValue.set(target, new StringValue(old).bytes());
            return true;
        } catch (CommandException _) {
            return false; // its pages are of different versions
        }
    }

    private void copyHash() {
        MemberElements.salvage(remains, (field, value) -> new HashValue(target).put(field, value));
        FieldDeadlines.salvage(
                remains,
                (name, deadline) -> {
                    byte[] field = MemberElements.memberIn(remains, name);
                    if (field != null && new HashValue(target).contains(field)) {
                        new HashValue(target).setDeadline(field, deadline);
                    }
                });
    }
}
