package dev.logkv.server.search;

import dev.logkv.server.command.Call;
import dev.logkv.server.command.Permission;
import dev.logkv.server.keyspace.Type;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.search.index.Arguments;
import dev.logkv.server.search.index.Index;
import dev.logkv.server.search.match.Effort;
import dev.logkv.server.search.match.IndexReader;
import dev.logkv.server.search.match.Matches;
import dev.logkv.server.search.query.Query;
import dev.logkv.server.search.value.Source;
import dev.logkv.server.search.value.Value;
import dev.logkv.server.type.KeyChanges;
import java.util.LinkedHashMap;
import java.util.List;

/** Redis's older commands for single documents, which some clients still send. */
final class DocumentCommands {
    private DocumentCommands() {}

    /** Replies with the fields of each named hash, or nil if the index does not have it. */
    static void get(Call call) {
        Index index = IndexCommands.readable(call, 1);
        if (index.schema().type() == Type.JSON) {
            throw Arguments.unsupported("FT.MGET in a JSON index");
        }
        IndexCommands.awaitBuild(index, _ -> false, 0);
        List<String> names = IndexCommands.words(call, 2);
        try (var reader = new IndexReader(call.database(), index, new Effort(call.reply(), 0))) {
            var matches = new Matches(reader, new Query.Keys(names), null, null);
            var source = new Source(matches);
            call.reply().array(names.size());
            for (String name : names) {
                long number = reader.numberOf(name);
                if (matches.contains(number)) {
                    writeFields(call, source, number);
                } else {
                    call.reply().nil();
                }
            }
        }
    }

    private static void writeFields(Call call, Source source, long number) {
        long reserved = source.budget().reservedBytes();
        var values = new LinkedHashMap<String, Value>();
        source.addAll(number, values);
        call.reply().array(2L * values.size());
        values.forEach((field, value) -> {
            call.reply().bulk(field);
            value.writeTo(call.reply());
        });
        source.budget().unreserve(source.budget().reservedBytes() - reserved);
    }

    /**
     * Deletes a key that has a prefix of the index. As in Redis, {@code DD} makes no difference.
     */
    static void delete(Call call) {
        if (call.count() > 4 || (call.count() == 4 && !call.keyword(3).equals("DD"))) {
            throw CommandException.syntax();
        }
        Index index = IndexCommands.readable(call, 1);
        IndexCommands.authorize(call, index.schema(), Permission.READ_WRITE);
        byte[] name = call.argument(2);
        boolean isDeleted =
                index.schema().covers(name) && KeyChanges.delete(call.database().header(name));
        call.reply().integer(isDeleted ? 1 : 0);
    }
}
