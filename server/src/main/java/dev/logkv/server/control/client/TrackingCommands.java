package dev.logkv.server.control.client;

import static dev.logkv.server.command.Flag.KEEPS_CACHING;
import static dev.logkv.server.command.Flag.NETWORK_ONLY;

import dev.logkv.server.acl.User;
import dev.logkv.server.command.Call;
import dev.logkv.server.command.Caller;
import dev.logkv.server.command.CommandTable;
import dev.logkv.server.command.Group;
import dev.logkv.server.command.Receiver;
import dev.logkv.server.command.Rows;
import dev.logkv.server.connection.Client;
import dev.logkv.server.connection.Clients;
import dev.logkv.server.connection.Tracker;
import dev.logkv.server.connection.Tracker.Mode;
import dev.logkv.server.lane.Execution;
import dev.logkv.server.node.Tracking;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.ReplyBuffer;
import dev.logkv.server.resp.Text;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The subcommands of {@code CLIENT} for client-side caching. */
public final class TrackingCommands {
    private static final String SWITCH =
            " before disabling tracking for this client, and then re-enabling it with a different mode.";

    private final Clients clients;
    private final Tracking tracking;

    public TrackingCommands(Clients clients, Tracking tracking) {
        this.clients = clients;
        this.tracking = tracking;
    }

    public static void declare(CommandTable table, Receiver<TrackingCommands> self) {
        Rows group = table.group(Group.CONNECTION, KEEPS_CACHING);
        group.connection(
                        "client|tracking",
                        -3,
                        "<ON | OFF> [REDIRECT client-id] [PREFIX prefix [PREFIX prefix ...]] [BCAST] [OPTIN] [OPTOUT] [NOLOOP]")
                .noKeys()
                .ordinary(NETWORK_ONLY)
                .runs(self, TrackingCommands::tracking);
        group.connection("client|caching", 3, "<YES | NO>")
                .noKeys()
                .ordinary()
                .runs(TrackingCommands::caching);
        group.connection("client|getredir", 2, "")
                .noKeys()
                .ordinary()
                .runs(call -> call.reply().integer(Client.of(call).session().redirect()));
        group.connection("client|trackinginfo", 2, "")
                .noKeys()
                .ordinary()
                .runs(TrackingCommands::describe);
    }

    private void tracking(Call call) {
        call.reserve((long) call.count() * Caller.REGISTRATION_BYTES);
        long redirect = Tracker.NO_REDIRECT;
        var prefixes = new ArrayList<String>();
        var modes = EnumSet.noneOf(Mode.class);
        boolean noLoop = false;
        for (int i = 3; i < call.count(); i++) {
            switch (call.keyword(i)) {
                case "REDIRECT" -> redirect = parseRedirect(call, ++i, redirect);
                case "PREFIX" -> prefixes.add(Text.of(call.argument(++i)));
                case "BCAST", "OPTIN", "OPTOUT" -> modes.add(Mode.valueOf(call.keyword(i)));
                case "NOLOOP" -> noLoop = true;
                default -> throw CommandException.syntax();
            }
        }
        Client client = Client.of(call);
        Tracker previous = client.session().tracker();
        Tracker next = null;
        if (ClientCommands.choice(call, 2, "ON", "OFF")) {
            if (!modes.contains(Mode.BCAST) && !prefixes.isEmpty()) {
                throw new CommandException("ERR PREFIX option requires BCAST mode to be enabled");
            }
            Mode mode = chooseMode(modes, previous);
            next =
                    new Tracker(
                            mode,
                            previous == null ? new TreeSet<>() : previous.prefixes(),
                            redirect,
                            noLoop);
        }
        Execution.of(call).onUndo(() -> tracking.set(client, previous));
        tracking.set(client, next);
        if (next != null && next.mode() == Mode.BCAST) {
            Execution.of(call)
                    .onUndo(tracking.addPrefixes(client, newPrefixes(next.prefixes(), prefixes)));
        }
        call.reply().ok();
    }

    private long parseRedirect(Call call, int index, long earlier) {
        if (earlier != Tracker.NO_REDIRECT) {
            throw new CommandException("ERR A client can only redirect to a single other client");
        }
        long id = call.integer(index);
        Client target = clients.find(id);
        if (target == null) {
            throw new CommandException("ERR The client ID you want redirect to does not exist");
        }
        User user = Objects.requireNonNull(Client.of(call).session().user());
        if (!user.isUnrestricted() && !user.equals(target.session().user())) {
            throw new CommandException(
                    "NOPERM this user can only redirect to one of its own connections");
        }
        return id;
    }

