package dev.logkv.server.lane;

import dev.logkv.CacheMiss;
import dev.logkv.server.command.Command;
import dev.logkv.server.command.CommandTable;
import dev.logkv.server.command.Members;
import dev.logkv.server.connection.AwaitedData;
import dev.logkv.server.connection.Client;
import dev.logkv.server.connection.ClientState.Queued;
import dev.logkv.server.connection.Parsed;
import dev.logkv.server.keyspace.Elements;
import dev.logkv.server.keyspace.Keyspace;
import dev.logkv.server.rank.Division;
import dev.logkv.server.spi.Shortage;
import dev.logkv.server.storage.Cell;
import java.io.Serial;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Looks up the keys of a round's next requests together, before they run: first the keys' entries,
 * and then the {@link Members} that the requests name. The waits for memory thus overlap, and the
 * handlers find the results in the overlay. A request whose data is on disk parks without running.
 * The first request of a turn also parks if a later one's data is on disk, because a client that
 * parks in the middle of a turn makes all others wait.
 *
 * <p>A handler uses a result only in the database or collection for which it was planned, and below
 * the pending writes. A wrong guess thus costs time but changes no reply.
 */
final class Lookups {
    /** Stands for the miss of a request that has not run. Its {@link AwaitedData} has the loads. */
    static final class Foreseen extends CacheMiss {
        @Serial private static final long serialVersionUID = 1;

        @Override
        public void load() {}
    }

    /** A batch takes no further client after this many reads, so it stays in the CPU cache. */
    private static final int BATCH_READS = 128;

    /**
     * A read, and the command that needs it.
     *
     * @param first the first request of its turn
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Need(
            Client client,
            Parsed first,
            Parsed request,
            Command command,
            byte[][] arguments,
            int database,
            Cell cell,
            boolean isMember) {}

    private final Keyspace keyspace;
    private final Backend backend;
    private final CommandTable commands;
    private final Rehearsals rehearsals;
    private final int readsMax;
    private final Pipeline.Visitor planner = this::plan;

    private final List<Need> needs = new ArrayList<>();

    /** The data that requests await. It is cleared after the round, which may not run them all. */
    private final List<AwaitedData> awaited = new ArrayList<>();

    /** The first request of the turn that is being planned, or null before it is visited. */
    private @Nullable Parsed firstOfTurn;

    /** How many of the next turns the last batch covers. */
    private int turnsCovered;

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

    /** Returns the miss that the lookups have foreseen for a request, or null. */
    @Nullable CacheMiss missOf(Parsed request) {
        AwaitedData data = request.awaited();
        if (data == null) {
            return null;
        }
        return data.isOnDisk(keyspace) ? new Foreseen() : data.division(keyspace);
    }

    void endRound() {
        turnsCovered = 0;
        awaited.forEach(AwaitedData::clear);
        awaited.clear();
    }

    /**
     * Looks up the keys of the first clients in a queue, unless those of the first are known. For a
     * turn that resumes, it looks up only the next part.
     */
    void beforeTurn(Queue<Client> queue) {
        boolean resumes = queue.element().isMidTurn();
        turnsCovered = resumes ? 0 : turnsCovered;
        if (turnsCovered == 0 && backend.store() != null) {
            try {
                lookUp(resumes ? List.of(queue.element()) : queue);
            } catch (RuntimeException e) {
                Shortage.rethrow(e); // after any other, a command meets it again and reports it
            } finally {
                needs.clear();
                firstOfTurn = null;
            }
        }
        turnsCovered = Math.max(0, turnsCovered - 1);
    }

    /** Returns whether a client's planned turn has a command that may write. */
    boolean turnMayWrite(Client client) {
        boolean[] mayWrite = {false};
        Pipeline.walk(
                client,
                commands,
                (_, _, command, _, _) -> {
                    mayWrite[0] = command.mayWrite();
                    return !mayWrite[0];
                });
        return mayWrite[0];
    }

