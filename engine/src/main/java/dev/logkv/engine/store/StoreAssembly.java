package dev.logkv.engine.store;

import dev.logkv.Compression;
import dev.logkv.Options;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.measure.Measures;
import dev.logkv.engine.base.task.Events;
import dev.logkv.engine.base.task.RetryPolicy;
import dev.logkv.engine.base.task.Scheduler;
import dev.logkv.engine.base.task.Signal;
import dev.logkv.engine.base.task.Supervisor;
import dev.logkv.engine.log.Log;
import dev.logkv.engine.log.RecoveredLog;
import dev.logkv.engine.log.retention.FinishedSegments;
import dev.logkv.engine.log.retention.LoadedFiles;
import dev.logkv.engine.log.retention.SegmentFactory;
import dev.logkv.engine.store.background.BackgroundScrub;
import dev.logkv.engine.store.background.CompactionContext;
import dev.logkv.engine.store.background.CompactionTask;
import dev.logkv.engine.store.background.DiskBudget;
import dev.logkv.engine.store.background.FlushTask;
import dev.logkv.engine.store.background.GarbageMeter;
import dev.logkv.engine.store.background.Headroom;
import dev.logkv.engine.store.background.LoadInstaller;
import dev.logkv.engine.store.background.TableSet;
import dev.logkv.engine.store.checkpoint.Checkpointer;
import dev.logkv.engine.store.load.Loads;
import dev.logkv.engine.store.read.ConflictChecker;
import dev.logkv.engine.store.read.Health;
import dev.logkv.engine.store.read.Leaks;
import dev.logkv.engine.store.read.ReadPath;
import dev.logkv.engine.store.read.ReadState;
import dev.logkv.engine.store.read.ScanSorter;
import dev.logkv.engine.store.read.SkipHints;
import dev.logkv.engine.store.write.ActiveMemtable;
import dev.logkv.engine.store.write.ActiveSegment;
import dev.logkv.engine.store.write.Appender;
import dev.logkv.engine.store.write.DurableWrites;
import dev.logkv.engine.store.write.GroupCommit;
import dev.logkv.engine.store.write.MemtableRebuilder;
import dev.logkv.engine.store.write.PagePrefaulter;
import dev.logkv.engine.store.write.Reclaimer;
import dev.logkv.engine.store.write.SegmentSupply;
import dev.logkv.engine.store.write.SpaceWait;
import dev.logkv.engine.store.write.StarvationGuard;
import dev.logkv.engine.store.write.Throttle;
import dev.logkv.engine.store.write.WriteLock;
import dev.logkv.engine.store.write.WritePath;
import dev.logkv.engine.table.format.Compressors;
import dev.logkv.engine.table.write.TableSettings;
import dev.logkv.engine.tree.compaction.TreeShape;
import dev.logkv.engine.tree.compaction.TreeTools;
import dev.logkv.engine.tree.compaction.ValueSettings;
import dev.logkv.engine.tree.compaction.policy.Picker;
import dev.logkv.engine.tree.version.Manifest;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;

/**
 * Constructs the components of an open store in dependency order, and starts its background tasks.
 * An instance assembles one store.
 */
final class StoreAssembly {

    private final Environment environment;
    private final Options options;
    private final TreeShape shape;
    private final Events events;
    private final Health health;
    private final Directory directory;
    private final Manifest manifest;
    private final TableSet tables;
    private final LoadedFiles loaded;
    private final FinishedSegments finished;
    private final SegmentFactory factory;

    /** Whether the store is opened read-only; another process may be writing to it. */
    private final boolean forReading;

    // Each signal wakes one background task.
    private final Signal toSupply = new Signal();
    private final Signal toRebuild = new Signal();
    private final Signal toSync = new Signal();
    private final Signal toReclaim = new Signal();
    private final Signal toCompaction = new Signal();
    private final Signal toFlush = new Signal();
    private final Signal toSort = new Signal();
    private final Signal toScrub = new Signal();

    StoreAssembly(
            Environment environment,
            Options options,
            TreeShape shape,
            Events events,
            Health health,
            Directory directory,
            Manifest manifest,
            TableSet tables,
            boolean forReading)
            throws IOException {
        this.forReading = forReading;
        this.environment = environment;
        this.options = options;
        this.shape = shape;
        this.events = events;
        this.health = health;
        this.directory = directory;
        this.manifest = manifest;
        this.tables = tables;
        long floor = options.freeSpaceFloor(directory.deviceBytes());
        this.loaded = new LoadedFiles(environment.fileSystem(), directory);
        this.finished =
                new FinishedSegments(
                        directory,
                        loaded,
                        floor,
                        options.segmentBytes(),
                        toSync,
                        fault -> events.warn("%s", fault));
        this.factory = new SegmentFactory(directory, floor, finished);
    }

