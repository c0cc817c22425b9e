package dev.logkv.server.control.client;

import static dev.logkv.server.command.Flag.SECRET;

import dev.logkv.server.acl.Denial;
import dev.logkv.server.acl.Selector;
import dev.logkv.server.acl.User;
import dev.logkv.server.acl.Users;
import dev.logkv.server.command.Call;
import dev.logkv.server.command.Category;
import dev.logkv.server.command.Command;
import dev.logkv.server.command.CommandTable;
import dev.logkv.server.command.Group;
import dev.logkv.server.command.Receiver;
import dev.logkv.server.command.Rows;
import dev.logkv.server.connection.Client;
import dev.logkv.server.lane.Execution;
import dev.logkv.server.node.Acl;
import dev.logkv.server.node.DenialLog;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.ReplyBuffer;
import dev.logkv.server.resp.Text;
import java.security.SecureRandom;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/** {@code ACL} and its subcommands. A change applies only to this node. */
public final class AclCommands {
    private static final int LOG_ENTRIES_DEFAULT = 10;
    private static final int PASSWORD_BITS_DEFAULT = 256;
    private static final int PASSWORD_BITS_MAX = 4096;

    private final CommandTable commands;
    private final Acl acl;

    public AclCommands(Acl acl, CommandTable commands) {
        this.commands = commands;
        this.acl = acl;
    }

    public static void declare(CommandTable table, Receiver<AclCommands> self) {
        Rows group = table.group(Group.SERVER);
        group.connection("acl|whoami", 2, "")
                .noKeys()
                .ordinary()
                .runs(call -> call.reply().bulk(Text.utf8(Client.of(call).session().userName())));
        group.node("acl|users", 2, "")
                .noKeys()
                .admin()
                .runs(self, (commands, call) -> commands.list(call, User::name));
        group.node("acl|list", 2, "")
                .noKeys()
                .admin()
                .runs(self, (commands, call) -> commands.list(call, User::describe));
        group.node("acl|getuser", 3, "username").noKeys().admin().runs(self, AclCommands::getUser);
        group.node("acl|cat", -2, "[category]")
                .noKeys()
                .ordinary()
                .runs(self, AclCommands::categories);
        group.node("acl|dryrun", -4, "username command [arg ...]")
                .noKeys()
                .admin(SECRET)
                .runs(self, AclCommands::dryRun);
        group.node("acl|genpass", -2, "[bits]")
                .noKeys()
                .ordinary()
                .runs(AclCommands::generatePassword);
        group.node("acl|log", -2, "[count | RESET]").noKeys().admin().runs(self, AclCommands::log);
        group.node("acl|load", 2, "").noKeys().admin().runs(self, AclCommands::load);
        group.node("acl|setuser", -3, "username [rule ...]")
                .noKeys()
                .admin(SECRET)
                .runs(self, AclCommands::setUser);
        group.node("acl|deluser", -3, "username [username ...]")
                .noKeys()
                .admin()
                .runs(self, AclCommands::deleteUsers);
        group.node("acl|save", 2, "").noKeys().admin().runs(self, AclCommands::save);
    }

    private void list(Call call, Function<User, String> text) {
        writeAll(call.reply(), acl.users().all().stream().map(text).toList());
    }

    /**
     * Handles {@code ACL GETUSER}. The extra field {@code buckets} comes last, because some clients
     * read Redis's fields by position.
     */
    private void getUser(Call call) {
        User user = acl.users().find(call.argument(2));
        ReplyBuffer reply = call.reply();
        if (user == null) {
            reply.nil();
            return;
        }
        List<Selector> selectors = user.selectors();
        reply.map(4L + selectors.getFirst().fields().size());
        reply.bulk("flags");
        reply.set(user.flags().size());
        user.flags().forEach(reply::bulk);
        reply.bulk("passwords");
        writeAll(reply, user.hashes());
        selectors.getFirst().fields().forEach((name, rules) -> writeField(reply, name, rules));
        reply.bulk("selectors");
        reply.array(selectors.size() - 1L);
        for (Selector selector : selectors.subList(1, selectors.size())) {
            reply.map(1L + selector.fields().size());
            selector.fields().forEach((name, rules) -> writeField(reply, name, rules));
            writeField(reply, "buckets", selector.bucketRules());
        }
        writeField(reply, "buckets", selectors.getFirst().bucketRules());
    }

    private void categories(Call call) {
        if (!hasOption(call)) {
            writeAll(call.reply(), commands.categories().stream().map(Category::label).toList());
            return;
        }
        String name = Text.excerpt(call.argument(2));
        Category category = Category.named(name);
        if (category == null || !commands.categories().contains(category)) {
            throw new CommandException("ERR Unknown category '" + name + "'");
        }
        writeAll(
                call.reply(),
                commands.all().stream()
                        .filter(command -> command.categories().contains(category))
                        .map(Command::name)
                        .toList());
    }

