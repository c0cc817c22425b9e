package dev.logkv.server.lane;

import dev.logkv.Range;
import dev.logkv.server.connection.Client;
import dev.logkv.server.connection.Outbox;
import dev.logkv.server.keyspace.Keyspace;
import dev.logkv.server.keyspace.Layout;
import dev.logkv.server.measure.WallClock;
import dev.logkv.server.resp.Text;
import dev.logkv.server.storage.BucketView;
import dev.logkv.server.storage.Bytes;
import dev.logkv.server.storage.Scan;
import dev.logkv.server.type.list.Receipt;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Delivers the elements of blocking pops at least once. A leader replies only after the commit, so
 * its death in between would lose an element, which job queues treat as a lost job.
 *
 * <p>The pop therefore commits with a {@link Receipt}. The client <i>confirms</i> the reply with
 * its next request, or by letting {@link #CONFIRM_MILLIS} pass, and a later round then deletes the
 * receipt. After a failover, the leader undoes the pop of every receipt that is left. If the client
 * did get the reply, the element is delivered twice.
 */
final class Deliveries implements Chore {
    /** The key prefix of stored receipts. Part of the disk format: never change. */
    private static final byte[] PREFIX = Text.bytes("receipt");

    /**
     * The time after which a sent reply counts as confirmed without a further request. It lets a
     * client save the element over another connection, as Celery does. With a longer time, a
     * failover would redeliver more jobs that are already running.
     */
    private static final long CONFIRM_MILLIS = 500;

    /**
     * A pop's reply that has been passed to the client's transport.
     *
     * @param end the offset at which the reply ends in the client's output stream
     * @param request the number of the client's last request at that time
     * @param millis when the commit ended, which may be long after the time of its round
     */
    private record Sent(Client client, long end, long request, long millis) {
        boolean isConfirmed(long now) {
            return hasContinued()
                    || (client.output().hasSent(end) && Math.abs(now - millis) >= CONFIRM_MILLIS);
        }

        boolean hasContinued() {
            return client.output().hasSent(end) && client.session().requestNumber() > request;
        }
    }

    private final Outbox outbox;
    private final Keyspace keyspace;
    private final Parking parking;
    private final WallClock clock;
    private final long roundBytesMax;

    // By receipt key: the replies that await confirmation, and the pops that must be undone.
    private final Map<Bytes, Sent> sent = new HashMap<>();
    private final TreeSet<Bytes> undelivered = new TreeSet<>();

    /** The serial number for receipt keys. It starts at random, so that leaders' keys differ. */
    private long serial = new SplittableRandom().nextLong(Long.MAX_VALUE / 2);

    private boolean needsScan = true;

    /** Before a planned handover, completes once no receipt awaits confirmation; otherwise null. */
    private volatile @Nullable CompletableFuture<Boolean> drained;

    Deliveries(
            Keyspace keyspace,
            Outbox outbox,
            Parking parking,
            WallClock clock,
            long roundBytesMax) {
        this.keyspace = keyspace;
        this.outbox = outbox;
        this.parking = parking;
        this.clock = clock;
        this.roundBytesMax = roundBytesMax;
    }

    /** Begins a drain, during which no pop with a receipt may run, or ends it with null. */
    void setDrain(@Nullable CompletableFuture<Boolean> next) {
        drained = next;
    }

    boolean isDraining() {
        return drained != null;
    }

    /** Stores a receipt as part of the running command, and returns its key. */
    Bytes store(byte[] receipt) {
        byte[] id = Bytes.concat(Bytes.ofLong(keyspace.now()), Bytes.ofLong(serial++));
        byte[] key = Bytes.concat(PREFIX, id);
        state().put(key, receipt);
        return new Bytes(key);
    }

    /**
     * Starts awaiting confirmation of the reply just queued, once its commit succeeds. After a
     * failed commit, {@link #scan} finds the receipt if it was stored anyway.
     */
    void track(Bytes key, Client client) {
        outbox.afterCommit(error -> {
            if (error == null) {
                committed(key, client);
            }
        });
    }

    private void committed(Bytes key, Client client) {
        if (client.output().isClosing()) {
            undelivered.add(key);
        } else {
            long end = client.output().writtenBytes();
            long now = clock.read(System.nanoTime());
            sent.put(key, new Sent(client, end, client.session().requestNumber(), now));
        }
    }

    /**
     * Schedules a scan for unknown receipts, as after a failover. Replies not followed by another
     * request now count as undelivered, because the client may have failed to save the element.
     */
    @Override
    public void distrust() {
        sent.values().removeIf(reply -> !reply.hasContinued());
        needsScan = true;
    }

    /** Deletes the receipts of confirmed replies, and undoes the undelivered pops. */
    @Override
    public void beginRound(Dispatcher dispatcher) {
        if (needsScan) {
            needsScan = !run(dispatcher, this::scan);
        }
        if (!sent.isEmpty()) {
            deleteDelivered(dispatcher);
        } else {
            Optional.ofNullable(drained).ifPresent(drain -> drain.complete(true));
        }
        // The last pop is undone first, which restores the order of a list.
        while (!undelivered.isEmpty() && keyspace.overlay().bytes() < roundBytesMax) {
            byte[] key = undelivered.removeLast().array();
            run(dispatcher, () -> undo(key));
        }
    }

    private void scan() {
        try (Scan scan = state().scan(Range.prefix(PREFIX))) {
            while (scan.next()) {
                var key = new Bytes(scan.key());
                if (!sent.containsKey(key)) {
                    undelivered.add(key);
                }
            }
        }
    }

    private void deleteDelivered(Dispatcher dispatcher) {
        List<Bytes> delivered = new ArrayList<>();
        sent.forEach((key, reply) -> {
            if (reply.isConfirmed(clock.lastMillis())) {
                delivered.add(key);
            }
        });
        if (run(dispatcher, () -> delivered.forEach(key -> state().delete(key.array())))) {
            outbox.afterCommit(error -> {
                if (error == null) {
                    delivered.forEach(sent::remove);
                }
            });
        }
    }

    private void undo(byte[] key) {
        byte[] receipt = state().get(key);
        if (receipt != null) {
            state().delete(key);
            Receipt.undo(keyspace, receipt);
        }
    }

    /**
     * Runs an internal task, and returns whether it succeeded. It may block on the disk, which is
     * acceptable because only recovery work reads the store.
     */
    private boolean run(Dispatcher dispatcher, Runnable work) {
        return parking.testInline(() -> dispatcher.runInternal(work));
    }

    private BucketView state() {
        return keyspace.overlay().bucket(Layout.STATE);
    }
}
