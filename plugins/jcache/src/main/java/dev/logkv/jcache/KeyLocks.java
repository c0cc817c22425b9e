package dev.logkv.jcache;

import java.nio.ByteBuffer;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Per-key reentrant locks, which exist only while they are held or awaited. Keys never share a
 * lock, so no thread waits for the loader, writer or listener of another key. Thread-safe.
 */
final class KeyLocks {

    private final ConcurrentHashMap<ByteBuffer, Lock> locks = new ConcurrentHashMap<>();

    /** Locks a key, blocking while another thread holds it. */
    Held lock(byte[] key) {
        ByteBuffer name = ByteBuffer.wrap(key);
        Lock lock =
                locks.compute(
                        name,
                        (ignored, present) -> {
                            Lock used = present == null ? new Lock() : present;
                            used.users++;
                            return used;
                        });
        lock.lock();
        return new Held(name, lock);
    }

    private void unlock(Held held) {
        held.lock.unlock();
        locks.compute(
                held.name, (ignored, lock) -> lock == null || --lock.users == 0 ? null : lock);
    }

    private static final class Lock extends ReentrantLock {

        private static final long serialVersionUID = 1L;

        /** The number of holds and waiting threads. Guarded by the map entry. */
        private int users;
    }

    /** A key lock held by the calling thread. Closing it unlocks the key. */
    final class Held implements AutoCloseable {

        private final ByteBuffer name;
        private final Lock lock;

        private Held(ByteBuffer name, Lock lock) {
            this.name = name;
            this.lock = lock;
        }

        @Override
        public void close() {
            unlock(this);
        }
    }
}