    /** Returns the segment factory, which recovery needs before the store is assembled. */
    SegmentFactory factory() {
        return factory;
    }

    /** Returns the component that retains, recycles or deletes flushed segments. */
    FinishedSegments finished() {
        return finished;
    }

    /** Constructs all components on top of a recovered log, and starts the background tasks. */
    StoreParts assemble(RecoveredLog recovered, RecoveredMemtables memtables) {
        Log log = new Log(recovered, forReading ? 0 : options.segmentBytes());
        Scheduler scheduler = environment.scheduler();
        ReadState state =
                new ReadState(
                        memtables.view(
                                recovered.segments(),
                                tables,
                                new SkipHints(options.memoryBudget())),
                        recovered.nextSequence() - 1,
                        toReclaim);
        state.onUpdate(view -> tables.residency().updateMemtables(view.memoryBytes()));
        ScanSorter sorter = new ScanSorter(state, toSort);
        Measures measures = new Measures(directory.path().toString());
        Leaks leaks = new Leaks(state.readers(), scheduler, events);
        ValueSettings valueSettings = ValueSettings.of(options);
        TreeTools tools =
                new TreeTools(directory, settings(), valueSettings, shape, manifest::newNumber);
        DiskBudget diskBudget = new DiskBudget(directory, options, tables, state, tools, finished);
        long memoryBudget = Math.min(options.memoryBudget(), options.resources().memoryBudget());
        GarbageMeter garbage = new GarbageMeter(state, scheduler, manifest.hashSeed());
        Throttle throttle =
                new Throttle(
                        scheduler,
                        state,
                        memoryBudget,
                        environment.memory(),
                        options.stallTimeout(),
                        view -> new Picker(tools).runDebt(view.version()),
                        measures,
                        toFlush);
        SpaceWait spaceWait =
                new SpaceWait(scheduler, events, measures, toCompaction, options.stallTimeout());
        SegmentSupply supply =
                new SegmentSupply(
                        factory,
                        finished,
                        environment.memory(),
                        diskBudget,
                        spaceWait,
                        toSupply,
                        measures,
                        log.active().header().number(),
                        log.active().capacity(),
                        ActiveSegment.memtableBytesMax(memoryBudget));
        Reclaimer reclaimer =
                new Reclaimer(
                        directory,
                        state,
                        log,
                        finished,
                        spaceWait,
                        scheduler,
                        toReclaim,
                        !forReading);
        MemtableRebuilder rebuilder =
                new MemtableRebuilder(
                        environment.memory(),
                        events,
                        manifest.hashSeed(),
                        valueSettings.separatedFrom(),
                        toRebuild);
        StarvationGuard starvationGuard = new StarvationGuard(scheduler, measures, health);
        WriteLock writeLock = new WriteLock();
        InstantSource logClock = environment.logClock(options, log);
        Appender appender = new Appender(log, directory, health, scheduler, measures);
        ActiveMemtable memtable =
                new ActiveMemtable(log, appender, state, health, rebuilder, reclaimer, toSync);
        ActiveSegment active =
                new ActiveSegment(
                        writeLock,
                        log,
                        appender,
                        memtable,
                        state,
                        health,
                        supply,
                        throttle,
                        logClock,
                        manifest.hashSeed(),
                        valueSettings.separatedFrom(),
                        memoryBudget,
                        environment.memory(),
                        toSync,
                        toFlush,
                        toCompaction,
                        toRebuild,
                        sorter);
        WritePath writePath =
                new WritePath(
                        writeLock,
                        log,
                        appender,
                        active,
                        memtable,
                        state,
                        health,
                        throttle,
                        spaceWait,
                        starvationGuard,
                        logClock,
                        measures);
        DurableWrites durableWrites =
                new DurableWrites(
                        writeLock, log, appender, active, memtable, state, health, throttle,
                        logClock, scheduler);
        health.onUnsettled(writePath::settleDoubt);
        GroupCommit groupCommit =
                new GroupCommit(
                        writePath,
                        durableWrites,
                        scheduler,
                        health,
                        spaceWait,
                        starvationGuard,
                        measures,
                        toSync,
                        syncMillis(options.syncInterval()),
                        finished::isHeld);
        Headroom headroom =
                new Headroom(diskBudget, state, supply::preparedBytes, scheduler, toCompaction);
        CompactionContext context =
                new CompactionContext(
                        directory,
                        tables,
                        state,
                        reclaimer,
                        leaks,
                        throttle,
                        diskBudget,
                        headroom,
                        garbage,
                        spaceWait,
                        health,
                        scheduler,
                        environment.clock(),
                        environment.expiryClock(options),
                        measures);
        FlushTask flush =
                new FlushTask(context, writePath, active, finished, toFlush, toCompaction);
        CompactionTask compaction =
                new CompactionTask(context, toCompaction, events, writePath::appendedBytes, active);
        health.onReadOnly(reason -> {
            throttle.end(reason);
            spaceWait.end();
            flush.abandon(reason);
            compaction.abandon(reason);
        });
        state.readers().onRelease(compaction::wakeIfIdle);
        StoreParts parts =
                new StoreParts(
                        environment,
                        options,
                        events,
                        measures,
                        directory,
                        tables,
                        health,
                        state,
                        leaks,
                        new ReadPath(
                                state,
                                health,
                                leaks,
                                sorter,
                                environment.expiryClock(options),
                                measures,
                                tables.residency(),
                                manifest.hashSeed()),
                        writePath,
                        groupCommit,
                        new Checkpointer(
                                environment.fileSystem(),
                                directory,
                                manifest.storeId(),
                                manifest.hashSeed(),
                                environment.clock(),
                                environment.random(),
                                state,
                                health,
                                writePath,
                                groupCommit,
                                options.segmentBytes()),
                        loads(context, flush, active, measures),
                        new StoreParts.Segments(factory, supply, active, finished),
                        new StoreParts.Isolation(
                                new ConflictChecker(state, health, manifest.hashSeed()),
                                starvationGuard,
                                new TransactionScope()),
                        new StoreParts.Pressure(throttle, spaceWait, headroom, garbage),
                        new StoreParts.Tasks(
                                supervisor(supply, rebuilder, groupCommit),
                                flush,
                                compaction,
                                reclaimer));
        try {
            if (forReading) {
                health.openForReading();
                parts.tasks().supervisor().supervise("reclaim", reclaimer, toReclaim);
            } else {
                start(parts, rebuilder, new PagePrefaulter(log, supply, scheduler));
                parts.tasks().supervisor().supervise("sort", sorter, toSort);
                startScrub(parts.tasks().supervisor(), context);
            }
        } catch (Throwable failure) {
            parts.tasks().supervisor().close(); // the caller closes the files
            throw failure;
        }
        return parts;
    }

