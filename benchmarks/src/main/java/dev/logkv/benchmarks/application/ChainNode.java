package dev.logkv.benchmarks.application;

import static dev.logkv.benchmarks.application.Column.ACCOUNTS;
import static dev.logkv.benchmarks.application.Column.BODIES;
import static dev.logkv.benchmarks.application.Column.NODES;

import dev.logkv.benchmarks.application.Storage.Put;
import dev.logkv.benchmarks.application.Storage.View;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Imitates the node of a blockchain, which imports blocks and answers queries about recent states.
 * Every read is checked. The sizes of the state are in proportion to the number of blocks.
 */
final class ChainNode {

    private static final int ACCOUNTS_PER_BLOCK = 20;
    private static final int NODES_PER_BLOCK = 5;
    private static final int PUTS_PER_FIRST_COMMIT = 1_000;

    private static final int SNAPSHOTS_MAX = 512;
    private static final int ACCOUNT_READS = 200;
    private static final int ACCOUNT_WRITES = 100;
    private static final int NODE_WRITES = 300;
    private static final int FLOORS = 5;
    private static final int OLD_READS = 20;
    private static final int OLD_SCANS = 5;
    private static final int SCAN_ENTRIES = 50;

    /** This share of the reads and writes goes to the {@link #HOT_KEYS} of each column. */
    private static final double HOT_SHARE = 0.45;

    private static final int HOT_KEYS = 256;

    /** A prime, so that its multiples visit every number once, in scattered order. */
    private static final long STRIDE = 2_147_483_647;

    /** The state before a block, and the accounts that the block has changed. */
    private record Past(View view, List<Integer> changed) {}

    private final SplittableRandom random = new SplittableRandom(1);
    private final Contents accounts;
    private final Contents nodes;
    private final Contents bodies;
    private final int[] accountVersions;
    private final int[] nodeVersions;

    /** The open snapshots, oldest first. */
    private final Deque<Past> recent = new ArrayDeque<>();

    /** The versions of the accounts in the oldest snapshot. */
    private final int[] oldVersions;

    ChainNode(int blocks) {
        accounts = new Contents(ACCOUNTS, blocks * ACCOUNTS_PER_BLOCK);
        nodes = new Contents(NODES, blocks * NODES_PER_BLOCK);
        bodies = new Contents(BODIES, blocks);
        accountVersions = new int[accounts.count()];
        nodeVersions = new int[nodes.count()];
        oldVersions = new int[accounts.count()];
    }

    /** Writes the first state to an empty store, and imports all blocks. */
    void run(Storage storage) {
        fill(storage, accounts);
        fill(storage, nodes);
        try {
            for (int block = 0; block < bodies.count(); block++) {
                importBlock(storage, block);
                queryLatest(storage);
                queryOldest();
                if (recent.size() == SNAPSHOTS_MAX) {
                    closeOldest();
                }
            }
        } finally {
            recent.forEach(past -> past.view().close());
        }
    }

    /** Checks every entry of a store after {@link #run}. */
    void checkAll(Storage storage) {
        try (View view = storage.snapshot()) {
            int all = Integer.MAX_VALUE;
            accounts.check(view.scan(ACCOUNTS, new byte[0], all), 0, all, accountVersions);
            nodes.check(view.scan(NODES, new byte[0], all), 0, all, nodeVersions);
            for (int number = 0; number < bodies.count(); number++) {
                bodies.check(view.get(BODIES, bodies.key(number)), number, 0);
            }
        }
    }

    private static void fill(Storage storage, Contents contents) {
        var puts = new ArrayList<Put>();
        for (int i = 0; i < contents.count(); i++) {
            puts.add(contents.put(scatter(i, contents), 0));
            if (puts.size() == PUTS_PER_FIRST_COMMIT || i == contents.count() - 1) {
                storage.commit(puts);
                puts.clear();
            }
        }
    }

    private void importBlock(Storage storage, int block) {
        var past = new Past(storage.snapshot(), new ArrayList<>());
        recent.addLast(past);
        for (int i = 0; i < ACCOUNT_READS; i++) {
            read(past.view(), pick(accounts), accountVersions);
        }

        var puts = new ArrayList<Put>();
        for (int i = 0; i < ACCOUNT_WRITES; i++) {
            int number = pick(accounts);
            past.changed().add(number);
            puts.add(accounts.put(number, ++accountVersions[number]));
        }
        for (int i = 0; i < NODE_WRITES; i++) {
            int number = pick(nodes);
            puts.add(nodes.put(number, ++nodeVersions[number]));
        }
        puts.add(bodies.put(scatter(block, bodies), 0));
        storage.commit(puts);
    }

    private void queryLatest(Storage storage) {
        for (int i = 0; i < FLOORS; i++) {
            int number = random.nextInt(accounts.count());
            accounts.check(
                    storage.floor(ACCOUNTS, accounts.keyAfter(number)),
                    number,
                    accountVersions[number]);
        }
    }

    private void queryOldest() {
        View oldest = recent.getFirst().view();
        for (int i = 0; i < OLD_READS; i++) {
            read(oldest, pickHot(accounts), oldVersions);
        }
        for (int i = 0; i < OLD_SCANS; i++) {
            int first = random.nextInt(accounts.count());
            accounts.check(
                    oldest.scan(ACCOUNTS, accounts.key(first), SCAN_ENTRIES),
                    first,
                    SCAN_ENTRIES,
                    oldVersions);
        }
    }

    private void closeOldest() {
        Past oldest = recent.removeFirst();
        oldest.view().close();
        oldest.changed().forEach(number -> oldVersions[number]++);
    }

    private void read(View view, int number, int[] versions) {
        accounts.check(view.get(ACCOUNTS, accounts.key(number)), number, versions[number]);
    }

    private int pick(Contents contents) {
        return random.nextDouble() < HOT_SHARE
                ? pickHot(contents)
                : random.nextInt(contents.count());
    }

    private int pickHot(Contents contents) {
        return scatter(random.nextInt(HOT_KEYS), contents);
    }

    private static int scatter(int index, Contents contents) {
        return (int) (index * STRIDE % contents.count());
    }
}
