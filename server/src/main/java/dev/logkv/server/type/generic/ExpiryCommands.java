package dev.logkv.server.type.generic;

import static dev.logkv.server.command.Flag.FAST;
import static dev.logkv.server.command.Permission.READ;
import static dev.logkv.server.command.Permission.WRITE;

import dev.logkv.server.command.Call;
import dev.logkv.server.command.CommandTable;
import dev.logkv.server.command.Group;
import dev.logkv.server.command.Rows;
import dev.logkv.server.keyspace.Item;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.Text;
import dev.logkv.server.type.KeyChanges;
import dev.logkv.server.type.TimeForm;
import java.util.HashSet;
import java.util.Set;

/** The commands that set and report the expiry time of a key. */
final class ExpiryCommands {
    private static final Set<String> CONDITIONS = Set.of("NX", "XX", "GT", "LT");

    private ExpiryCommands() {}

    static void declare(CommandTable table) {
        Rows group = table.group(Group.GENERIC);
        String conditions = " [NX | XX | GT | LT]";
        group.write("expire", -3, "key seconds" + conditions)
                .key(WRITE)
                .ordinary(FAST)
                .runs(call -> expire(call, TimeForm.EX));
        group.write("pexpire", -3, "key milliseconds" + conditions)
                .key(WRITE)
                .ordinary(FAST)
                .runs(call -> expire(call, TimeForm.PX));
        group.write("expireat", -3, "key unix-time-seconds" + conditions)
                .key(WRITE)
                .ordinary(FAST)
                .runs(call -> expire(call, TimeForm.EXAT));
        group.write("pexpireat", -3, "key unix-time-milliseconds" + conditions)
                .key(WRITE)
                .ordinary(FAST)
                .runs(call -> expire(call, TimeForm.PXAT));
        group.write("persist", 2, "key")
                .key(WRITE)
                .ordinary(FAST)
                .runs(call -> call.reply().integer(KeyChanges.persist(call.item(1))));
        group.read("ttl", 2, "key")
                .key(READ)
                .ordinary(FAST)
                .runs(call -> report(call, TimeForm.EX));
        group.read("pttl", 2, "key")
                .key(READ)
                .ordinary(FAST)
                .runs(call -> report(call, TimeForm.PX));
        group.read("expiretime", 2, "key")
                .key(READ)
                .ordinary(FAST)
                .runs(call -> report(call, TimeForm.EXAT));
        group.read("pexpiretime", 2, "key")
                .key(READ)
                .ordinary(FAST)
                .runs(call -> report(call, TimeForm.PXAT));
    }

    private static void expire(Call call, TimeForm form) {
        Set<String> conditions = conditions(call);
        long deadline = form.deadline(call, 2);
        Item item = call.item(1);
        boolean expires = item.deadline() != Item.NO_DEADLINE;
        boolean applies =
                item.exists()
                        && !conditions.contains(expires ? "NX" : "XX")
                        && (!conditions.contains("GT") || (expires && deadline > item.deadline()))
                        && (!conditions.contains("LT") || !expires || deadline < item.deadline());
        if (applies) {
            KeyChanges.expire(item, deadline);
        }
        call.reply().integer(applies);
    }

    private static Set<String> conditions(Call call) {
        var conditions = new HashSet<String>();
        for (int i = 3; i < call.count(); i++) {
            if (!CONDITIONS.contains(call.keyword(i))) {
                throw new CommandException(
                        "ERR Unsupported option " + Text.excerpt(call.argument(i)));
            }
            conditions.add(call.keyword(i));
        }
        if (conditions.contains("NX") && conditions.size() > 1) {
            throw new CommandException(
                    "ERR NX and XX, GT or LT options at the same time are not compatible");
        }
        if (conditions.contains("GT") && conditions.contains("LT")) {
            throw new CommandException("ERR GT and LT options at the same time are not compatible");
        }
        return conditions;
    }

    private static void report(Call call, TimeForm form) {
        Item item = call.header(1);
        if (item.deadline() != Item.NO_DEADLINE) {
            call.reply().integer(form.express(item.deadline(), call.now()));
        } else {
            call.reply().integer(item.exists() ? -1 : -2);
        }
    }
}
