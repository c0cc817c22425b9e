package dev.logkv.server.keyspace;

import dev.logkv.Range;
import dev.logkv.server.storage.Bytes;
import dev.logkv.server.storage.Cell;
import dev.logkv.server.storage.Scan;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/**
 * The steps of rebuilding a repaired keyspace that concern its entries rather than its types. Every
 * key is saved again, under a new id if it has elements, which restores the counts and the expiry
 * index.
 *
 * @param old the keyspace as it was repaired
 * @param next the keyspace that is written
 */
public record KeyRebuild(Keyspace old, Keyspace next) {

    /**
     * Visits all stored keys, including expired ones and those that were stored under an earlier
     * hash seed, which a lookup by name would miss.
     */
    public void forEachKey(Consumer<Item> visitor) {
        for (int index = 0; index < Keyspace.DATABASES; index++) {
            Database database = old.database(index);
            try (Scan scan = database.bucket(Layout.KEYS).scan(database.partitionRange())) {
                while (scan.next()) {
                    byte[] name = Arrays.copyOfRange(scan.key(), Long.BYTES, scan.key().length);
                    visitor.accept(
                            new Item(database, name, new Cell(scan.key())).read(scan.value()));
                }
            }
        }
    }

    /**
     * Discards what is derived from the keys, and returns a serial number that is above those of
     * all stored ids.
     */
    public long begin() {
        long[] last = {0};
        forEachKey(item -> last[0] = Math.max(last[0], item.serial()));
        for (int index = 0; index < Keyspace.DATABASES; index++) {
            Database database = next.database(index);
            for (String bucket : List.of(Layout.ELEMENTS, Layout.SCORES)) {
                try (Scan scan =
                        database.bucket(bucket).scan(database.partitionRange().reversed())) {
                    last[0] = Math.max(last[0], scan.next() ? Layout.idOf(bucket, scan.key()) : 0);
                }
            }
            database.bucket(Layout.EXPIRY).deleteRange(database.partitionRange());
            database.setCounts(Database.Counts.ZERO);
        }
        Census.invalidate(next);
        next.setLastId(last[0]);
        return last[0] + 1;
    }

    /** Returns an absent handle for the new value of a key. */
    public Item draft(Item stored) {
        return next.database(stored.key().database()).absent(stored.name());
    }

    /** Replaces a stored key with its draft, or deletes it if the draft is absent. */
    public void replace(Item stored, Item draft) {
        next.overlay().bucket(Layout.KEYS).delete(stored.entryKey());
        if (draft.exists()) {
            draft.setDeadline(stored.deadline());
            draft.save();
        }
    }

    /**
     * Deletes the elements of all ids below the result of {@link #begin}, including those that no
     * key has. The search indexes are then built again.
     */
    public void end(long firstSerial) {
        for (long partition = 0; partition < Keyspace.DATABASES; partition++) {
            Range ids =
                    Range.of(
                            Bytes.ofLong(partition << 56),
                            Bytes.ofLong(partition << 56 | firstSerial));
            next.overlay().bucket(Layout.ELEMENTS).deleteRange(ids);
            next.overlay().bucket(Layout.SCORES).deleteRange(ids);
        }
        next.indexes().restartAll();
    }
}