    private void dryRun(Call call) {
        User user = acl.users().find(call.argument(2));
        if (user == null) {
            throw new CommandException(
                    "ERR User '" + Text.excerpt(call.argument(2)) + "' not found");
        }
        byte[][] request = call.arguments(3).toArray(byte[][]::new);
        Command command;
        try {
            command = commands.find(request);
        } catch (CommandException _) {
            throw new CommandException("ERR Command '" + Text.excerpt(request[0]) + "' not found");
        }
        CommandTable.checkArity(command, request);
        Denial denial = user.check(command, request, call.caller().database());
        if (denial == null) {
            call.reply().ok();
        } else {
            call.reply().bulk(denial.explanation());
        }
    }

    private static void generatePassword(Call call) {
        long bits = hasOption(call) ? call.integer(2) : PASSWORD_BITS_DEFAULT;
        if (bits < 1 || bits > PASSWORD_BITS_MAX) {
            throw new CommandException(
                    "ERR ACL GENPASS argument must be the number of bits for the output password, a positive number up to "
                            + PASSWORD_BITS_MAX);
        }
        var random = new byte[Math.ceilDiv((int) bits, Byte.SIZE)];
        new SecureRandom().nextBytes(random);
        call.reply()
                .bulk(HexFormat.of().formatHex(random).substring(0, Math.ceilDiv((int) bits, 4)));
    }

    private void log(Call call) {
        ReplyBuffer reply = call.reply();
        if (hasOption(call) && call.keyword(2).equals("RESET")) {
            acl.log().clear();
            reply.ok();
            return;
        }
        long count = hasOption(call) ? Math.max(0, call.integer(2)) : LOG_ENTRIES_DEFAULT;
        List<DenialLog.Entry> entries = acl.log().entries().limit(count).toList();
        reply.array(entries.size());
        for (DenialLog.Entry entry : entries) {
            DenialLog.Event event = entry.event();
            reply.map(10);
            reply.bulk("count");
            reply.integer(entry.count());
            List.of(
                            "reason",
                            event.reason().label(),
                            "context",
                            event.context(),
                            "object",
                            event.object())
                    .forEach(reply::bulk);
            writeField(reply, "username", event.user());
            reply.bulk("age-seconds");
            reply.real(Math.max(0, call.now() - entry.millis()) / 1000.0);
            reply.bulk("client-info");
            reply.bulk(entry.client());
            reply.bulk("entry-id");
            reply.integer(entry.id());
            reply.bulk("timestamp-created");
            reply.integer(entry.firstMillis());
            reply.bulk("timestamp-last-updated");
            reply.integer(entry.millis());
        }
    }

    private void setUser(Call call) {
        Users next;
        try {
            next = acl.source().change(acl.users(), call.argument(2), call.arguments(3));
        } catch (IllegalArgumentException e) {
            throw new CommandException(
                    Text.utf8("ERR Error in ACL SETUSER modifier: " + e.getMessage()));
        }
        replaceUsers(call, next);
        call.reply().ok();
    }

    private void deleteUsers(Call call) {
        Users users = acl.users();
        var removed = new HashSet<User>();
        call.arguments(2)
                .forEach(name -> Optional.ofNullable(users.find(name)).ifPresent(removed::add));
        if (removed.contains(users.defaultUser())) {
            throw new CommandException("ERR The 'default' user cannot be removed");
        }
        replaceUsers(call, users.without(removed));
        call.reply().integer(removed.size());
    }

    /**
     * Replaces the users, and updates the connections unless the command is undone. As in Redis, a
     * disabled user keeps its connections.
     */
    private void replaceUsers(Call call, Users next) {
        Users previous = acl.users();
        Client requester = Client.of(call);
        Execution.of(call).onUndo(() -> acl.setUsers(previous));
        acl.setUsers(next);
        call.defer(() -> acl.updateClients(next, requester, _ -> true));
    }

    private void load(Call call) {
        accessFile(call, () -> acl.reload(Client.of(call)));
    }

    private void save(Call call) {
        accessFile(call, acl::save);
    }

    private void accessFile(Call call, Supplier<CompletableFuture<Users>> access) {
        if (!acl.hasFile()) {
            throw new CommandException(
                    "ERR This Redis instance is not configured to use an ACL file. Start the server with --acl-file FILE, or embed it with ServerOptions.Builder.aclFile");
        }
        Execution.of(call).replyLater(access, (reply, _) -> reply.ok());
    }

    /** Returns whether a subcommand has its one optional argument, or fails if it has more. */
    private static boolean hasOption(Call call) {
        if (call.count() > 3) {
            throw CommandException.subcommandSyntax(call.request());
        }
        return call.count() == 3;
    }

    private static void writeAll(ReplyBuffer reply, List<String> texts) {
        reply.array(texts.size());
        texts.forEach(text -> reply.bulk(Text.utf8(text)));
    }

    private static void writeField(ReplyBuffer reply, String name, String text) {
        reply.bulk(name);
        reply.bulk(Text.utf8(text));
    }
}