    private Loads loads(
            CompactionContext context, FlushTask flush, ActiveSegment active, Measures measures) {
        return new Loads(
                environment.scheduler(),
                environment.memory(),
                environment.clock(),
                context.state(),
                health,
                new LoadInstaller(context, flush, active, finished, loaded),
                measures,
                options.memoryBudget());
    }

    private TableSettings settings() {
        return new TableSettings(
                        manifest.storeId(),
                        manifest.hashSeed(),
                        shape.batchBytes(),
                        Compressors.of(
                                options.compression() == Compression.AUTO
                                        ? tables.compression()
                                        : options.compression()))
                .helpedBy(environment.scheduler()::assist);
    }

    private Supervisor supervisor(
            SegmentSupply supply, MemtableRebuilder rebuilder, GroupCommit groupCommit) {
        return new Supervisor(
                environment.scheduler(),
                events,
                RetryPolicy.DEFAULT.withPatience(options.stallTimeout()),
                (task, cause) -> {
                    health.turnReadOnly(
                            "the background task '" + task + "' failed permanently", cause);
                    supply.abandon(cause);
                    rebuilder.abandon(cause);
                    groupCommit.abandon(cause);
                });
    }

    private void start(StoreParts parts, MemtableRebuilder rebuilder, PagePrefaulter pages) {
        Supervisor supervisor = parts.tasks().supervisor();
        supervisor.supervise("segment-supply", parts.segments().supply(), toSupply);
        supervisor.supervise(
                "index-rebuild",
                () -> {
                    // Prefaulting is cheap, so it shares the rebuilder's mostly idle task.
                    pages.run();
                    return rebuilder.run();
                },
                toRebuild);
        supervisor.supervise("sync", parts.groupCommit(), toSync);
        supervisor.supervise("reclaim", parts.tasks().reclaimer(), toReclaim);
        supervisor.supervise("compaction", parts.tasks().compaction(), toCompaction);
        supervisor.supervise("flush", parts.tasks().flush(), toFlush);
    }

    private void startScrub(Supervisor supervisor, CompactionContext context) {
        if (options.scrubBytesPerSecond() > 0) {
            supervisor.supervise(
                    "scrub",
                    new BackgroundScrub(context, options.scrubBytesPerSecond(), toScrub),
                    toScrub);
        }
    }

    /**
     * Converts the sync interval to milliseconds. Rounds up, so that only a zero interval disables
     * the background sync.
     */
    private static long syncMillis(Duration interval) {
        return interval.plusNanos(999_999).toMillis();
    }
}