    private void lookUp(Collection<Client> queue) {
        keyspace.overlay().trimReads();
        for (Client client : queue) {
            if (needs.size() >= BATCH_READS || turnsCovered == BATCH_READS) {
                break;
            }
            turnsCovered++;
            if (client.state() instanceof Queued) {
                firstOfTurn = null;
                client.input().planTurn();
                Pipeline.walk(client, commands, planner);
            }
        }
        keyspace.overlay().readPlanned();
        // On a follower, a parked pipeline does not block other clients. Its snapshot may also
        // hold only a part of a large command, so a new tree could get a wrong size.
        if (!backend.isFollower()) {
            prepareRanks();
        }
        planMembers();
        keyspace.overlay().readPlanned();
        for (Need need : needs) {
            if (need.cell().isOnDisk()) {
                addLoad(need);
            }
        }
    }

    private boolean plan(
            Client client, Parsed request, Command command, byte[][] arguments, int database) {
        Parsed first = firstOfTurn == null ? request : firstOfTurn;
        firstOfTurn = first;
        request.setAwaited(null); // this batch replaces the findings of any earlier batch
        for (byte[] name : Step.keysOf(command, arguments)) {
            if (needs.size() >= readsMax) {
                break;
            }
            int slot = request.slotOf(name);
            if (keyspace.slots().contains(slot)) {
                Cell cell = keyspace.database(database).plan(name, slot);
                needs.add(
                        new Need(
                                client, first, request, command, arguments, database, cell, false));
            }
        }
        return needs.size() < readsMax;
    }

    @SuppressWarnings("ReferenceEquality") // the overlay has one cell for each key
    private void planMembers() {
        Cell entry = null;
        Elements elements = null;
        for (int i = 0, entries = needs.size(); i < entries; i++) {
            Need need = needs.get(i);
            Members members = need.command().members();
            if (members == null || need.cell().isOnDisk()) {
                continue;
            }
            if (need.cell() != entry) {
                entry = need.cell();
                elements = keyspace.database(need.database()).elementsAt(entry);
            }
            for (byte[] member : members.positions().keysOf(need.arguments())) {
                if (elements == null || needs.size() >= readsMax) {
                    break;
                }
                Cell cell = elements.plan(members.elementKey().apply(keyspace, member));
                needs.add(
                        new Need(
                                need.client(),
                                need.first(),
                                need.request(),
                                need.command(),
                                need.arguments(),
                                need.database(),
                                cell,
                                true));
            }
        }
    }

    /** Parks a turn before it begins if one of its later requests would wait for a rank tree. */
    @SuppressWarnings("ReferenceEquality") // the overlay has one cell for each key
    private void prepareRanks() {
        Cell prepared = null;
        for (Need need : needs) {
            Cell entry = need.cell();
            if (need.command().needsRanks(need.arguments())
                    && need.request() != need.first()
                    && entry != prepared
                    && !entry.isOnDisk()) {
                try {
                    keyspace.database(need.database()).prepareRanks(entry);
                    prepared = entry;
                } catch (Division.Pending pending) {
                    awaitedBy(need.first()).await(pending);
                } catch (CacheMiss _) {
                    prepared = entry; // only a key list is missing
                }
            }
        }
    }

    /** The further reads of a command depend on its key's entry, so only a rehearsal finds them. */
    private void addLoad(Need need) {
        Step step = Step.ahead(need.command(), need.arguments(), need.client(), need.database());
        if (step != null) {
            boolean rehearses = !need.isMember() && step.readsFurther() && step.keys().size() == 1;
            awaitedBy(need.request())
                    .addLoad(rehearses ? rehearsals.ahead(step) : need.cell().loader());
            if (Parking.mayParkForOthers(need.client().input().pendingRun())) {
                awaitedBy(need.first()).markPrecedesLoads();
            }
        }
    }

    private AwaitedData awaitedBy(Parsed request) {
        AwaitedData data = request.awaited();
        if (data == null) {
            data = new AwaitedData(keyspace);
            awaited.add(data);
            request.setAwaited(data);
        }
        return data;
    }
}
