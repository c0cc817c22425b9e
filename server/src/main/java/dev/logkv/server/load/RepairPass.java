package dev.logkv.server.load;

import dev.logkv.Bucket;
import dev.logkv.Durability;
import dev.logkv.Entry;
import dev.logkv.LogKV;
import dev.logkv.engine.tool.EngineTools;
import dev.logkv.server.keyspace.Item;
import dev.logkv.server.keyspace.KeyRebuild;
import dev.logkv.server.keyspace.Keyspace;
import dev.logkv.server.keyspace.Layout;
import dev.logkv.server.keyspace.Remains;
import dev.logkv.server.keyspace.Type;
import dev.logkv.server.keyspace.UndoRecord;
import dev.logkv.server.resp.Text;
import dev.logkv.server.spi.Effects;
import dev.logkv.server.storage.Overlay;
import dev.logkv.server.type.generic.ValueSalvage;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * Makes the Redis keys of a repaired store consistent. A repair can lose any entry, or bring back
 * an older version of it. This pass copies every value from its remains to a new id, and finally
 * deletes all older ids. Each key is replaced atomically, so the pass starts over after a kill. Its
 * memory does not depend on the size of a key. Not thread-safe.
 */
public final class RepairPass {

    /** Maps to the id of the last repaired store that has had this pass. On disk: never change. */
    private static final byte[] DONE_KEY = Text.bytes("repaired");

    private static final long BATCH_BYTES = 256 << 10;

    private final LogKV store;
    private final Overlay overlay;
    private final Overlay repaired;

    /**
     * What a key has lost.
     *
     * @param isCertain false if an intact key can look the same, as a sparse bitmap does
     */
    public record Damage(String message, boolean isCertain) {}

    private RepairPass(LogKV store) {
        this.store = store;
        overlay = new Overlay(store, Long.MAX_VALUE);
        repaired = new Overlay(store, Long.MAX_VALUE);
    }

    /**
     * Runs the pass, unless the store was not repaired, has no Redis keys, or has had it.
     *
     * @param damage is told of each key that has lost something
     */
    public static void runIfDue(LogKV store, Consumer<Damage> damage) {
        if (!EngineTools.isRepaired(store) || store.findBucket(Layout.STATE) == null) {
            return;
        }
        byte[] id = Text.bytes(store.storeId().toString());
        Bucket state = Objects.requireNonNull(store.findBucket(Layout.STATE));
        if (Arrays.equals(state.get(DONE_KEY), id)) {
            return;
        }
        if (store.isOpenedReadOnly()) {
            throw new IllegalStateException(
                    "the store was repaired, and a server must open it for writing once");
        }
        new RepairPass(store).run(damage);
        state.put(DONE_KEY, id, Durability.SYNC);
    }

    private void run(Consumer<Damage> damage) {
        undoUnfinishedCommand();
        overlay.begin();
        Layout.markIfUnmarked(overlay);
        commit();
        repaired.isolateRound();
        try {
            // At time 0 nothing has expired. The server deletes what has, as usual.
            var keys = new KeyRebuild(keyspace(repaired), keyspace(overlay));
            long firstSerial = keys.begin();
            commit();
            keys.forEachKey(stored -> rebuild(keys, stored, damage));
            keys.end(firstSerial);
            commit();
        } finally {
            repaired.discardViews();
            overlay.discardViews();
        }
    }

    private static Keyspace keyspace(Overlay overlay) {
        var keyspace = new Keyspace(overlay, 0);
        keyspace.keepEventsIf(_ -> false);
        return keyspace;
    }

    private void undoUnfinishedCommand() {
        Bucket state = store.bucket(Layout.STATE);
        for (Entry last; (last = state.first(UndoRecord.KEYS.reversed())) != null; ) {
            UndoRecord record = UndoRecord.decode(last.value());
            Bucket bucket = store.bucket(record.bucket());
            byte[] key = last.key();
            store.write(batch -> {
                new Effects.Changes(record.bucket(), List.of(), record.writes())
                        .addTo(batch, bucket);
                batch.delete(state, key);
            });
        }
    }

    private void rebuild(KeyRebuild keys, Item stored, Consumer<Damage> damage) {
        Item draft = keys.draft(stored);
        String problem = new ValueSalvage(new Remains(stored, this::pause), draft).run();
        keys.replace(stored, draft);
        if (problem != null) {
            damage.accept(
                    new Damage(
                            "the %s '%s' in database %s %s"
                                    .formatted(
                                            stored.type().label(),
                                            Text.excerpt(stored.name()),
                                            stored.key().database(),
                                            problem),
                            stored.type() != Type.STRING));
        }
        pause();
    }

    private void pause() {
        if (overlay.bytes() >= BATCH_BYTES) {
            commit();
        }
    }

    private void commit() {
        overlay.release();
        KeyLoader.write(store, overlay.drain().buckets());
        repaired.trimReads();
        overlay.begin();
    }
}
