package dev.logkv.server.lane;

import dev.logkv.engine.serving.CacheMiss;
import dev.logkv.server.command.Command;
import dev.logkv.server.command.CommandTable;
import dev.logkv.server.command.Members;
import dev.logkv.server.connection.AwaitedData;
import dev.logkv.server.connection.Client;
import dev.logkv.server.connection.Parsed;
import dev.logkv.server.keyspace.Elements;
import dev.logkv.server.keyspace.Keyspace;
import dev.logkv.server.rank.Division;
import dev.logkv.server.spi.Shortage;
import dev.logkv.server.storage.Cell;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Looks up the keys of many queued requests in one batch before they run, so that the CPU cache
 * misses overlap. It first reads the keys' entries, and then the {@link Members} that the requests
 * name. The overlay caches the results, and the handlers find them there with ordinary reads.
 *
 * <p>The lookups also reveal which data is on disk. A request that needs such data <i>parks</i>
 * without running: it waits while loader threads read the data (see {@link Parking}). A <i>turn</i>
 * is a short pipeline that no other client may interrupt, so parking in the middle of a turn makes
 * all clients wait. The first request of a turn therefore parks for the later requests too.
 *
 * <p>The lookups only predict what the handlers will read. Results are cached under their full
 * store key, and pending writes take precedence, so a wrong prediction costs time but changes no
 * reply.
 */
final class Lookups {

    /**
     * No further client is added to a batch with this many reads, so that the results fit in the
     * CPU cache.
     */
    private static final int BATCH_READS = 128;

    /**
     * A planned read of a key or a member, and the command that needs it.
     *
     * @param first the first request of the turn that contains the command
     * @param request the command's own request, or the {@code EXEC} that runs it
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

    /** All {@link AwaitedData} of this round, kept in order to clear it when the round ends. */
    private final List<AwaitedData> awaited = new ArrayList<>();

    /** The first request of the turn that is being planned, or null before it is visited. */
    private @Nullable Parsed firstOfTurn;

    /** How many of the next turns the last batch covers. */
    private int turnsCovered;

    /**
     * Creates the lookups of one lane.
     *
     * @param readsMax the most reads in one batch
     */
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
        awaited.forEach(AwaitedData::clear);
        awaited.clear();
    }

    /**
     * Runs a batch for the clients at the front of the queue, unless the previous batch has covered
     * the first client. For an interrupted turn, the batch covers only that turn's next {@link
     * Pipeline#PART_REQUESTS_MAX} requests.
     */
    void beforeTurn(Turn next, Collection<Turn> queue) {
        boolean resumes = next.client().isMidTurn();
        turnsCovered = resumes ? 0 : turnsCovered;
        if (turnsCovered == 0 && backend.store() != null) {
            try {
                lookUp(resumes ? List.of(next) : queue);
            } catch (RuntimeException e) {
                // Rethrow only a lack of memory. A command hits any other failure again, and
                // reports it.
                Shortage.rethrow(e);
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

    private void lookUp(Collection<Turn> queue) {
        keyspace.overlay().trimReads();
        for (Turn turn : queue) {
            Client client = turn.client();
            if (needs.size() >= BATCH_READS || turnsCovered == BATCH_READS) {
                break;
            }
            turnsCovered++;
            if (client.isQueued()) {
                firstOfTurn = null;
                client.input().planTurn();
                Pipeline.walk(client, commands, planner);
            }
        }
        keyspace.overlay().readPlanned();
        // Followers do not prepare rank trees. There is no need, since a parked pipeline blocks no
        // other client on a follower. Also, a follower's snapshot may contain only part of a large
        // command, which would give a new tree a wrong size.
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

    /**
     * Adds a command's keys to the batch, except those of other shards. Returns whether the batch
     * has room for more.
     */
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

    /**
     * Adds the members that the commands name to the batch, once their keys' entries have been
     * read.
     */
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
                    // The tree is built. Only the read of one leaf's keys has missed the cache.
                    prepared = entry;
                }
            }
        }
    }

    /**
     * Gives a request the task that loads a key or member from disk. If the command's further reads
     * depend on the key's entry, the task is a dry run of the command; see {@link Rehearsals}.
     */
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
