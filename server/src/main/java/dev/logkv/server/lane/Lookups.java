package dev.logkv.server.lane;

import dev.logkv.CacheMiss;
import dev.logkv.server.command.Command;
import dev.logkv.server.command.CommandTable;
import dev.logkv.server.command.Flag;
import dev.logkv.server.command.Members;
import dev.logkv.server.connection.Client;
import dev.logkv.server.connection.ClientState.Queued;
import dev.logkv.server.connection.Request.Run;
import dev.logkv.server.connection.Transaction;
import dev.logkv.server.keyspace.Database;
import dev.logkv.server.keyspace.Elements;
import dev.logkv.server.keyspace.Keyspace;
import dev.logkv.server.spi.Shortage;
import dev.logkv.server.storage.StoredRead;
import java.io.Serial;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Looks up the keys of a round's next requests together, before they run: first the keys' entries,
 * and then the {@link Members} that the requests name. The waits for memory thus overlap, and the
 * handlers find the results in the overlay. A request whose data is on disk parks without running.
 *
 * <p>The results are stored data only, so a wrong guess costs time but changes no reply.
 */
final class Lookups {
    /** Stands for the miss of a request that has not run. Its loads are in {@link #takeLoads}. */
    static final class Foreseen extends CacheMiss {
        @Serial private static final long serialVersionUID = 1;

        @Override
        public void load() {}
    }

    /** A batch takes no further client after this many reads, so it stays in the CPU cache. */
    private static final int BATCH_READS = 128;

    /**
     * A command that a client has sent.
     *
     * @param isQueued whether it runs with the next {@code EXEC}
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Wish(
            Client client, Command command, byte[][] arguments, int database, boolean isQueued) {}

    /** A read, and the command that needs it. */
    private record Need(Wish wish, StoredRead read, boolean isEntry) {}

    /** A command, and the work that brings some of its data into memory. */
    private record Load(Wish wish, Runnable work) {}

    private final Keyspace keyspace;
    private final Backend backend;
    private final CommandTable commands;
    private final Rehearsals rehearsals;
    private final int readsMax;

    private final List<Need> needs = new ArrayList<>();
    private final Map<Client, List<Load>> loads = new HashMap<>();

    /** How many of the next turns the last batch covers. */
    private int turnsCovered;

    // The state that the client will have after the requests added so far.
    private int database;
    private boolean isQueueing;

    /** The limit is that of the reads in one batch. */
    Lookups(
            Keyspace keyspace,
            Backend backend,
            CommandTable commands,
            Rehearsals rehearsals,
            int readsMax) {
        this.keyspace = keyspace;
        this.backend = backend;
        this.commands = commands;
        this.rehearsals = rehearsals;
        this.readsMax = readsMax;
    }

    void endRound() {
        turnsCovered = 0;
        loads.clear();
    }

    /** Looks up the keys of the first clients in a queue, unless those of the first are known. */
    void beforeTurn(Collection<Client> queue, int requestsMax) {
        if (turnsCovered == 0 && backend.store() != null) {
            try {
                lookUp(queue, requestsMax);
            } catch (RuntimeException e) {
                Shortage.rethrow(e); // after any other, a command meets it again and reports it
            } finally {
                needs.clear();
            }
        }
        turnsCovered = Math.max(0, turnsCovered - 1);
    }

    /** Returns whether some data of a client's next request is known to be on disk. */
    @SuppressWarnings("ReferenceEquality") // the arguments identify a request
    boolean isOnDisk(Client client, Run request) {
        if (loads.isEmpty()) {
            return false;
        }
        boolean runsQueued = request.command().has(Flag.RUNS_TRANSACTION);
        for (Load load : loads.getOrDefault(client, List.of())) {
            if (load.wish().isQueued()
                    ? runsQueued
                    : load.wish().arguments() == request.arguments()) {
                return true;
            }
        }
        return false;
    }

    /** Removes the loads for all known requests of a client, and passes them on. */
    void takeLoads(Client client, Consumer<Runnable> target) {
        List<Load> taken = loads.remove(client);
        if (taken != null) {
            taken.forEach(load -> target.accept(load.work()));
        }
    }

