package dev.logkv;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * The settings of an open store, created with {@link #builder()}. Immutable and thread-safe. The
 * defaults suit most programs. Options are not persisted, so they can change between opens.
 *
 * @param durability see {@link Builder#durability}
 * @param syncInterval see {@link Builder#syncInterval}
 * @param segmentBytes see {@link Builder#segmentBytes}
 * @param memoryBudget see {@link Builder#memoryBudget}
 * @param tableBytes see {@link Builder#tableBytes}
 * @param valueSeparationBytes see {@link Builder#valueSeparationBytes}
 * @param compression see {@link Builder#compression}
 * @param freeSpaceFloor see {@link Builder#freeSpaceFloor}
 * @param stallTimeout see {@link Builder#stallTimeout}
 * @param eventListener see {@link Builder#eventListener}
 * @param resources see {@link Builder#resources}
 * @param expiryClock see {@link Builder#expiryClock}
 * @param scrubBytesPerSecond see {@link Builder#scrubBytesPerSecond}
 * @param diskBytesMax see {@link Builder#diskBytesMax}
 * @param logClock see {@link Builder#logClock}
 */
public record Options(
        Durability durability,
        Duration syncInterval,
        long segmentBytes,
        long memoryBudget,
        long tableBytes,
        int valueSeparationBytes,
        Compression compression,
        long freeSpaceFloor,
        Duration stallTimeout,
        Consumer<? super Event> eventListener,
        Resources resources,
        InstantSource expiryClock,
        long scrubBytesPerSecond,
        long diskBytesMax,
        InstantSource logClock) {

    /** The largest {@code syncInterval}. */
    public static final Duration SYNC_INTERVAL_MAX = Duration.ofDays(1);

    /** The largest {@code stallTimeout}. */
    public static final Duration STALL_TIMEOUT_MAX = Duration.ofDays(1);

    /** The smallest {@code segmentBytes}. Other values must be multiples of it. */
    public static final long SEGMENT_BYTES_MIN = 4 << 10;

    /** The largest {@code segmentBytes}. */
    public static final long SEGMENT_BYTES_MAX = 1 << 30;

    /** The smallest {@code tableBytes}. */
    public static final long TABLE_BYTES_MIN = 4 << 10;

    /** The largest {@code tableBytes}. */
    public static final long TABLE_BYTES_MAX = 1 << 30;

    /** The smallest {@code valueSeparationBytes} other than 0. */
    public static final int VALUE_SEPARATION_BYTES_MIN = 512;

    /** The upper limit of the default {@code freeSpaceFloor}, in bytes. */
    private static final long FLOOR_BYTES_MAX = 96 << 20;

    /** The default {@code freeSpaceFloor} is the disk size divided by this. */
    private static final int FLOOR_PART_OF_DISK = 32;

    /** Marks {@code freeSpaceFloor} as unset, which selects the default. */
    private static final long FLOOR_UNSET = Long.MIN_VALUE;

    /** The default {@code scrubBytesPerSecond}. */
    private static final long SCRUB_BYTES_PER_SECOND = 1 << 20;

    private static final Options DEFAULTS = builder().build();

    /**
     * Validates the options.
     *
     * @throws IllegalArgumentException if a value is out of range; the message names the value and
     *     the range
     */
    public Options {
        Objects.requireNonNull(durability, "durability");
        Objects.requireNonNull(compression, "compression");
        Objects.requireNonNull(eventListener, "eventListener");
        Objects.requireNonNull(resources, "resources");
        Objects.requireNonNull(expiryClock, "expiryClock");
        Objects.requireNonNull(logClock, "logClock");
        OptionRanges.checkSyncInterval(syncInterval);
        OptionRanges.checkSegmentBytes(segmentBytes);
        OptionRanges.checkMemoryBudget(memoryBudget);
        OptionRanges.checkTableBytes(tableBytes);
        OptionRanges.checkValueSeparationBytes(valueSeparationBytes);
        OptionRanges.checkStallTimeout(stallTimeout);
        if (freeSpaceFloor != FLOOR_UNSET) {
            OptionRanges.checkFreeSpaceFloor(freeSpaceFloor);
        }
        OptionRanges.checkScrubBytesPerSecond(scrubBytesPerSecond);
        OptionRanges.checkDiskBytesMax(diskBytesMax);
    }

    /**
     * Returns the disk space that the log leaves free, in bytes. If it was not set, returns the
     * default for a large disk.
     */
    @Override
    public long freeSpaceFloor() {
        return freeSpaceFloor(Long.MAX_VALUE);
    }

    /**
     * Returns the space that the log leaves free on a disk of the given size, in bytes; see {@link
     * Builder#freeSpaceFloor}.
     *
     * @param deviceBytes the disk size, in bytes
     */
    public long freeSpaceFloor(long deviceBytes) {
        return freeSpaceFloor == FLOOR_UNSET
                ? Math.min(FLOOR_BYTES_MAX, deviceBytes / FLOOR_PART_OF_DISK)
                : freeSpaceFloor;
    }

    /** Returns the default options, which {@link LogKV#open(java.nio.file.Path)} uses. */
    public static Options defaults() {
        return DEFAULTS;
    }

    /** Returns all settings as text. An unset free-space floor appears as "default". */
    @Override
    public String toString() {
        String floor = freeSpaceFloor == FLOOR_UNSET ? "default" : Long.toString(freeSpaceFloor);
        return ("Options[durability=%s, syncInterval=%s, segmentBytes=%s, memoryBudget=%s,"
                        + " tableBytes=%s, valueSeparationBytes=%s, compression=%s,"
                        + " freeSpaceFloor=%s, stallTimeout=%s, eventListener=%s, resources=%s,"
                        + " expiryClock=%s, scrubBytesPerSecond=%s,"
                        + " diskBytesMax=%s, logClock=%s]")
                .formatted(
                        durability,
                        syncInterval,
                        segmentBytes,
                        memoryBudget,
                        tableBytes,
                        valueSeparationBytes,
                        compression,
                        floor,
                        stallTimeout,
                        eventListener,
                        resources,
                        expiryClock,
                        scrubBytesPerSecond,
                        diskBytesMax,
                        logClock);
    }

    /** Returns a builder that starts from the defaults. */
    public static Builder builder() {
        return new Builder();
    }

    /** A builder for {@link Options}. Each setter returns this builder. Not thread-safe. */
    public static final class Builder {

        private Durability durability = Durability.BUFFERED;
        private Duration syncInterval = Duration.ofSeconds(1);
        private long segmentBytes = 64 << 20;
        private long memoryBudget = 256 << 20;
        private long tableBytes = 64 << 20;
        private int valueSeparationBytes = 1 << 10;
        private Compression compression = Compression.AUTO;
        private long freeSpaceFloor = FLOOR_UNSET;
        private Duration stallTimeout = Duration.ofMinutes(1);
        private Consumer<? super Event> eventListener = event -> {};
        private Resources resources = Resources.shared();
        private InstantSource expiryClock = InstantSource.system();
        private InstantSource logClock = InstantSource.system();
        private long scrubBytesPerSecond = SCRUB_BYTES_PER_SECOND;
        private long diskBytesMax;

        private Builder() {}

        /**
         * Sets the default durability, for writes that do not specify one. The default is {@link
         * Durability#BUFFERED}.
         *
         * <p>Use {@link Durability#SYNC} if a power loss must not undo the last second of writes.
         * It costs one fsync for each group of concurrent writers (group commit).
         */
        public Builder durability(Durability durability) {
            this.durability = durability;
            return this;
        }

        /**
         * Sets the maximum delay from a buffered write to the start of the next background fsync.
         * The default is one second, and the maximum is {@link #SYNC_INTERVAL_MAX}. Zero disables
         * the background fsync. While a feed or a backup retains the log, it is synced every second
         * regardless, and every 25 ms while a feed's consumer waits in this process.
         *
         * <p>A longer interval saves some disk I/O, but a power loss can undo more writes.
         */
        public Builder syncInterval(Duration syncInterval) {
            this.syncInterval = syncInterval;
            return this;
        }

        /**
         * Sets the size to which log segments grow, in bytes: a multiple of {@link
         * #SEGMENT_BYTES_MIN}, up to {@link #SEGMENT_BYTES_MAX}. The default is 64 MiB.
         *
         * <p>A store's first segment is 256 KiB, and later segments are larger as they fill up. On
         * a small disk, a segment is limited to 1/64 of the store's size plus the free space. A
         * record that does not fit gets a larger segment.
         */
        public Builder segmentBytes(long segmentBytes) {
            this.segmentBytes = segmentBytes;
            return this;
        }

        /**
         * Sets the memory limit for memtables, the block cache and the skip hints of scans, in
         * bytes. It does not include the page cache. The default is 256 MiB, and the minimum is 1
         * MiB.
         *
         * <p>A memtable takes about 20 to 60 bytes per operation, and is freed after its flush. If
         * flushes cannot keep up, writers stall at this limit. A higher limit absorbs longer write
         * bursts at full speed, and a much lower one slows all writes. The limit applies to this
         * store alone; {@link Resources#own} sets a shared limit for several stores.
         *
         * <p>Flushes and compactions need additional memory. One of each can run at a time. Each
         * takes 27 bytes per key of the table that it is writing, and at most {@link #tableBytes}.
         */
        public Builder memoryBudget(long memoryBudget) {
            this.memoryBudget = memoryBudget;
            return this;
        }

        /**
         * Sets the target size of a table (SSTable), in bytes, from {@link #TABLE_BYTES_MIN} to
         * {@link #TABLE_BYTES_MAX}. The default is 64 MiB.
         *
         * <p>With smaller tables, compaction reclaims space in smaller steps, but there are more
         * files. On a small disk, tables are smaller than this size.
         */
        public Builder tableBytes(long tableBytes) {
            this.tableBytes = tableBytes;
            return this;
        }

        /**
         * Sets the threshold for key-value separation, in bytes: values of at least this length are
         * stored in the value log instead of in tables. The default is 1 KiB, and the minimum is
         * {@link Options#VALUE_SEPARATION_BYTES_MIN}. Zero keeps all values in tables.
         *
         * <p>A large value usually stays in the segment where it was first written, and the table
         * stores only a value pointer, so compaction does not copy it. Compaction relocates it only
         * when most of the surrounding data is garbage.
         *
         * <p>A separated value takes one more access to read. With {@linkplain #compression
         * compression}, only values that do not compress are separated. Once it is overwritten or
         * deleted, its space is reclaimed later than that of a small value. Changing this option
         * affects existing values only when compaction moves them.
         */
        public Builder valueSeparationBytes(int valueSeparationBytes) {
            this.valueSeparationBytes = valueSeparationBytes;
            return this;
        }

        /**
         * Sets the block compression for new tables. The default is {@link Compression#AUTO}.
         * Existing tables can be read under any setting, and {@link LogKV#compact} converts them to
         * this one.
         *
         * <p>Compression saves space, but costs CPU time for each block that is read. Flushes and
         * compactions do the compressing, so puts do not. Large values that compress move from the
         * log to the tables, unless key and value exceed 1 MiB.
         */
        public Builder compression(Compression compression) {
            this.compression = compression;
            return this;
        }

        /**
         * Sets the disk space that the log leaves free, in bytes. The default is 1/32 of the disk
         * size, at most 96 MiB. The log always leaves at least enough for the next flush and
         * compaction.
         *
         * <p>When the log reaches this floor, writers stall for up to {@link #stallTimeout} while
         * flushes and compactions reclaim space. If they cannot reclaim any more, the write fails
         * with {@link LogKVException.OutOfSpace}. Deletions, flushes and compactions may go below
         * the floor, so they still work. Other writes succeed again as soon as space is available.
         */
        public Builder freeSpaceFloor(long freeSpaceFloor) {
            this.freeSpaceFloor = freeSpaceFloor;
            return this;
        }

        /**
         * Sets the maximum write stall: how long a write may wait when flushes cannot keep up and
         * the {@link #memoryBudget} is exhausted. After that, the write fails with {@link
         * LogKVException.Io} and has written nothing. The default is one minute, and the maximum is
         * {@link #STALL_TIMEOUT_MAX}. With zero, such a write fails immediately.
         *
         * <p>Only a hung disk needs more than the default. Use a shorter timeout to shed load
         * instead of waiting. The same limit applies to a write that waits for space on a full
         * disk; see {@link #freeSpaceFloor}. It also ends any call that waits for background work
         * which cannot run for lack of memory or threads.
         */
        public Builder stallTimeout(Duration stallTimeout) {
            this.stallTimeout = stallTimeout;
            return this;
        }

        /**
         * Sets a callback for background events. By default there is none. Failures are also logged
         * to the {@link System.Logger} {@code dev.logkv}, with or without a callback.
         *
         * <p>The callback receives events one at a time, in order, on a dedicated daemon thread. It
         * may therefore block, read, write, close the store or exit the JVM. Each call sees the
         * effects of earlier calls. Anything that it throws is logged and ignored.
         *
         * <p>Opening and closing the store wait up to one second for the callback to receive all
         * pending events. A slower callback receives the rest later. While 1,000 events are queued,
         * new ones are dropped, and the loss is logged.
         */
        public Builder eventListener(Consumer<? super Event> eventListener) {
            this.eventListener = eventListener;
            return this;
        }

        /**
         * Sets the resources that this store shares with other stores. The default is {@link
         * Resources#shared}, the JVM-wide background threads.
         *
         * <p>Use {@link Resources#own} to give a group of stores one memory budget, or to isolate
         * its background work from that of other stores.
         */
        public Builder resources(Resources resources) {
            this.resources = resources;
            return this;
        }

        /**
         * Sets the clock by which entries expire. The default is {@link InstantSource#system}. It
         * decides what reads and transactions see, when a time to live starts, and what flushes and
         * compactions drop. The timestamps of the log have {@linkplain #logClock their own clock}.
         *
         * <p>Use it in tests, or on a replica that must expire entries by a replicated time. The
         * clock may stop, or jump in either direction. If it goes back, expired entries reappear,
         * except those that a flush or compaction has dropped. An idle store with expiring entries
         * polls the clock once per second.
         *
         * <p>The clock is called from any thread, also during the open and under the store's locks.
         * It must be fast and thread-safe, and must not throw or use the store.
         */
        public Builder expiryClock(InstantSource expiryClock) {
            this.expiryClock = expiryClock;
            return this;
        }

        /**
         * Sets the rate limit of the background scrub, which verifies all tables and large values
         * and lists the corrupt files in {@link Stats#corruptFiles}. The default is 1 MiB per
         * second, and zero disables the scrub.
         */
        public Builder scrubBytesPerSecond(long scrubBytesPerSecond) {
            this.scrubBytesPerSecond = scrubBytesPerSecond;
            return this;
        }

        /**
         * Sets a limit on the total size of the store's files, in bytes. The default is zero, for
         * no limit; any other value must be at least 8 MiB. The store behaves as if its disk had
         * this size. A store that already exceeds the limit when it opens accepts only deletions
         * until it fits, and may use additional space while it reclaims the deleted data.
         */
        public Builder diskBytesMax(long diskBytesMax) {
            this.diskBytesMax = diskBytesMax;
            return this;
        }

        /**
         * Sets the clock for the timestamps of the log, which feeds report and by which a backup is
         * {@linkplain Backup#restoreUntil restored to a time}. The default is {@link
         * InstantSource#system}.
         *
         * <p>Use it on a replica, so that a write has the time at which it was first made, and not
         * the time at which the replica applied it. While the clock returns {@link Instant#EPOCH},
         * the log repeats its last timestamp. The rules for calls are those of {@link
         * #expiryClock}.
         */
        public Builder logClock(InstantSource logClock) {
            this.logClock = logClock;
            return this;
        }

        /**
         * Validates and returns the options.
         *
         * @throws IllegalArgumentException if a value is out of range
         */
        public Options build() {
            return new Options(
                    durability,
                    syncInterval,
                    segmentBytes,
                    memoryBudget,
                    tableBytes,
                    valueSeparationBytes,
                    compression,
                    freeSpaceFloor,
                    stallTimeout,
                    eventListener,
                    resources,
                    expiryClock,
                    scrubBytesPerSecond,
                    diskBytesMax,
                    logClock);
        }
    }
}
