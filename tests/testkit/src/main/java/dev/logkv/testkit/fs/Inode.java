package dev.logkv.testkit.fs;

import dev.logkv.testkit.fs.PendingOperation.Bytes;
import dev.logkv.testkit.fs.PendingOperation.Extend;
import dev.logkv.testkit.fs.PendingOperation.OfFile;
import dev.logkv.testkit.fs.PendingOperation.PageStore;
import dev.logkv.testkit.fs.PendingOperation.Write;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The state of a simulated file, shared by all its names and handles: its durable content, its
 * current content, and the pending operations between the two.
 *
 * <p>The current content is one block of native memory, allocated when the file is first changed or
 * mapped. Calls and mappings share it, so they are coherent. Memory-mapped stores cannot be
 * intercepted; they are detected at each boundary by comparing every page with its previous
 * content.
 *
 * <p>Guarded by the file system's lock.
 */
final class Inode {

    /** Above this many pending operations, only the newest store to each page is kept. */
    private static final int PENDING_MAX = 256;

    private record Mapping(MemorySegment.Scope scope, boolean writable) {}

    private final SimulatedFileSystem fs;
    private final List<Mapping> mappings = new ArrayList<>();

    /** The content after a power loss in which no pending operation survives. */
    private Content durable;

    /**
     * The current content, without mapped stores since the last boundary. If durability is not
     * tracked, the initial content.
     */
    private Content observed;

    private List<OfFile> pending = new ArrayList<>();

    private long size;
    private @Nullable MemorySegment memory;
    private boolean storable;

    boolean linked = true;
    int opened;

    Inode(SimulatedFileSystem fs, Content content) {
        this.fs = fs;
        this.durable = content;
        this.observed = content;
        this.size = content.size();
    }

    /** Takes over the unsynced changes of a crashed process. */
    void resume(Content seen, List<OfFile> notDurable, boolean hasName) {
        observed = seen;
        size = seen.size();
        pending = notDurable;
        linked = hasName;
    }

    long size() {
        return size;
    }

    Content durable() {
        return durable;
    }

    Content observed() {
        return observed;
    }

    List<OfFile> pending() {
        return pending;
    }

    long read(long offset, MemorySegment target) {
        if (memory == null) {
            return observed.read(offset, target);
        }
        long count = Math.max(0, Math.min(target.byteSize(), size - offset));
        if (count > 0) {
            MemorySegment.copy(memory, offset, target, 0, count);
        }
        return count;
    }

    void write(long offset, MemorySegment bytes) {
        long count = bytes.byteSize();
        extend(offset + count);
        MemorySegment.copy(bytes, 0, touch(size), offset, count);
        if (fs.isTracking()) {
            MemorySegment copy = MemorySegment.ofArray(new byte[Math.toIntExact(count)]);
            copy.copyFrom(bytes);
            pending.add(new Write(fs.nextOrder(), this, offset, copy.asReadOnly()));
            observed = new Content.Builder(observed).store(offset, copy).build();
        }
    }

    /** Zeroes a range, unless it is already all zeros. */
    void zero(long from, long to) {
        if (from < to) {
            MemorySegment zeros = MemorySegment.ofArray(new byte[Math.toIntExact(to - from)]);
            MemorySegment seen = MemorySegment.ofArray(new byte[Math.toIntExact(to - from)]);
            read(from, seen);
            if (zeros.mismatch(seen) >= 0) {
                write(from, zeros);
            }
        }
    }

    /** Extends the file with zeros if it is shorter than the given length. */
    void extend(long bytes) {
        if (bytes <= size) {
            return;
        }
        touch(bytes);
        size = bytes;
        if (fs.isTracking()) {
            pending.add(new Extend(fs.nextOrder(), this, bytes));
            observed = new Content.Builder(observed).extend(bytes).build();
        }
    }

    /**
     * Makes pending operations durable.
     *
     * @param calls whether to sync all write calls and the file length
     * @param from the start of a range that is synced in either case, rounded down to a page
     * @param to the end of that range, rounded up to a page
     */
    void fsync(boolean calls, long from, long to) {
        observe();
        long begin = from & -Page.BYTES;
        long end = to > size ? Long.MAX_VALUE : (to + Page.BYTES - 1) & -Page.BYTES;
        Content.Builder builder = new Content.Builder(durable);
        List<OfFile> left = new ArrayList<>();
        for (OfFile operation : pending) {
            if (operation instanceof Bytes stored && !(calls && stored instanceof Write)) {
                part(stored, begin, end).forEach(synced -> apply(synced, builder));
                left.addAll(part(stored, 0, begin));
                left.addAll(part(stored, end, Long.MAX_VALUE));
            } else if (calls) {
                apply(operation, builder);
                left.replaceAll(older -> under(older, operation));
            } else {
                left.add(operation);
            }
        }
        durable = builder.build();
        pending = left;
    }

    /** Returns the part of an operation that falls in a page-aligned range. */
    private List<Bytes> part(Bytes stored, long from, long to) {
        long begin = Math.max(from, stored.offset());
        long end = Math.min(to, stored.offset() + stored.bytes().byteSize());
        if (begin >= end) {
            return List.of();
        }
        return switch (stored) {
            case PageStore store -> List.of(store);
            case Write write ->
                    List.of(
                            new Write(
                                    write.order(),
                                    this,
                                    begin,
                                    write.bytes().asSlice(begin - write.offset(), end - begin)));
        };
    }

