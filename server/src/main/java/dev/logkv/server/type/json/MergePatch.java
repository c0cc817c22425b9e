package dev.logkv.server.type.json;

import dev.logkv.server.resp.CommandException;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/**
 * Turns a JSON merge patch (RFC 7396) into edits, which touch only the members that it names. If
 * one match is inside another, the outer one must be applied first, and its edits take precedence.
 *
 * @param merged the offsets of the values into which an object was merged. The edits of a second
 *     merge would have to build on those of the first, so it is refused
 */
record MergePatch(JsonText text, JsonText patch, Edits edits, Set<Integer> merged) {
    /** The estimated heap size of a member of the patch in a map, apart from its name. */
    private static final int MEMBER_BYTES = 160;

    MergePatch(JsonText text, JsonText patch, Edits edits) {
        this(text, patch, edits, new HashSet<>());
    }

    /** Merges the whole patch into a value of the text. */
    void apply(Place target) {
        merge(target, Place.ROOT);
    }

    private void merge(Place target, Place change) {
        if (patch.kind(change) == Kind.OBJECT && !merged.add(target.value())) {
            throw new CommandException(
                    "ERR the patch would be merged twice into one value, because the path's matches are nested");
        }
        if (patch.kind(change) != Kind.OBJECT || text.kind(target) != Kind.OBJECT) {
            edits.replace(target, withoutNulls(change));
            return;
        }
        Map<ByteBuffer, Place> changes = members(change);
        boolean keepsAny = false;
        Place member = text.first(target);
        while (member != null && !changes.isEmpty()) {
            Place next = changes.remove(text.name(member));
            if (next != null && patch.kind(next) == Kind.NULL) {
                edits.remove(member);
            } else {
                keepsAny = true;
                if (next != null) {
                    merge(member, next);
                }
            }
            member = changes.isEmpty() ? null : text.next(member);
        }
        changes.values().removeIf(added -> patch.kind(added) == Kind.NULL);
        if (!changes.isEmpty()) {
            var parts = new ArrayList<byte[]>();
            for (Place added : changes.values()) {
                parts.add(Edits.COMMA);
                parts.add(patch.bytes(added.entry(), added.value()));
                parts.add(withoutNulls(added));
            }
            edits.append(target, parts, changes.size(), !keepsAny);
        }
    }

    private Map<ByteBuffer, Place> members(Place object) {
        var members = new LinkedHashMap<ByteBuffer, Place>();
        for (Place member = patch.first(object); member != null; member = patch.next(member)) {
            patch.work().reserve((long) MEMBER_BYTES + member.nameEnd() - member.entry());
            members.put(patch.name(member), member);
        }
        return members;
    }

    /** Returns a value of the patch, merged into nothing: its objects lose their null members. */
    private byte[] withoutNulls(Place value) {
        int length = patch.end(value) - value.value();
        patch.work().reserve(length);
        var out = new ByteArrayOutputStream(length);
        writeWithoutNulls(value, out);
        return out.toByteArray();
    }

    private void writeWithoutNulls(Place value, ByteArrayOutputStream out) {
        if (patch.kind(value) != Kind.OBJECT) {
            patch.copy(value, out::writeBytes);
            return;
        }
        out.write('{');
        int start = out.size();
        for (Place member = patch.first(value); member != null; member = patch.next(member)) {
            if (patch.kind(member) != Kind.NULL) {
                if (out.size() > start) {
                    out.write(',');
                }
                patch.copy(member.entry(), member.value(), out::writeBytes);
                writeWithoutNulls(member, out);
            }
        }
        out.write('}');
    }
}
