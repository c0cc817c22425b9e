package dev.logkv.engine.store.write;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReferenceFieldUpdater;
import java.util.concurrent.locks.AbstractQueuedSynchronizer;
import org.jspecify.annotations.Nullable;

/**
 * The write lock: reentrant, unfair, and releasable by a thread that has run out of stack.
 *
 * <p>Application threads take this lock, and any call they make can throw {@link
 * StackOverflowError}. A {@code ReentrantLock} would stay locked forever: it can throw the error
 * after acquiring (JEP 270), and {@code unlock} is itself a call. So a caller either checks its
 * {@link StackHeadroom} first, as {@link #lock} does, or catches the error and clears {@link
 * #owner}, which needs no stack. Clearing the field wakes no waiter, so waiters also poll.
 *
 * <p>A buffered write spins briefly before it parks, because it holds the lock for 0.2 to 0.4 us,
 * whereas parking and waking takes 16 to 30 us. Spinning writers can therefore overtake a parked
 * one. Group commits park at once, as do all writers on a single CPU.
 */
public final class WriteLock {

    /** The longest that waiters take to notice a release that did not wake them. */
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /**
     * The initial polling interval of a thread that is queued behind a virtual thread. A release
     * wakes only the first waiter, and a virtual thread may not get a carrier thread soon.
     */
    private static final long FIRST_POLL_NANOS = TimeUnit.MICROSECONDS.toNanos(100);

    private static final AtomicReferenceFieldUpdater<WriteLock, @Nullable Thread> OWNER =
            AtomicReferenceFieldUpdater.newUpdater(WriteLock.class, Thread.class, "owner");

    /** The lock holder, or null. The holder may clear this field to release the lock completely. */
    volatile @Nullable Thread owner;

    /** The reentrant hold count. Accessed only by the lock holder. */
    private int holds;

    private final Waiters waiters = new Waiters();

    /** Takes the lock, uninterruptibly. If the stack is nearly full, throws without taking it. */
    void lock() {
        StackHeadroom.check();
        boolean interrupted = false;
        boolean locked = tryLock();
        for (long poll = FIRST_POLL_NANOS; !locked; poll = Math.min(2 * poll, POLL_NANOS)) {
            try {
                Thread first = waiters.getFirstQueuedThread();
                locked =
                        waiters.tryAcquireNanos(
                                1, first != null && first.isVirtual() ? poll : POLL_NANOS);
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    boolean tryLock() {
        Thread current = Thread.currentThread();
        Thread holder = owner;
        if (holder == null && OWNER.compareAndSet(this, null, current)) {
            holds = 1;
            return true;
        }
        if (holder == current) {
            holds++;
            return true;
        }
        return false;
    }

    void unlock() {
        assert isHeldByCurrentThread();
        if (--holds == 0) {
            waiters.release(1);
        }
    }

    public boolean isHeldByCurrentThread() {
        return owner == Thread.currentThread();
    }

    boolean hasQueuedThreads() {
        return waiters.hasQueuedThreads();
    }

    @SuppressWarnings("serial") // never serialized
    private final class Waiters extends AbstractQueuedSynchronizer {

        @Override
        protected boolean tryAcquire(int unused) {
            return tryLock();
        }

        @Override
        protected boolean tryRelease(int unused) {
            owner = null;
            return true;
        }
    }
}
