package dev.logkv.server.type.stream;

import static dev.logkv.server.command.Flag.FAST;
import static dev.logkv.server.command.Permission.WRITE;

import dev.logkv.server.command.Call;
import dev.logkv.server.command.CommandTable;
import dev.logkv.server.command.Group;
import dev.logkv.server.command.Rows;
import dev.logkv.server.resp.CommandException;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;

/** The commands that delete entries by a {@link ReferencePolicy}, and report on each. */
final class StreamDeletions {
    private static final String SYNTAX = ReferencePolicy.SYNTAX + " IDS numids id [id ...]";

    // The replies for one id.
    private static final int NOT_FOUND = -1;
    private static final int DELETED = 1;
    private static final int KEPT = 2;

    private StreamDeletions() {}

    static void declare(CommandTable table) {
        Rows group = table.group(Group.STREAM);
        group.write("xdelex", -5, "key " + SYNTAX)
                .key(WRITE)
                .ordinary(FAST)
                .runs(StreamDeletions::delete);
        group.write("xackdel", -6, "key group " + SYNTAX)
                .key(WRITE)
                .ordinary(FAST)
                .runs(StreamDeletions::acknowledgeAndDelete);
    }

    private static void delete(Call call) {
        StreamValue stream = StreamArguments.stream(call, 1);
        Options options = Options.parse(call, 2);
        if (!stream.item().exists()) {
            replyNotFound(call, options);
            return;
        }
        List<StreamId> ids = options.ids();
        var references = new StreamReferences(stream, options.policy());
        long before = stream.length();
        call.reply().array(ids.size());
        for (StreamId id : ids) {
            if (references.release(id)) {
                call.reply().integer(stream.delete(List.of(id)) > 0 ? DELETED : NOT_FOUND);
            } else {
                call.reply().integer(KEPT);
            }
        }
        save(stream, references, before);
    }

    /**
     * Runs {@code XACKDEL}. An id counts as found if it is pending in the group, even if its entry
     * is gone.
     */
    private static void acknowledgeAndDelete(Call call) {
        StreamValue stream = StreamArguments.stream(call, 1);
        Options options = Options.parse(call, 3);
        StreamGroup group = StreamGroup.find(stream, call.argument(2));
        if (group == null) {
            replyNotFound(call, options);
            return;
        }
        List<StreamId> ids = options.ids();
        BitSet acknowledged = group.acknowledge(ids);
        var references = new StreamReferences(stream, options.policy());
        long before = stream.length();
        call.reply().array(ids.size());
        for (int i = 0; i < ids.size(); i++) {
            if (!acknowledged.get(i)) {
                call.reply().integer(NOT_FOUND);
            } else if (references.release(ids.get(i))) {
                stream.delete(List.of(ids.get(i)));
                call.reply().integer(DELETED);
            } else {
                call.reply().integer(KEPT);
            }
        }
        save(stream, references, before);
    }

    private static void save(StreamValue stream, StreamReferences references, long lengthBefore) {
        references.save();
        if (stream.length() < lengthBefore) {
            stream.item().save("xdel");
        }
    }

    private static void replyNotFound(Call call, Options options) {
        call.reply().array(options.idArguments().size());
        options.idArguments().forEach(_ -> call.reply().integer(NOT_FOUND));
    }

    /** The arguments. As in Redis, the ids are checked only if the stream and the group exist. */
    private record Options(ReferencePolicy policy, List<byte[]> idArguments) {

        static Options parse(Call call, int from) {
            ReferencePolicy policy = null;
            List<byte[]> ids = null;
            int i = from;
            while (i < call.count()) {
                String word = call.keyword(i++);
                ReferencePolicy named = ReferencePolicy.named(word);
                if (named != null && policy == null) {
                    policy = named;
                } else if (word.equals("IDS") && i < call.count()) {
                    long count =
                            call.integer(
                                    i++,
                                    1,
                                    Long.MAX_VALUE,
                                    "ERR Number of IDs must be a positive integer");
                    if (count > call.count() - i) {
                        throw new CommandException(
                                "ERR The `numids` parameter must match the number of arguments");
                    }
                    ids = call.arguments(i, i + (int) count);
                    i += ids.size();
                } else {
                    throw CommandException.syntax();
                }
            }
            if (ids == null) {
                throw new CommandException("ERR IDS option is required");
            }
            return new Options(Objects.requireNonNullElse(policy, ReferencePolicy.KEEPREF), ids);
        }

        List<StreamId> ids() {
            return idArguments.stream().map(StreamArguments::id).toList();
        }
    }
}
