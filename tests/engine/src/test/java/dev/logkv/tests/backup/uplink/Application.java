package dev.logkv.tests.backup.uplink;

import static dev.logkv.ProgressListener.NONE;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Backup;
import dev.logkv.BackupStorage;
import dev.logkv.ContinuousBackup;
import dev.logkv.ContinuousBackup.Policy;
import dev.logkv.LogKV;
import dev.logkv.Options;
import dev.logkv.Range;
import dev.logkv.encryption.TinkCipher;
import dev.logkv.engine.backup.BackupRepository;
import dev.logkv.engine.backup.repository.RepositorySite;
import dev.logkv.engine.backup.restore.RestorePoint;
import dev.logkv.engine.base.task.Scheduler;
import dev.logkv.engine.tree.compaction.TreeShape;
import dev.logkv.testkit.SimulatedScheduler;
import dev.logkv.testkit.SimulatedStore;
import dev.logkv.testkit.VirtualClock;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import dev.logkv.tests.backup.BackupFixture;
import dev.logkv.tests.backup.MemoryBucket;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A program with a store and a continuous backup, and its user's record of which states were
 * current when. A state is identified by a number that each write stores.
 */
final class Application implements AutoCloseable {
    static final Policy POLICY = new Policy(Duration.ofMinutes(4), Duration.ofMinutes(1), 1L << 30);

    private static final Options OPTIONS =
            Options.builder()
                    .segmentBytes(1 << 20)
                    .syncInterval(Duration.ZERO)
                    .freeSpaceFloor(0)
                    .build();

    private static final byte[] STATE = {0};
    private static final int TICK_MILLIS = 250;

    /** A state of the store. */
    static final class State {
        final int id;
        final long sequence;
        final long fromMillis;

        /** The size of all values that were written up to this state. */
        final long writtenBytes;

        long untilMillis = Long.MAX_VALUE;

        /** Whether the backup's status has ever reported it as the newest one. */
        boolean isPromised;

        State(int id, long sequence, long fromMillis, long writtenBytes) {
            this.id = id;
            this.sequence = sequence;
            this.fromMillis = fromMillis;
            this.writtenBytes = writtenBytes;
        }
    }

    /** A restored copy on another machine, whose data has been deleted. */
    final class Drill implements AutoCloseable {
        private final Path copy = Path.of("/drill");
        private final Link own = new Link(time, bytesPerSecond, latencyMillis);
        private @Nullable ContinuousBackup running;

        private Drill() {
            reader().restore(copy, new RestorePoint.Newest(), NONE);
            try (LogKV restored = open(copy).db()) {
                restored.deleteRange(Range.all());
            }
        }

        void start() {
            running = repository(time, own.to(bucket.client())).start(copy, POLICY);
            drillThreads = 1;
        }

        ContinuousBackup.Status status() {
            return requireNonNull(running).status();
        }

        @Override
        public void close() {
            requireNonNull(running).close();
            drillThreads = 0;
            delete(copy);
        }
    }

    final VirtualClock clock = new VirtualClock();
    final MemoryBucket bucket = new MemoryBucket();
    final List<State> states = new ArrayList<>();
    final long bytesPerSecond;
    final boolean isEncrypted;

    private final SimulatedFileSystem fs = SimulatedFileSystem.inMemory();
    private final Lockstep time = new Lockstep(clock);
    private final SplittableRandom random;

    /** The time of an empty request, except while an episode sets another. */
    final long usualLatencyMillis;

    private long latencyMillis;

    /** The states that led to the current one, by sequence number. */
    private final NavigableMap<Long, State> ancestry = new TreeMap<>();

    private Path path = Path.of("/machine0");
    private SimulatedStore store;
    private Link link;
    private int drillThreads;
    private @Nullable ContinuousBackup backup;

    Application(SplittableRandom random, long bytesPerSecond, boolean isEncrypted) {
        this.random = random;
        this.bytesPerSecond = bytesPerSecond;
        this.isEncrypted = isEncrypted;
        usualLatencyMillis = random.nextInt(5, 100);
        latencyMillis = usualLatencyMillis;
        link = new Link(time, bytesPerSecond, latencyMillis);
        store = open(path);
        bucket.clock = random.nextBoolean() ? clock : null;
        write(0);
    }

    LogKV db() {
        return store.db();
    }

    Link link() {
        return link;
    }

    /** Sets the time of an empty request, for this process and later ones. */
    void setLatency(long millis) {
        latencyMillis = millis;
        link.setLatency(millis);
    }

    boolean isFailing() {
        return requireNonNull(backup).status().problem().isPresent();
    }

    State current() {
        return states.getLast();
    }

    /** Starts the backup, as a new process does. */
    void start() {
        link = new Link(time, bytesPerSecond, latencyMillis);
        backup = repository(time, link.to(bucket.client())).start(path, POLICY);
    }

    /** Closes the backup and ends the process. Returns whether the backup claims all writes. */
    boolean stop() {
        ContinuousBackup running = requireNonNull(backup);
        running.close();
        notePromise();
        boolean isComplete = running.status().problem().isEmpty();
        kill();
        return isComplete;
    }

    /** Ends the process, whose running requests are lost. */
    void kill() {
        link.setDown(true);
        requireNonNull(backup).close();
        backup = null;
        assertThat(time.waitFor(() -> time.detached() == drillThreads, 60_000))
                .as("the backup's threads end")
                .isTrue();
    }

