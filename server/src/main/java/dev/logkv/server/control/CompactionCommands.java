package dev.logkv.server.control;

import dev.logkv.server.command.Call;
import dev.logkv.server.command.CommandTable;
import dev.logkv.server.command.Flag;
import dev.logkv.server.command.Group;
import dev.logkv.server.command.Receiver;
import dev.logkv.server.command.Rows;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.Numbers;
import dev.logkv.server.resp.ReplyBuffer;
import dev.logkv.server.resp.Text;
import dev.logkv.server.type.bucket.BucketCommands;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * {@code KV.COMPACT}. It is not in the group of the other {@code KV.*} commands, so that the ACL
 * category {@code @bucket} does not grant it.
 */
public final class CompactionCommands {
    private final Compactions compactions;

    public CompactionCommands(Compactions compactions) {
        this.compactions = compactions;
    }

    public static void declare(CommandTable table, Receiver<CompactionCommands> self) {
        Rows group = table.group(Group.SERVER, Flag.NEEDS_STORE);
        group.node(
                        "kv.compact|start",
                        -2,
                        "[DB index | BUCKET bucket " + BucketCommands.BOUNDS + "]")
                .noKeys()
                .admin()
                .runs(self, CompactionCommands::start);
        group.node("kv.compact|status", 2, "")
                .noKeys()
                .admin()
                .runs(self, CompactionCommands::status);
        group.node("kv.compact|cancel", -2, "[id]")
                .noKeys()
                .admin()
                .runs(self, CompactionCommands::cancel);
    }

    /** Returns the numbers of a status, by their names in replies and in {@code INFO}. */
    public static Map<String, Long> numbers(CompactionStatus status) {
        var numbers = new LinkedHashMap<String, Long>();
        numbers.put("id", status.id());
        numbers.put("stores_done", (long) status.storesDone());
        numbers.put("stores_total", (long) status.storesTotal());
        numbers.put("done_bytes", status.doneBytes());
        numbers.put("total_bytes", status.totalBytes());
        numbers.put("elapsed_millis", status.elapsedMillis());
        return numbers;
    }

    private static CompactionScope scope(Call call) {
        if (call.count() == 2) {
            return new CompactionScope.All();
        }
        if (call.count() == 4 && call.keyword(2).equals("DB")) {
            int index = call.database(3, Numbers.NOT_AN_INTEGER).index();
            if (index != 0) {
                call.requireAllDatabases("a database other than 0");
            }
            return new CompactionScope.OneDatabase(index);
        }
        if (call.keyword(2).equals("BUCKET")) {
            return new CompactionScope.OneBucket(
                    BucketCommands.bucketName(call, 3), BucketCommands.bounds(call, 4));
        }
        throw CommandException.syntax();
    }

    private void start(Call call) {
        call.reply().integer(compactions.start(call, scope(call)));
    }

    private void status(Call call) {
        CompactionStatus status = compactions.status();
        Map<String, Long> numbers = numbers(status);
        ReplyBuffer reply = call.reply();
        reply.map(numbers.size() + 3L);
        reply.bulk("state");
        reply.bulk(status.state().label());
        reply.bulk("scope");
        reply.bulk(Text.utf8(status.scope()));
        numbers.forEach((name, number) -> {
            reply.bulk(name);
            reply.integer(number);
        });
        reply.bulk("error");
        String error = status.error();
        if (error == null) {
            reply.nil();
        } else {
            reply.bulk(Text.utf8(error));
        }
    }

    /**
     * Cancels the active compaction, unless the request gives another id. The id check cannot race
     * with a new compaction, because only commands start compactions.
     */
    private void cancel(Call call) {
        if (call.count() > 3) {
            throw CommandException.subcommandSyntax(call.request());
        }
        boolean matches = call.count() == 2 || call.integer(2) == compactions.status().id();
        call.reply().integer(matches && compactions.cancel());
    }
}
