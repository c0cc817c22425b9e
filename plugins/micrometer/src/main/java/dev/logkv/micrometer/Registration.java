package dev.logkv.micrometer;

import dev.logkv.LogKV;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.function.Function;

/**
 * The meters that one store owns in one registry. Thread-safe.
 *
 * <p>A registry returns the existing meter for a known id, and removes meters by id. So the meters
 * of an earlier store with the same tags are removed first, and ownership is tracked by object
 * identity, which also works when filters rename, merge or deny meters. A filter can also give
 * stores with different tags the same ids; then only the meters of closed stores are replaced.
 */
final class Registration {

    /**
     * The latest registration for each set of tags. The references are weak, so a registration
     * lives only as long as its meters or its binder.
     */
    private static final Map<MeterRegistry, Map<Tags, WeakReference<Registration>>> LATEST =
            new WeakHashMap<>();

    private final MeterRegistry registry;
    private final LogKV store;

    /** Guarded by this. */
    private final List<Meter> owned = new ArrayList<>();

    private Registration(MeterRegistry registry, LogKV store) {
        this.registry = registry;
        this.store = store;
    }

    /**
     * Replaces the meters that were registered with the same tags.
     *
     * @param register registers the new meters and returns them; they must strongly reference the
     *     registration that the function receives
     */
    static Registration replacing(
            MeterRegistry registry,
            Tags tags,
            LogKV store,
            Function<Registration, List<Meter>> register) {
        var next = new Registration(registry, store);
        Registration previous;
        List<Registration> others;
        synchronized (LATEST) {
            var byTags = LATEST.computeIfAbsent(registry, ignored -> new HashMap<>());
            byTags.values().removeIf(held -> held.refersTo(null));
            others =
                    byTags.values().stream()
                            .map(WeakReference::get)
                            .filter(Objects::nonNull)
                            .toList();
            WeakReference<Registration> held = byTags.put(tags, new WeakReference<>(next));
            previous = held == null ? null : held.get();
        }
        if (previous != null && previous.remove() && previous.isOfOpenStoreOtherThan(store)) {
            warn(
                    "two open stores have the meter tags "
                            + tags
                            + "; the meters now describe the later one");
        }
        Set<Meter> taken = next.register(register);
        boolean isFreed = false;
        for (Registration other : others) {
            if (other.ownsAny(taken)) {
                if (other.isOfOpenStoreOtherThan(store)) {
                    warn(
                            "a meter filter gives the store with the tags "
                                    + tags
                                    + " the ids of another open store; the meters describe the earlier one");
                } else {
                    isFreed |= other.remove();
                }
            }
        }
        if (isFreed) {
            next.remove();
            next.register(register);
        }
        return next;
    }

    private static void warn(String message) {
        System.getLogger("dev.logkv").log(System.Logger.Level.WARNING, message);
    }

    /** Registers the meters, and returns those that the registry had already. */
    private synchronized Set<Meter> register(Function<Registration, List<Meter>> register) {
        Set<Meter> others = present();
        Set<Meter> taken = Collections.newSetFromMap(new IdentityHashMap<>());
        for (Meter meter : register.apply(this)) {
            (others.contains(meter) ? taken : owned).add(meter);
        }
        return taken;
    }

    private synchronized boolean ownsAny(Set<Meter> meters) {
        return owned.stream().anyMatch(meters::contains);
    }

    /** Removes the meters that the registry still has, and returns whether there were any. */
    synchronized boolean remove() {
        Set<Meter> present = present();
        owned.removeIf(meter -> !present.contains(meter));
        owned.forEach(registry::remove);
        boolean hadMeters = !owned.isEmpty();
        owned.clear();
        return hadMeters;
    }

    private Set<Meter> present() {
        Set<Meter> meters = Collections.newSetFromMap(new IdentityHashMap<>());
        meters.addAll(registry.getMeters());
        return meters;
    }

    private boolean isOfOpenStoreOtherThan(LogKV other) {
        try {
            store.latencies();
            return !store.equals(other);
        } catch (IllegalStateException closed) {
            return false;
        }
    }
}
