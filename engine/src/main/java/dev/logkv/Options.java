package dev.logkv;

import java.time.Duration;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * The settings of an open store. Immutable; made by {@link #builder()}. The defaults suit most
 * programs. Options are not stored, so each open may use different ones.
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
        Resources resources) {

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

    /** The largest default of {@code freeSpaceFloor}, in bytes. On small devices it is less. */
    private static final long FLOOR_BYTES_MAX = 96 << 20;

    /** The default of {@code freeSpaceFloor} is the size of the device divided by this. */
    private static final int FLOOR_PART_OF_DEVICE = 32;

    /** In place of a {@code freeSpaceFloor}: use the default. */
    private static final long FLOOR_UNSET = Long.MIN_VALUE;

    private static final Options DEFAULTS = builder().build();

    /**
     * Checks every value.
     *
     * @throws IllegalArgumentException if a value is out of its range; the message names the value
     *     and the range
     */
    public Options {
        Objects.requireNonNull(durability, "durability");
        Objects.requireNonNull(compression, "compression");
        Objects.requireNonNull(eventListener, "eventListener");
        Objects.requireNonNull(resources, "resources");
        if (syncInterval.isNegative() || syncInterval.compareTo(SYNC_INTERVAL_MAX) > 0) {
            throw new IllegalArgumentException(
                    "syncInterval of %s, allowed are 0 (no background sync) to %s"
                            .formatted(syncInterval, SYNC_INTERVAL_MAX));
        }
        if (segmentBytes < SEGMENT_BYTES_MIN
                || segmentBytes > SEGMENT_BYTES_MAX
                || segmentBytes % SEGMENT_BYTES_MIN != 0) {
            throw new IllegalArgumentException(
                    String.format(
                            Locale.ROOT,
                            "segmentBytes of %,d, allowed are multiples of %,d up to %,d",
                            segmentBytes,
                            SEGMENT_BYTES_MIN,
                            SEGMENT_BYTES_MAX));
        }
        checkMemoryBudget(memoryBudget);
        if (tableBytes < TABLE_BYTES_MIN || tableBytes > TABLE_BYTES_MAX) {
            throw new IllegalArgumentException(
                    String.format(
                            Locale.ROOT,
                            "tableBytes of %,d, allowed are %,d to %,d",
                            tableBytes,
                            TABLE_BYTES_MIN,
                            TABLE_BYTES_MAX));
        }
        if (valueSeparationBytes != 0
                && (valueSeparationBytes < VALUE_SEPARATION_BYTES_MIN
                        || valueSeparationBytes > LogKV.VALUE_BYTES_MAX)) {
            throw new IllegalArgumentException(
                    String.format(
                            Locale.ROOT,
                            "valueSeparationBytes of %,d, allowed are 0 (never) and %,d to %,d",
                            valueSeparationBytes,
                            VALUE_SEPARATION_BYTES_MIN,
                            LogKV.VALUE_BYTES_MAX));
        }
        if (stallTimeout.isNegative() || stallTimeout.compareTo(STALL_TIMEOUT_MAX) > 0) {
            throw new IllegalArgumentException(
                    "stallTimeout of %s, allowed are 0 (refuse at once) to %s"
                            .formatted(stallTimeout, STALL_TIMEOUT_MAX));
        }
        if (freeSpaceFloor < 0 && freeSpaceFloor != FLOOR_UNSET) {
            throw new IllegalArgumentException(
                    String.format(
                            Locale.ROOT,
                            "freeSpaceFloor of %,d bytes, at least 0",
                            freeSpaceFloor));
        }
    }

    static void checkMemoryBudget(long bytes) {
        if (bytes < Resources.MEMORY_BUDGET_MIN) {
            throw new IllegalArgumentException(
                    String.format(
                            Locale.ROOT,
                            "memoryBudget of %,d bytes, at least %,d",
                            bytes,
                            Resources.MEMORY_BUDGET_MIN));
        }
    }

    /** As above, with {@link Resources#shared}. */
    public Options(
            Durability durability,
            Duration syncInterval,
            long segmentBytes,
            long memoryBudget,
            long tableBytes,
            int valueSeparationBytes,
            Compression compression,
            long freeSpaceFloor,
            Duration stallTimeout,
            Consumer<? super Event> eventListener) {
        this(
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
                Resources.shared());
    }

    /**
     * Returns how much space on the device the log leaves free, in bytes. If it was not set, this
     * is the default for large devices.
     */
    @Override
    public long freeSpaceFloor() {
        return freeSpaceFloor(Long.MAX_VALUE);
    }

    /**
     * Returns how much space the log leaves free on a device of a given size, in bytes; see {@link
     * Builder#freeSpaceFloor}.
     *
     * @param deviceBytes size of the device, in bytes
     */
    public long freeSpaceFloor(long deviceBytes) {
        return freeSpaceFloor == FLOOR_UNSET
                ? Math.min(FLOOR_BYTES_MAX, deviceBytes / FLOOR_PART_OF_DEVICE)
                : freeSpaceFloor;
    }

    /** Returns the options that {@link LogKV#open(java.nio.file.Path)} uses. */
    public static Options defaults() {
        return DEFAULTS;
    }

    /** Returns all settings, with the free-space floor as "default" where it follows the device. */
    @Override
    public String toString() {
        String floor = freeSpaceFloor == FLOOR_UNSET ? "default" : Long.toString(freeSpaceFloor);
        return "Options[durability="
                + durability
                + ", syncInterval="
                + syncInterval
                + ", segmentBytes="
                + segmentBytes
                + ", memoryBudget="
                + memoryBudget
                + ", tableBytes="
                + tableBytes
                + ", valueSeparationBytes="
                + valueSeparationBytes
                + ", compression="
                + compression
                + ", freeSpaceFloor="
                + floor
                + ", stallTimeout="
                + stallTimeout
                + ", eventListener="
                + eventListener
                + ", resources="
                + resources
                + "]";
    }

    /** Returns a builder that starts from the defaults. */
    public static Builder builder() {
        return new Builder();
    }

    /** Collects options. Each method that sets one returns this builder. */
    public static final class Builder {

        private Durability durability = Durability.BUFFERED;
        private Duration syncInterval = Duration.ofSeconds(1);
        private long segmentBytes = 64 << 20;
        private long memoryBudget = 256 << 20;
        private long tableBytes = 64 << 20;
        private int valueSeparationBytes = 1 << 10;
        private Compression compression = Compression.NONE;
        private long freeSpaceFloor = FLOOR_UNSET;
        private Duration stallTimeout = Duration.ofMinutes(1);
        private Consumer<? super Event> eventListener = event -> {};
        private Resources resources = Resources.shared();

        private Builder() {}

        /**
         * Sets the durability of writes that do not specify their own. Default {@link
         * Durability#BUFFERED}.
         *
         * <p>Use {@link Durability#SYNC} if a power loss must not take the last second of writes.
         * It costs one sync of the device for each group of writers that wait together.
         */
        public Builder durability(Durability durability) {
            this.durability = durability;
            return this;
        }

        /**
         * Sets how long after a buffered write the next background sync starts at the latest.
         * Default one second, at most {@link #SYNC_INTERVAL_MAX}. Zero switches the background sync
         * off. While the log is kept for a feed or a backup, it is synced every second all the
         * same.
         *
         * <p>A longer interval saves some disk traffic, but a power loss can take more writes.
         */
        public Builder syncInterval(Duration syncInterval) {
            this.syncInterval = syncInterval;
            return this;
        }

        /**
         * Sets the size up to which segments of the log grow, in bytes: a multiple of {@link
         * #SEGMENT_BYTES_MIN} up to {@link #SEGMENT_BYTES_MAX}. Default 64 MiB.
         *
         * <p>The first segment of a store has 256 KiB, and later ones become larger as they are
         * filled. On a small device they stay smaller: at most 1/64 of the space that the store
         * takes and the device has free. A record that does not fit gets a larger segment.
         */
        public Builder segmentBytes(long segmentBytes) {
            this.segmentBytes = segmentBytes;
            return this;
        }

        /**
         * Sets how much memory the memtables and the skip hints of scans may take, in bytes, not
         * counting the page cache. At least 1 MiB, default 256 MiB.
         *
         * <p>A memtable takes 20 to 50 bytes for each operation and is freed after its flush. If
         * flushes cannot keep up, writers wait when this limit is reached. The limit is for this
         * store alone; {@link Resources#own} sets one for several stores together. A higher limit
         * lets a longer burst of writes run at full speed. A much lower one makes all writes
         * slower.
         *
         * <p>Flushes and merges need memory in addition. One flush and one merge can run at the
         * same time. Each takes 27 bytes for every key of the table that it is writing, and never
         * more than {@link #tableBytes}.
         */
        public Builder memoryBudget(long memoryBudget) {
            this.memoryBudget = memoryBudget;
            return this;
        }

        /**
         * Sets the size at which a sorted table is full, in bytes, from {@link #TABLE_BYTES_MIN} to
         * {@link #TABLE_BYTES_MAX}. Default 64 MiB.
         *
         * <p>With smaller tables, merges free space in smaller steps, but there are more files. On
         * a small device, tables are smaller than this.
         */
        public Builder tableBytes(long tableBytes) {
            this.tableBytes = tableBytes;
            return this;
        }

        /**
         * Sets from which length on values are kept outside the sorted tables, in bytes: at least
         * {@link Options#VALUE_SEPARATION_BYTES_MIN}, or 0 to keep all values in tables. Default 1
         * KiB.
         *
         * <p>A long value usually stays in the segment where it was first written, and the table
         * contains only a pointer to it. So merges do not copy it. They move it only when most of
         * the data around it is dead.
         *
         * <p>Such a value needs one more access to read and is never compressed. After it was
         * overwritten or deleted, its space is freed later than that of a short value. A change of
         * this option affects existing values only when a merge moves them.
         */
        public Builder valueSeparationBytes(int valueSeparationBytes) {
            this.valueSeparationBytes = valueSeparationBytes;
            return this;
        }

        /**
         * Sets how the blocks of new tables are compressed. Default {@link Compression#NONE}.
         * Existing tables can be read with any setting.
         *
         * <p>Compression saves space, but costs processor time for each block that is read. Values
         * that are kept outside the tables are not compressed; see {@link #valueSeparationBytes}.
         */
        public Builder compression(Compression compression) {
            this.compression = compression;
            return this;
        }

        /**
         * Sets how much space on the device the log leaves free, in bytes. The default is 1/32 of
         * the device, and at most 96 MiB. The log always leaves at least what the next flush and
         * merge need.
         *
         * <p>If the log needs more space than it may take, writers wait while flushes and merges
         * free some, for at most {@link #stallTimeout}. If these cannot free any more, the write is
         * refused with {@link LogKVException.OutOfSpace}. Deletions are still possible: they may go
         * below this limit, and so may flushes and merges. Other writes are possible again as soon
         * as there is space.
         */
        public Builder freeSpaceFloor(long freeSpaceFloor) {
            this.freeSpaceFloor = freeSpaceFloor;
            return this;
        }

        /**
         * Sets how long a write may wait when flushes cannot keep up and the {@link #memoryBudget}
         * is used up. After that time it is refused with {@link LogKVException.Io}, and nothing was
         * written. Default one minute, at most {@link #STALL_TIMEOUT_MAX}. With zero, a write is
         * refused at once.
         *
         * <p>Only a device that hangs needs more than the default. Use a shorter time if your
         * program should rather refuse work than wait. The same limit applies to a write that waits
         * for space on a full device; see {@link #freeSpaceFloor}.
         */
        public Builder stallTimeout(Duration stallTimeout) {
            this.stallTimeout = stallTimeout;
            return this;
        }

        /**
         * Sets a callback that receives the events of the background work. By default there is
         * none. Faults are also logged, with or without a callback, by the {@link System.Logger}
         * {@code dev.logkv}.
         *
         * <p>The callback receives one event at a time, in their order, on a daemon thread that
         * does nothing else. It may therefore wait, read, write and close the store, or end the
         * JVM. Each call sees the effects of earlier calls. Whatever it throws is logged and
         * ignored.
         *
         * <p>Opening and closing the store wait up to one second until the callback has received
         * all events so far. If it needs longer, it receives the rest later. If 1,000 events are
         * waiting, new ones are dropped, and this is logged.
         */
        public Builder eventListener(Consumer<? super Event> eventListener) {
            this.eventListener = eventListener;
            return this;
        }

        /**
         * Sets what this store shares with others. Default {@link Resources#shared}: the threads of
         * all stores of the JVM.
         *
         * <p>Use {@link Resources#own} to limit the memory of several stores together, or to keep
         * the background work of some apart from that of others.
         */
        public Builder resources(Resources resources) {
            this.resources = resources;
            return this;
        }

        /**
         * Returns the options that were set.
         *
         * @throws IllegalArgumentException if a value is out of its range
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
                    resources);
        }
    }
}
