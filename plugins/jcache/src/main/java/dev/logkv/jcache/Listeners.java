package dev.logkv.jcache;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import javax.cache.configuration.CacheEntryListenerConfiguration;
import javax.cache.configuration.Factory;
import javax.cache.event.CacheEntryCreatedListener;
import javax.cache.event.CacheEntryEvent;
import javax.cache.event.CacheEntryEventFilter;
import javax.cache.event.CacheEntryExpiredListener;
import javax.cache.event.CacheEntryListener;
import javax.cache.event.CacheEntryListenerException;
import javax.cache.event.CacheEntryRemovedListener;
import javax.cache.event.CacheEntryUpdatedListener;
import javax.cache.event.EventType;
import org.jspecify.annotations.Nullable;

/**
 * Registers a cache's entry listeners and dispatches events to them. Asynchronous listeners receive
 * all events in order, on one thread.
 */
final class Listeners<K, V> {

    private static final System.Logger LOG = System.getLogger(StoreAddress.LOGGER);

    private final List<Registration<K, V>> registrations = new CopyOnWriteArrayList<>();
    private final Executor worker;

    private record Registration<K, V>(
            CacheEntryListenerConfiguration<K, V> configuration,
            CacheEntryListener<? super K, ? super V> listener,
            @Nullable CacheEntryEventFilter<? super K, ? super V> filter) {}

    /**
     * Creates an empty set of listeners.
     *
     * @param worker calls the asynchronous listeners; must run its tasks sequentially
     */
    Listeners(Executor worker) {
        this.worker = worker;
    }

    void register(CacheEntryListenerConfiguration<K, V> configuration) {
        Factory<CacheEntryEventFilter<? super K, ? super V>> filter =
                configuration.getCacheEntryEventFilterFactory();
        registrations.add(
                new Registration<>(
                        configuration,
                        configuration.getCacheEntryListenerFactory().create(),
                        filter == null ? null : filter.create()));
    }

    void deregister(CacheEntryListenerConfiguration<K, V> configuration) {
        // Avoid removeIf, which would run the listener's close method inside the list's monitor.
        for (Registration<K, V> registration : List.copyOf(registrations)) {
            if (registration.configuration.equals(configuration)
                    && registrations.remove(registration)) {
                Closing.close(registration.listener, registration.filter);
            }
        }
    }

    /** Deregisters all listeners. Queued asynchronous events are dropped. */
    void close() {
        registrations.forEach(registration -> deregister(registration.configuration));
    }

    boolean isEmpty() {
        return registrations.isEmpty();
    }

    /** Returns whether any listener is registered for this event type. */
    boolean hear(EventType type) {
        for (Registration<K, V> registration : registrations) {
            if (isFor(registration.listener, type)) {
                return true;
            }
        }
        return false;
    }

    private static boolean isFor(CacheEntryListener<?, ?> listener, EventType type) {
        return switch (type) {
            case CREATED -> listener instanceof CacheEntryCreatedListener;
            case UPDATED -> listener instanceof CacheEntryUpdatedListener;
            case REMOVED -> listener instanceof CacheEntryRemovedListener;
            case EXPIRED -> listener instanceof CacheEntryExpiredListener;
        };
    }

    /**
     * Notifies all listeners. The caller holds the key's lock, so the events of a key are ordered.
     *
     * @throws CacheEntryListenerException if a synchronous listener failed; the others are still
     *     notified
     */
    void tell(Event<K, V> event) {
        CacheEntryListenerException failure = null;
        for (Registration<K, V> registration : registrations) {
            if (!isFor(registration.listener, event.getEventType())) {
                continue;
            }
            if (registration.configuration.isSynchronous()) {
                try {
                    tell(registration, event);
                } catch (CacheEntryListenerException e) {
                    failure = failure == null ? e : failure;
                }
            } else {
                tellLater(registration, event);
            }
        }
        if (failure != null) {
            throw failure;
        }
    }

    private void tellLater(Registration<K, V> registration, Event<K, V> event) {
        try {
            worker.execute(
                    Background.logged("a listener failed", () -> tellNow(registration, event)));
        } catch (RejectedExecutionException e) {
            LOG.log(System.Logger.Level.DEBUG, "dropped an event because the cache is closed", e);
        }
    }

    private void tellNow(Registration<K, V> registration, Event<K, V> event) {
        if (registrations.contains(registration)) {
            tell(registration, event);
        }
    }

    private static <K, V> void tell(Registration<K, V> registration, Event<K, V> event) {
        try {
            if (registration.filter == null || registration.filter.evaluate(event)) {
                deliver(registration.listener, event);
            }
        } catch (CacheEntryListenerException e) {
            throw e;
        } catch (Exception e) {
            throw new CacheEntryListenerException("a listener failed: " + e, e);
        }
    }

    @SuppressWarnings("unchecked") // isFor has checked the listener's type
    private static <K, V> void deliver(
            CacheEntryListener<? super K, ? super V> listener, Event<K, V> event) {
        Iterable<CacheEntryEvent<? extends K, ? extends V>> events = List.of(event);
        switch (event.getEventType()) {
            case CREATED -> ((CacheEntryCreatedListener<K, V>) listener).onCreated(events);
            case UPDATED -> ((CacheEntryUpdatedListener<K, V>) listener).onUpdated(events);
            case REMOVED -> ((CacheEntryRemovedListener<K, V>) listener).onRemoved(events);
            case EXPIRED -> ((CacheEntryExpiredListener<K, V>) listener).onExpired(events);
        }
    }
}