    private static Mode chooseMode(Set<Mode> modes, @Nullable Tracker previous) {
        if (previous != null && (previous.mode() == Mode.BCAST) != modes.contains(Mode.BCAST)) {
            throw new CommandException("ERR You can't switch BCAST mode on/off" + SWITCH);
        }
        if (modes.size() > 1) {
            throw new CommandException(
                    modes.contains(Mode.BCAST)
                            ? "ERR OPTIN and OPTOUT are not compatible with BCAST"
                            : "ERR You can't specify both OPTIN mode and OPTOUT mode");
        }
        Mode mode = modes.stream().findAny().orElse(Mode.DEFAULT);
        if (previous != null
                && EnumSet.of(mode, previous.mode()).equals(EnumSet.of(Mode.OPTIN, Mode.OPTOUT))) {
            throw new CommandException("ERR You can't switch OPTIN/OPTOUT mode" + SWITCH);
        }
        return mode;
    }

    /**
     * Returns the prefixes to add, or fails if any overlap. If no prefix is provided, the empty
     * prefix is added, which matches all keys.
     */
    private static Set<String> newPrefixes(NavigableSet<String> existing, List<String> provided) {
        var added = new TreeSet<String>();
        for (String prefix : provided) {
            String other = overlapping(existing, prefix);
            if (other != null) {
                throw overlap(prefix, "an existing", other);
            }
            other = overlapping(added, prefix);
            if (other != null) {
                throw overlap(other, "another provided", prefix);
            }
            added.add(prefix);
        }
        return added.isEmpty() && !existing.contains("") ? Set.of("") : added;
    }

    /**
     * Returns a member of the set that overlaps the given prefix, or null. The members do not
     * overlap each other, so only the two neighbors in sort order need checking.
     */
    private static @Nullable String overlapping(NavigableSet<String> prefixes, String prefix) {
        String before = prefixes.floor(prefix);
        if (before != null && prefix.startsWith(before)) {
            return before;
        }
        String after = prefixes.ceiling(prefix);
        return after != null && after.startsWith(prefix) ? after : null;
    }

    private static CommandException overlap(String prefix, String kind, String other) {
        return new CommandException(
                String.format(
                        Locale.ROOT,
                        "ERR Prefix '%.128s' overlaps with %s prefix '%.128s'. Prefixes for a single client must not overlap.",
                        prefix,
                        kind,
                        other));
    }

    private static void caching(Call call) {
        Tracker tracker = Client.of(call).session().tracker();
        if (tracker == null) {
            throw new CommandException(
                    "ERR CLIENT CACHING can be called only when the client is in tracking mode with OPTIN or OPTOUT mode enabled");
        }
        Mode required = ClientCommands.choice(call, 2, "YES", "NO") ? Mode.OPTIN : Mode.OPTOUT;
        if (tracker.mode() != required) {
            throw new CommandException(
                    "ERR CLIENT CACHING "
                            + call.keyword(2)
                            + " is only valid when tracking is enabled in "
                            + required
                            + " mode.");
        }
        tracker.setOverridden(true);
        call.reply().ok();
    }

    private static void describe(Call call) {
        Tracker tracker = Client.of(call).session().tracker();
        List<String> flags = tracker == null ? List.of("off") : flags(tracker);
        Set<String> prefixes = tracker == null ? Set.of() : tracker.prefixes();
        ReplyBuffer reply = call.reply();
        reply.map(3);
        reply.bulk("flags");
        reply.set(flags.size());
        flags.forEach(reply::bulk);
        reply.bulk("redirect");
        reply.integer(Client.of(call).session().redirect());
        reply.bulk("prefixes");
        reply.array(prefixes.size());
        prefixes.forEach(reply::bulk);
    }

    private static List<String> flags(Tracker tracker) {
        var flags = new ArrayList<>(List.of("on"));
        if (tracker.mode() != Mode.DEFAULT) {
            flags.add(tracker.mode().name().toLowerCase(Locale.ROOT));
        }
        if (tracker.isOverridden()) {
            flags.add(tracker.mode() == Mode.OPTIN ? "caching-yes" : "caching-no");
        }
        if (tracker.isNoLoop()) {
            flags.add("noloop");
        }
        if (tracker.isRedirectBroken()) {
            flags.add("broken_redirect");
        }
        return flags;
    }
}
