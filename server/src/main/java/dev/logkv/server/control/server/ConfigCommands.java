package dev.logkv.server.control.server;

import static dev.logkv.server.command.Flag.HANDSHAKE;
import static dev.logkv.server.command.Flag.SECRET;

import dev.logkv.server.command.Call;
import dev.logkv.server.command.CommandTable;
import dev.logkv.server.command.Group;
import dev.logkv.server.command.Receiver;
import dev.logkv.server.command.Rows;
import dev.logkv.server.lane.Execution;
import dev.logkv.server.measure.Statistics;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.Glob;
import dev.logkv.server.resp.Text;
import dev.logkv.server.spi.Cluster;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The subcommands of {@code CONFIG}, which work on the table of {@link Settings}. */
public final class ConfigCommands {
    private final Statistics statistics;
    private final @Nullable Cluster cluster;
    private final Map<String, Setting> byName = new LinkedHashMap<>();

    public ConfigCommands(List<Setting> all, Statistics statistics, @Nullable Cluster cluster) {
        this.statistics = statistics;
        this.cluster = cluster;
        for (Setting setting : all) {
            setting.names().forEach(name -> byName.put(name, setting));
        }
    }

    public static void declare(CommandTable table, Receiver<ConfigCommands> self) {
        Rows group = table.group(Group.SERVER);
        group.node("config|get", -3, "parameter [parameter ...]")
                .noKeys()
                .admin(HANDSHAKE)
                .runs(self, ConfigCommands::get);
        // Mark it SECRET: a client may try to set a password, although there is no such setting.
        group.node("config|set", -4, "parameter value [parameter value ...]")
                .noKeys()
                .admin(SECRET)
                .runs(self, ConfigCommands::set);
        group.node("config|resetstat", 2, "")
                .noKeys()
                .admin()
                .runs(self, ConfigCommands::resetStatistics);
        group.node("config|rewrite", 2, "")
                .noKeys()
                .admin()
                .runs(_ -> {
                    throw new CommandException("ERR The server is running without a config file");
                });
    }

    private void get(Call call) {
        var names = new LinkedHashSet<String>();
        for (byte[] argument : call.arguments(2)) {
            byte[] pattern = Text.bytes(Text.of(argument).toLowerCase(Locale.ROOT));
            byName.keySet().stream()
                    .filter(name -> Glob.matches(pattern, Text.bytes(name)))
                    .forEach(names::add);
        }
        call.reply().map(names.size());
        for (String name : names) {
            call.reply().bulk(name);
            call.reply().bulk(Objects.requireNonNull(byName.get(name)).getter().get());
        }
    }

    private void set(Call call) {
        if (call.count() % 2 != 0) {
            throw CommandException.syntax();
        }
        var seen = new ArrayList<Setting>();
        for (int i = 2; i < call.count(); i += 2) {
            String name = Text.excerpt(call.argument(i));
            Setting setting = byName.get(name.toLowerCase(Locale.ROOT));
            if (setting == null) {
                throw new CommandException(
                        "ERR Unknown option or number of arguments for CONFIG SET - '"
                                + name
                                + "'");
            }
            if (seen.contains(setting)) {
                throw refused(name, "duplicate parameter");
            }
            seen.add(setting);
        }
        for (int i = 2; i < call.count(); i += 2) {
            Setting setting = seen.get(i / 2 - 1);
            String value = Text.of(call.argument(i + 1));
            if (cluster != null && setting.names().contains(Settings.NOTIFICATIONS)) {
                try {
                    replicate(call, cluster, value);
                } catch (IllegalArgumentException e) {
                    throw refused(Text.excerpt(call.argument(i)), String.valueOf(e.getMessage()));
                }
                return;
            }
            change(call, setting, Text.excerpt(call.argument(i)), value);
        }
        call.reply().ok();
    }

    /** Sets a parameter, and restores it if the command is undone. */
    static void change(Call call, Setting setting, String name, String value) {
        String previous = setting.getter().get();
        try {
            setting.setter().accept(value);
        } catch (IllegalArgumentException e) {
            throw refused(name, String.valueOf(e.getMessage()));
        }
        Execution.of(call).onUndo(() -> setting.setter().accept(previous));
    }

    /**
     * Sets {@code notify-keyspace-events} for the whole cluster. It must be the request's only
     * parameter, because the change could not be undone if another parameter were refused.
     */
    private void replicate(Call call, Cluster cluster, String value) {
        if (call.count() > 4) {
            throw new IllegalArgumentException(
                    "in a cluster, set this parameter in a separate CONFIG SET");
        }
        String classes = Settings.parseNotifications(value).setting();
        Execution.of(call)
                .replyLater(
                        () -> cluster.configure(Settings.NOTIFICATIONS, classes),
                        (reply, _) -> reply.ok());
    }

    private static CommandException refused(String name, String reason) {
        return new CommandException(
                "ERR CONFIG SET failed (possibly related to argument '" + name + "') - " + reason);
    }

    private void resetStatistics(Call call) {
        statistics.reset();
        call.reply().ok();
    }
}
