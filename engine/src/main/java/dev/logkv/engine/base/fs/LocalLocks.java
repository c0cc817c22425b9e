package dev.logkv.engine.base.fs;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The named locks of a directory that no other process can see. Thread-safe. */
public final class LocalLocks {

    private record Request(String name, NamedLock.Mode mode) {}

    private final Map<Object, Request> granted = new ConcurrentHashMap<>();

    /** See {@link Directory#tryLock}. */
    public synchronized @Nullable NamedLock tryLock(String name, NamedLock.Mode mode) {
        for (Request other : granted.values()) {
            boolean areShared = mode == NamedLock.Mode.SHARED && other.mode == mode;
            if (other.name.equals(name) && !areShared) {
                return null;
            }
        }
        Object holder = new Object();
        granted.put(holder, new Request(name, mode));
        return () -> granted.remove(holder);
    }
}
