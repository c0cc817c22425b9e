package dev.logkv.server.testing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Durability;
import dev.logkv.LogKV;
import dev.logkv.build.ColdStore;
import dev.logkv.server.DecoratedServer;
import dev.logkv.server.spi.Committer;
import dev.logkv.server.spi.Effects;
import dev.logkv.server.spi.NotCommittedException;
import dev.logkv.server.spi.Replica;
import dev.logkv.server.spi.SlotRange;
import dev.logkv.server.spi.Splitting;
import dev.logkv.server.storage.StoreCommitter;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/** A replica in memory, whose leadership and commits a test controls. */
public final class FakeReplica implements Replica {

    private volatile @Nullable Drain drain;
    private final int shard;
    private volatile CompletableFuture<Boolean> reads = CompletableFuture.completedFuture(true);
    private final LogKV store =
            ColdStore.of(
                    ColdStore.ifEnabled(DecoratedServer.newShard()),
                    () -> !reads.isDone(),
                    () -> reads.join());
    private final Committer committer = new StoreCommitter(store, Durability.BUFFERED);
    private final BlockingQueue<HeldCommit> held = new LinkedBlockingQueue<>();
    private final AtomicLong epoch = new AtomicLong();
    private final AtomicLong commits = new AtomicLong();
    private volatile boolean leads = true;
    private volatile boolean holds;
    private volatile Observer observer;
    private volatile SlotRange slots;
    private volatile CompletableFuture<Boolean> writes = CompletableFuture.completedFuture(true);
    private volatile CompletableFuture<String> writer = new CompletableFuture<>();
    private volatile long appliedMillis;
    private volatile int followers = 1;
    private final BlockingQueue<CompletableFuture<Freshness>> catchUps =
            new LinkedBlockingQueue<>();
    private volatile boolean holdsCatchUps;

    FakeReplica(int shard) {
        this.shard = shard;
    }

    /** Sets whether it leads, without a change of the topology. Either way a new epoch begins. */
    public void setLeading(boolean leading) {
        epoch.incrementAndGet();
        leads = leading;
    }

    /** Narrows its slots before the topology does, as a split would; null to follow that. */
    public void setSlots(SlotRange own) {
        slots = own;
    }

    /** Sets how many other replicas have all its writes. */
    public void setFollowers(int count) {
        followers = count;
    }

    public void setAppliedMillis(long millis) {
        appliedMillis = millis;
    }

    /** Makes all reads miss the cache, and their loads wait for {@link #releaseReads}. */
    public void holdReads() {
        reads = new CompletableFuture<>();
    }

    public void releaseReads() {
        reads.complete(true);
    }

    /** Makes commands that add data wait on their thread for {@link #releaseWrites}. */
    public void holdWrites() {
        writer = new CompletableFuture<>();
        writes = new CompletableFuture<>();
    }

    /** Returns the name of the thread that has run the first such command. */
    public String awaitWriter() {
        return writer.orTimeout(30, TimeUnit.SECONDS).join();
    }

    public void releaseWrites() {
        writes.complete(true);
    }

    /** Makes the next commit wait for the test, which gets it from {@link #awaitCommit}. */
    public void holdNextCommit() {
        holds = true;
    }

    public HeldCommit awaitCommit() throws InterruptedException {
        HeldCommit commit = held.poll(30, TimeUnit.SECONDS);
        assertThat(commit).as("a held commit").isNotNull();
        return commit;
    }

    /** Sets whether catch-ups wait for the test, which gets them from {@link #awaitCatchUp}. */
    public void holdCatchUps(boolean holding) {
        holdsCatchUps = holding;
    }

    public CompletableFuture<Freshness> awaitCatchUp() throws InterruptedException {
        CompletableFuture<Freshness> catchUp = catchUps.poll(30, TimeUnit.SECONDS);
        assertThat(catchUp).as("a held catch-up").isNotNull();
        return catchUp;
    }

    /** Returns the number of commits that were started. */
    public long commits() {
        return commits.get();
    }

    /** Changes the store, as the entry of another leader does. */
    public synchronized void apply(Effects effects) {
        announce(effects);
        write(effects);
    }

    /** The first half of {@link #apply}. */
    public void announce(Effects effects) {
        if (observer != null && !effects.buckets().isEmpty()) {
            effects.buckets().forEach(changes -> store.bucket(changes.bucket()));
            observer.beforeApply(store.stats().sequence(), effects.buckets());
        }
    }

    /** The second half of {@link #apply}. */
    public void write(Effects effects) {
        committer.commit(effects).join();
    }

    @Override
    public void observe(Observer newObserver) {
        observer = newObserver;
    }

    @Override
    public int shard() {
        return shard;
    }

    @Override
    public SlotRange slots() {
        return slots;
    }

    @Override
    public LogKV store() {
        return store;
    }

    @Override
    public Lead beginRound(long millis) {
        return leads ? new Lead(epoch.get(), Math.max(millis, appliedMillis)) : null;
    }

    @Override
    public CompletableFuture<Freshness> catchUp() {
        var catchUp = new CompletableFuture<Freshness>();
        if (holdsCatchUps) {
            catchUps.add(catchUp);
        } else {
            catchUp.complete(Freshness.CURRENT);
        }
        return catchUp;
    }

    @Override
    public long appliedMillis() {
        return appliedMillis;
    }

    @Override
    public IntSupplier trackReplication() {
        return () -> followers;
    }

    @Override
    public long bytesMax() {
        return 4 << 20;
    }

    @Override
    public boolean hasRoomFor(long bytes) {
        writer.complete(Thread.currentThread().getName());
        return writes.join();
    }

    @Override
    public CompletableFuture<Void> commit(Effects effects) {
        commits.incrementAndGet();
        var commit = new HeldCommit(effects);
        if (holds) {
            holds = false;
            held.add(commit);
        } else if (leads) {
            commit.succeed();
        } else {
            commit.fail(false);
        }
        return commit.result;
    }

    /** A commit in progress. */
    public final class HeldCommit {
        private final Effects effects;
        private final CompletableFuture<Void> result = new CompletableFuture<>();

        private HeldCommit(Effects effects) {
            this.effects = effects;
        }

        public Effects effects() {
            return effects;
        }

        public void succeed() {
            apply(effects);
            result.complete(null);
        }

        /** Fails without applying the effects. */
        public void fail(boolean isUndecided) {
            result.completeExceptionally(new NotCommittedException("no quorum", isUndecided));
        }
    }

    @Override
    public void advanceRound(long millis) {}

    @Override
    public long completeMillis() {
        return appliedMillis();
    }

    @Override
    public long appliedTerm() {
        return 0;
    }

    @Override
    public Splitting splitting() {
        return null;
    }

    @Override
    public void beforeHandover(Drain next) {
        drain = next;
    }

    /** Returns what a planned handover would wait for. */
    public Drain drain() {
        return Objects.requireNonNull(drain);
    }
}