    Drill restoreForDrill() {
        return new Drill();
    }

    /** Writes a value of this size, under one of a limited number of keys. */
    void write(int bytes) {
        byte[] key = ByteBuffer.allocate(Integer.BYTES).putInt(random.nextInt(1 << 14)).array();
        byte[] value = new byte[bytes];
        random.nextBytes(value);
        db().write(batch -> {
            batch.put(key, value);
            batch.put(STATE, nextId());
        });
        db().sync();
        store.scheduler().runUntilIdle();
        add(states.size(), bytes);
    }

    /** Writes values of up to a size at once, until they reach a total. */
    void fill(long totalBytes, int bytesMax) {
        for (long end = current().writtenBytes + totalBytes; current().writtenBytes < end; ) {
            write(random.nextInt(bytesMax / 2, bytesMax));
        }
    }

    /** Loads this many bytes in bulk. */
    void load(long bytes) {
        db().load(load -> {
            load.put(STATE, nextId());
            for (int i = 0; i < bytes / 500; i++) {
                byte[] value = new byte[500];
                random.nextBytes(value);
                load.put(ByteBuffer.allocate(Long.BYTES).putLong(i).array(), value);
            }
        });
        add(states.size(), bytes);
    }

    /** Deletes all values, which keeps the store small. */
    void clear() {
        db().deleteRange(Range.all());
        write(0);
        db().compact();
    }

    /** Writes at a rate, until a condition holds or the time has passed. */
    boolean run(long millis, long writtenPerSecond, BooleanSupplier isDone) {
        for (long left = millis; left > 0 && !isDone.getAsBoolean(); left -= TICK_MILLIS) {
            if (writtenPerSecond > 0) {
                write((int) (writtenPerSecond * TICK_MILLIS / 1_000));
            }
            time.sleep(TICK_MILLIS);
            notePromise();
        }
        return isDone.getAsBoolean();
    }

    void run(long millis, long writtenPerSecond) {
        run(millis, writtenPerSecond, () -> false);
    }

    long uploadedBytes() {
        return requireNonNull(backup).status().uploadedBytes();
    }

    /** Returns the newest state that the running backup reports, or else the first. */
    State reported() {
        long sequence = requireNonNull(backup).status().sequence();
        return ancestry.getOrDefault(sequence, states.getFirst());
    }

    /** Continues on a new machine, with a restored store. The backup must have stopped. */
    void moveTo(RestorePoint point) {
        db().close();
        delete(path);
        path = Path.of("/machine" + clock.millis());
        long sequence = reader().restore(path, point, NONE).sequence();
        store = open(path);
        ancestry.tailMap(sequence, false).clear();
        assertThat(idOf(db())).isEqualTo(ancestry.lastEntry().getValue().id);
        add(idOf(db()), 0);
    }

    /** Returns the id of the state at a restore point. */
    int restore(RestorePoint point, int line) {
        reader().restore(BackupFixture.RESTORED, point, line, NONE);
        try (LogKV restored = open(BackupFixture.RESTORED).db()) {
            return idOf(restored);
        } finally {
            delete(BackupFixture.RESTORED);
        }
    }

    /** Returns the state that a restore on another machine would yield now. */
    State restoreNewest() {
        return states.get(restore(new RestorePoint.Newest(), RestorePoint.ANY_LINE));
    }

    /** Returns whether any timeline has a state. */
    boolean isRestorable(State state) {
        for (Backup.Span span : reader().list().spans()) {
            if (span.firstSequence() <= state.sequence
                    && state.sequence <= span.lastSequence()
                    && restore(new RestorePoint.AtSequence(state.sequence), span.line())
                            == state.id) {
                return true;
            }
        }
        return false;
    }

    /** Returns the repository as another machine sees it, whose requests take no time. */
    BackupRepository reader() {
        return repository(new SimulatedScheduler(1, clock), bucket.client());
    }

    @Override
    public void close() {
        if (backup != null) {
            kill();
        }
        db().close();
        fs.assertNothingLeaked();
        fs.close();
    }

    private BackupRepository repository(Scheduler scheduler, BackupStorage storage) {
        var plain = new BackupRepository(fs, scheduler, clock, new RepositorySite.Remote(storage));
        return isEncrypted ? plain.encrypted(new TinkCipher(List.of(new byte[32]))) : plain;
    }

    private SimulatedStore open(Path directory) {
        return SimulatedStore.open(
                fs,
                directory,
                OPTIONS,
                TreeShape.of(OPTIONS.tableBytes()),
                1,
                clock,
                Arena::allocate);
    }

    private byte[] nextId() {
        return ByteBuffer.allocate(Integer.BYTES).putInt(states.size()).array();
    }

    private static int idOf(LogKV db) {
        return ByteBuffer.wrap(requireNonNull(db.get(STATE))).getInt();
    }

    private void add(int id, long bytes) {
        long before = states.isEmpty() ? 0 : current().writtenBytes;
        if (!states.isEmpty()) {
            current().untilMillis = clock.millis();
        }
        states.add(new State(id, db().stats().sequence(), clock.millis(), before + bytes));
        ancestry.put(current().sequence, current());
    }

    private void notePromise() {
        if (backup != null && backup.status().hasBackup()) {
            reported().isPromised = true;
        }
    }

    private void delete(Path directory) {
        try {
            BackupFixture.delete(fs, directory);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