    /**
     * Applies a newer write to a pending page store that it overlaps, since both share one cached
     * page.
     */
    private static OfFile under(OfFile older, OfFile newer) {
        if (!(older instanceof PageStore store) || !(newer instanceof Write write)) {
            return older;
        }
        long begin = Math.max(store.offset(), write.offset());
        long end = Math.min(store.offset() + Page.BYTES, write.offset() + write.bytes().byteSize());
        if (begin >= end) {
            return older;
        }
        byte[] bytes = store.after().bytes().clone();
        MemorySegment.copy(
                write.bytes(),
                begin - write.offset(),
                MemorySegment.ofArray(bytes),
                begin - store.offset(),
                end - begin);
        return new PageStore(
                store.order(), store.inode(), store.page(), store.before(), Page.of(bytes));
    }

    /** Returns the file offset of a slice of a mapping. */
    long offsetOf(MemorySegment mapped) {
        long offset = memory == null ? -1 : mapped.address() - memory.address();
        if (offset < 0 || offset + mapped.byteSize() > size) {
            throw new IllegalArgumentException("a part of another file is to be forced");
        }
        return offset;
    }

    /**
     * Simulates a failed fsync. The dirty pages are marked clean, so they are never written, but
     * remain readable until evicted. Length changes are in the file system's journal and stay
     * pending.
     */
    void failFsync() {
        observe();
        pending.removeIf(operation -> operation instanceof Bytes);
    }

    static void apply(OfFile operation, Content.Builder builder) {
        switch (operation) {
            case Extend extend -> builder.extend(extend.size());
            case Write write -> builder.store(write.offset(), write.bytes());
            case PageStore store -> builder.store(store.page(), store.after());
        }
    }

    /** Records the pages changed through mappings since the previous call as pending operations. */
    void observe() {
        if (!storable || memory == null || !fs.isTracking()) {
            return;
        }
        Content.Builder builder = null;
        for (int i = 0; i < observed.pageCount(); i++) {
            Page before = observed.page(i);
            long offset = (long) i * Page.BYTES;
            long end = Math.min(size, offset + Page.BYTES);
            MemorySegment old = MemorySegment.ofArray(before.bytes());
            if (MemorySegment.mismatch(memory, offset, end, old, 0, end - offset) >= 0) {
                byte[] bytes = new byte[Page.BYTES];
                MemorySegment.ofArray(bytes).copyFrom(memory.asSlice(offset, end - offset));
                Page after = Page.of(bytes);
                pending.add(new PageStore(fs.nextOrder(), this, i, before, after));
                builder = builder == null ? new Content.Builder(observed) : builder;
                builder.store(i, after);
            }
        }
        if (builder != null) {
            observed = builder.build();
            forgetOlderStores();
        }
        dropClosedMappings();
        storable = mappings.stream().anyMatch(Mapping::writable);
    }

    private void forgetOlderStores() {
        if (pending.size() <= PENDING_MAX) {
            return;
        }
        Set<Integer> newer = new HashSet<>();
        List<OfFile> kept = new ArrayList<>();
        for (OfFile operation : pending.reversed()) {
            if (!(operation instanceof PageStore store) || newer.add(store.page())) {
                kept.add(operation);
            }
        }
        pending = new ArrayList<>(kept.reversed());
    }

    /** Returns a mapping that aliases the file's memory. */
    MemorySegment map(long bytes, boolean writable, Arena arena) {
        MemorySegment whole = touch(size);
        MemorySegment mapping = whole.asSlice(0, bytes);
        mappings.add(new Mapping(arena.scope(), writable));
        storable |= writable;
        if (SimulatedFileSystem.class.getModule().isNativeAccessEnabled()) {
            mapping = bindTo(arena, mapping, whole);
        }
        return writable ? mapping : mapping.asReadOnly();
    }

    /** Ties the mapping's lifetime to the arena, and keeps the memory alive at least as long. */
    @SuppressWarnings("restricted") // the caller checked that native access is enabled
    private static MemorySegment bindTo(Arena arena, MemorySegment mapping, MemorySegment whole) {
        return mapping.reinterpret(arena, new KeptAlive(whole));
    }

    /** An arena cleanup action that keeps the memory reachable until the arena closes. */
    private record KeptAlive(MemorySegment memory) implements Consumer<MemorySegment> {

        @Override
        public void accept(MemorySegment mapping) {
            // Nothing to do: the closed arena drops its reference to this object.
        }
    }

    boolean isMapped() {
        dropClosedMappings();
        return !mappings.isEmpty();
    }

    private void dropClosedMappings() {
        mappings.removeIf(mapping -> !mapping.scope().isAlive());
    }

    boolean isInUse() {
        return linked || opened > 0 || isMapped();
    }

    /**
     * Returns the memory to the pool unless it is still mapped. The file must not be used
     * afterwards.
     */
    void release() {
        observe();
        if (memory != null && !isMapped()) {
            fs.pool().give(memory);
            memory = null;
        }
    }

    /** Returns the file's memory, allocating or growing it to at least the given size. */
    private MemorySegment touch(long bytes) {
        MemorySegment present = memory;
        if (present != null && present.byteSize() >= bytes) {
            return present;
        }
        if (present != null && isMapped()) {
            throw new IllegalStateException(
                    "the simulation cannot grow a mapped file from "
                            + present.byteSize()
                            + " to "
                            + bytes
                            + " bytes: allocate it before it is mapped");
        }
        MemorySegment larger = fs.pool().take(bytes);
        if (present == null) {
            observed.copyTo(larger);
        } else {
            MemorySegment.copy(present, 0, larger, 0, size);
            fs.pool().give(present);
        }
        memory = larger;
        return larger;
    }
}
