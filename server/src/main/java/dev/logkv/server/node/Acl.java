package dev.logkv.server.node;

import dev.logkv.server.acl.Denial;
import dev.logkv.server.acl.User;
import dev.logkv.server.acl.UserSource;
import dev.logkv.server.acl.Users;
import dev.logkv.server.command.Call;
import dev.logkv.server.command.Command;
import dev.logkv.server.command.Flag;
import dev.logkv.server.connection.Client;
import dev.logkv.server.connection.Clients;
import dev.logkv.server.connection.Transaction;
import dev.logkv.server.connection.Transport;
import dev.logkv.server.measure.WallClock;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.spi.Shortage;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The server's access control list. It holds the current users, authenticates clients, checks their
 * requests, and logs denials.
 */
public final class Acl {

    /** Where a command comes from, which determines the error if it is denied. */
    public enum Origin {
        REQUEST,
        EXEC,
        SCRIPT
    }

    private static final System.Logger LOG = System.getLogger(Acl.class.getName());
    private static final Executor FILE_THREAD =
            task -> Thread.ofPlatform().daemon().name("logkv-acl").start(task);

    private final Clients clients;
    private final PubSub pubSub;
    private final WallClock clock;
    private final Executor loop;
    private final UserSource source;
    private final DenialLog log = new DenialLog();
    private volatile Users users;

    /**
     * The latest load or save of the ACL file. Each access waits for the previous access, so that
     * older contents never overwrite newer contents.
     */
    private CompletableFuture<?> fileAccess = CompletableFuture.completedFuture(true);

    Acl(UserSource source, Clients clients, PubSub pubSub, WallClock clock, Executor loop) {
        this.clients = clients;
        this.pubSub = pubSub;
        this.clock = clock;
        this.loop = loop;
        this.source = source;
        users = source.read();
    }

    /** Returns the current users. Any thread may call this. */
    public Users users() {
        return users;
    }

    /** Replaces the users. Connections keep their old permissions until {@link #updateClients}. */
    public void setUsers(Users next) {
        users = next;
    }

    public UserSource source() {
        return source;
    }

    /** Returns whether the users come from a file. Any thread may call this. */
    public boolean hasFile() {
        return source.hasFile();
    }

    public DenialLog log() {
        return log;
    }

    /** Returns the user of a new connection, or null if it must authenticate. */
    public @Nullable User initialUser(Transport transport) {
        return transport.isInProcess() ? User.UNRESTRICTED : users.anonymous();
    }

    /** Changes a client's user, or fails. An in-process session remains unrestricted. */
    public void authenticate(Call call, byte[] name, byte[] password) {
        Client client = Client.of(call);
        User user = users.authenticate(name, password);
        if (user == null) {
            // Do not log an unknown user name: it may be a misplaced password.
            User known = users.find(name);
            recordOf(
                            client,
                            new Denial(Denial.Reason.AUTH, call.keyword(0), 0),
                            Origin.REQUEST,
                            known == null ? "(unknown)" : known.name())
                    .run();
            throw new CommandException(
                    "WRONGPASS invalid username-password pair or user is disabled.");
        }
        if (!client.transport().isInProcess()) {
            client.session().setUser(user);
        }
    }

    /** Fails unless a client may run a request, whose arity has been checked. */
    public void authorize(Client client, Command command, byte[][] request, Origin origin) {
        authorize(client, command, request, origin, Runnable::run);
    }

    /**
     * Throws unless a client may run a request, whose arity has been checked.
     *
     * @param recorder receives the task that logs a denial, and may delay or drop it
     */
    public void authorize(
            Client client, Command command, byte[][] request, Origin origin, Executor recorder) {
        User user = client.session().user();
        if (user == null) {
            if (!command.has(Flag.NO_AUTH)) {
                throw new CommandException("NOAUTH Authentication required.");
            }
            return;
        }
        int database = client.session().database();
        Transaction transaction = client.session().transaction();
        if (transaction != null && origin == Origin.REQUEST) {
            database = transaction.databaseAfter(database);
        }
        Denial denial = user.check(command, request, database);
        if (denial != null) {
            recorder.execute(recordOf(client, denial, origin, user.name()));
            throw new CommandException(
                    switch (origin) {
                        case REQUEST -> denial.reply();
                        case EXEC -> denial.replyInTransaction();
                        case SCRIPT -> denial.replyInScript();
                    });
        }
    }

    /**
     * Reads the ACL file on another thread, and then replaces all users atomically. A failure
     * changes nothing. Unlike {@code ACL SETUSER}, this also disconnects the clients of disabled
     * users.
     */
    public CompletableFuture<Users> reload(Client requester) {
        CompletableFuture<Users> result =
                fileAccess
                        .handleAsync((_, _) -> source.read(), FILE_THREAD)
                        .thenApplyAsync(
                                next -> {
                                    users = next;
                                    updateClients(next, requester, User::isEnabled);
                                    LOG.log(System.Logger.Level.INFO, "reloaded the ACL file");
                                    return next;
                                },
                                loop);
        fileAccess = result;
        return result;
    }

    /** Writes the users to the file, on another thread. */
    public CompletableFuture<Users> save() {
        CompletableFuture<Users> result =
                fileAccess
                        // Read the users on the event loop, so that no transaction is half applied.
                        .handleAsync((_, _) -> users, loop)
                        .thenApplyAsync(
                                saved -> {
                                    source.write(saved);
                                    LOG.log(System.Logger.Level.INFO, "saved the ACL file");
                                    return saved;
                                },
                                FILE_THREAD);
        fileAccess = result;
        return result;
    }

    /**
     * Gives each connection its new permissions. It disconnects clients whose user is gone, and
     * subscribers that have lost access to a channel.
     *
     * @param requester the client that changed the users; if affected, it is logged out instead of
     *     being disconnected, so that it gets its reply
     * @param stays selects the users whose connections may stay
     */
    public void updateClients(Users next, Client requester, Predicate<User> stays) {
        // Retry after an OutOfMemoryError, because no client may keep its former permissions.
        Shortage.outlast(each -> updateEach(each, requester, stays), next);
    }

    private void updateEach(Users next, Client requester, Predicate<User> stays) {
        for (Client client : clients.active()) {
            if (!client.session().isAuthenticated() || client.transport().isInProcess()) {
                continue;
            }
            User user = next.find(client.session().userName());
            if (user != null && stays.test(user) && keepsSubscriptions(client, user)) {
                client.session().setUser(user);
            } else if (client.equals(requester)) {
                client.session().setUser(null);
                clients.resetSession(client);
            } else {
                clients.kill(client);
            }
        }
    }

    private boolean keepsSubscriptions(Client client, User user) {
        return Stream.of(pubSub.channels(), pubSub.shardChannels())
                        .flatMap(kind -> kind.namesOf(client).stream())
                        .allMatch(channel -> user.maySubscribe(channel, false))
                && pubSub.patterns().namesOf(client).stream()
                        .allMatch(pattern -> user.maySubscribe(pattern, true));
    }

    private Runnable recordOf(Client client, Denial denial, Origin origin, String user) {
        String context =
                switch (origin) {
                    case REQUEST -> client.session().transaction() == null ? "toplevel" : "multi";
                    case EXEC -> "multi";
                    case SCRIPT -> "lua";
                };
        long now = clock.read(System.nanoTime());
        var event = new DenialLog.Event(denial.reason(), context, denial.object(), user);
        String description = DenialLog.abbreviate(ClientDescription.of(client, pubSub, now));
        return () -> log.add(event, now, description);
    }
}