    private void lookUp(Collection<Client> queue, int requestsMax) {
        keyspace.overlay().trimReads();
        for (Client client : queue) {
            if (needs.size() >= BATCH_READS || turnsCovered == BATCH_READS) {
                break;
            }
            turnsCovered++;
            if (client.state() instanceof Queued && client.session().isAuthenticated()) {
                planEntries(client, requestsMax);
            }
        }
        keyspace.overlay().readPlanned();
        planMembers();
        keyspace.overlay().readPlanned();
        for (Need need : needs) {
            if (need.read().isOnDisk()) {
                addLoad(need);
            }
        }
    }

    private void planEntries(Client client, int requestsMax) {
        if (!loads.isEmpty()) {
            loads.remove(client);
        }
        database = client.session().database();
        isQueueing = client.session().transaction() != null;
        Run first = client.input().pendingRun();
        boolean continues = first == null || plan(client, first.command(), first.arguments());
        if (continues && client.input().queuedBytes() > 0 && Prefetch.mayParseAhead(client)) {
            int count = requestsMax - (client.input().hasPending() ? 1 : 0);
            client.input().peek(count, arguments -> plan(client, arguments));
        }
    }

    private boolean plan(Client client, byte[][] arguments) {
        Command command = commands.findIfValid(arguments);
        return command == null || plan(client, command, arguments);
    }

    /** Returns whether the client's next request should be planned too. */
    private boolean plan(Client client, Command command, byte[][] arguments) {
        if (command.has(Flag.RUNS_TRANSACTION)) {
            Transaction transaction = client.session().transaction();
            if (transaction != null && isQueueing) {
                planQueued(client, transaction);
            }
            isQueueing = false;
        } else if (command.has(Flag.BEGINS_TRANSACTION)) {
            isQueueing = true;
        } else if (command.has(Flag.SELECTS_DATABASE)) {
            database = Prefetch.selected(arguments, database);
        } else {
            planKeys(new Wish(client, command, arguments, database, isQueueing));
        }
        return needs.size() < readsMax && !Prefetch.changesLimits(command);
    }

    private void planQueued(Client client, Transaction transaction) {
        for (Transaction.Queued queued : transaction) {
            if (!plan(client, queued.command(), queued.request())) {
                return;
            }
        }
    }

    private void planKeys(Wish wish) {
        Database selected = keyspace.database(wish.database());
        for (byte[] name : Step.keysOf(wish.command(), wish.arguments())) {
            if (needs.size() < readsMax) {
                add(wish, selected.plan(name), true);
            }
        }
    }

    @SuppressWarnings("ReferenceEquality") // the overlay plans one read for each key
    private void planMembers() {
        StoredRead entry = null;
        Elements elements = null;
        for (int i = 0, entries = needs.size(); i < entries; i++) {
            Need need = needs.get(i);
            Wish wish = need.wish();
            Members members = wish.command().members();
            if (members == null || need.read().isOnDisk()) {
                continue;
            }
            if (need.read() != entry) {
                entry = need.read();
                elements = keyspace.database(wish.database()).elementsAt(entry);
            }
            if (elements != null) {
                for (byte[] member : members.positions().keysOf(wish.arguments())) {
                    if (needs.size() < readsMax) {
                        add(
                                wish,
                                elements.plan(members.elementKey().apply(keyspace, member)),
                                false);
                    }
                }
            }
        }
    }

    private void add(Wish wish, @Nullable StoredRead read, boolean isEntry) {
        if (read != null) {
            needs.add(new Need(wish, read, isEntry));
        }
    }

    /** The further reads of a command depend on its key's entry, so only a rehearsal finds them. */
    private void addLoad(Need need) {
        Wish wish = need.wish();
        Step step = Step.ahead(wish.command(), wish.arguments(), wish.client(), wish.database());
        if (step == null) {
            return;
        }
        boolean rehearses =
                need.isEntry()
                        && step.isRehearsable()
                        && !step.isShallow()
                        && step.keys().size() == 1;
        loads.computeIfAbsent(wish.client(), _ -> new ArrayList<>())
                .add(new Load(wish, rehearses ? rehearsals.ahead(step) : need.read()::load));
    }
}
