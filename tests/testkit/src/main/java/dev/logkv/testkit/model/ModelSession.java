package dev.logkv.testkit.model;

import dev.logkv.Bucket;
import dev.logkv.LogKV;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The state shared by the parts of a {@link ModelRun}: the store, its model and the bucket handles.
 */
final class ModelSession {

    /** A bucket handle from the public API, and the id of that bucket in the model. */
    record Handle(Bucket bucket, int model) {}

    final ModelEnvironment home;
    final RandomKeys keys;
    final ModelStore model = new ModelStore();
    final Answers answers = new Answers();

    private final @Nullable Handle[] handles =
            new @Nullable Handle[RandomOperations.BUCKETS.size()];

    private LogKV store;

    /** Opens the store in the given environment. */
    ModelSession(ModelEnvironment home, RandomKeys keys) {
        this.home = home;
        this.keys = keys;
        this.store = home.open();
        handles[0] = new Handle(store, ModelStore.DEFAULT);
    }

    LogKV store() {
        return store;
    }

    /** Returns the handle of a slot, or null if it is empty. */
    @Nullable Handle handle(int slot) {
        return handles[slot];
    }

    /** Returns the handle of a slot that is not empty. */
    Handle handleIn(int slot) {
        return Objects.requireNonNull(handles[slot]);
    }

    void handle(int slot, Handle handle) {
        handles[slot] = handle;
    }

    int handles() {
        return handles.length;
    }

    /** Reopens the store. Handles from the previous instance become invalid. */
    void open() {
        store = home.open();
    }

    /** Replaces the handles with new ones for the buckets that exist. */
    void renewHandles() {
        handles[0] = new Handle(store, ModelStore.DEFAULT);
        for (int slot = 1; slot < handles.length; slot++) {
            String name = RandomOperations.BUCKETS.get(slot);
            Integer id = model.idOf(name);
            handles[slot] = id == null ? null : new Handle(store.bucket(name), id);
        }
    }

    /** Returns the wall-clock time, which determines expiry. */
    long now() {
        return home.clock().millis();
    }
}
