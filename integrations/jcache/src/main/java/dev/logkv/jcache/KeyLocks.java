package dev.logkv.jcache;

import java.nio.ByteBuffer;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;

/**
 * A lock for each key that somebody changes at the moment. So nobody waits for the loader, writer
 * or listener of another key.
 */
final class KeyLocks {

    private final ConcurrentHashMap<ByteBuffer, Lock> locks = new ConcurrentHashMap<>();

    /** Waits until no other thread has the key. */
    Held lock(byte[] key) {
        ByteBuffer name = ByteBuffer.wrap(key);
        Lock lock =
                locks.compute(
                        name,
                        (_, present) -> {
                            Lock used = present == null ? new Lock() : present;
                            used.users++;
                            return used;
                        });
        lock.lock();
        return new Held(name, lock);
    }

    private void unlock(Held held) {
        held.lock.unlock();
        locks.compute(held.name, (_, lock) -> lock == null || --lock.users == 0 ? null : lock);
    }

    private static final class Lock extends ReentrantLock {

        private static final long serialVersionUID = 1L;

        /** Who has it or waits for it. Guarded by the entry of the map. */
        private int users;
    }

    /** A key that the calling thread has. */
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
