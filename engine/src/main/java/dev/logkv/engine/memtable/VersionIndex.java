package dev.logkv.engine.memtable;

import dev.logkv.engine.base.encoding.MappedReads;
import dev.logkv.engine.base.entry.BucketKey;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Finds the version of a key in a memtable that an old snapshot sees. It follows the key's chain of
 * versions. A long chain is copied into an array once, and binary-searched from then on.
 * Thread-safe.
 */
final class VersionIndex {

    /**
     * The number of links to follow in a version chain before using the key's array. For shorter
     * chains, the links are cheaper than the lookup in {@link #byKey}.
     */
    private static final int LINKS_MAX = 16;

    /** Approximate heap bytes of an indexed key, without the key and its versions. */
    private static final int OBJECT_BYTES = 120;

    private final Map<BucketKey, Versions> byKey = new ConcurrentHashMap<>();
    private final AtomicLong bytes = new AtomicLong();

    /**
     * Returns the entry number of a key's newest version below {@code numberEnd}, or -1 if there is
     * none. The search goes back from the entry {@code newest}.
     */
    int newestBefore(int numberEnd, int newest, EntryTable entries) {
        int number = newest;
        for (int links = 0; number >= numberEnd; links++) {
            if (links == LINKS_MAX) {
                BucketKey key = BucketKey.of(entries.peek(number));
                // Throw if reading the key has failed, because wrong bytes would select another
                // key's versions.
                MappedReads.settle();
                return byKey.computeIfAbsent(key, Versions::new)
                        .newestBefore(numberEnd, number, entries);
            }
            number = entries.previous(number);
        }
        return number;
    }

    /** Returns the approximate heap usage, in bytes. */
    long bytes() {
        return bytes.get();
    }

    /** The entry numbers of all versions of a key, in ascending order. */
    private final class Versions {

        private int[] numbers = {};
        private int count;

        Versions(BucketKey key) {
            bytes.addAndGet((long) OBJECT_BYTES + key.key().length);
        }

        synchronized int newestBefore(int numberEnd, int newest, EntryTable entries) {
            int last = count == 0 ? -1 : numbers[count - 1];
            int added = 0;
            for (int number = newest; number > last; number = entries.previous(number)) {
                added++;
            }
            if (count + added > numbers.length) {
                int before = numbers.length;
                numbers = Arrays.copyOf(numbers, Math.max(count + added, 2 * count));
                bytes.addAndGet((long) (numbers.length - before) * Integer.BYTES);
            }
            for (int i = count + added - 1, number = newest; i >= count; i--) {
                numbers[i] = number;
                number = entries.previous(number);
            }
            count += added;
            int found = Arrays.binarySearch(numbers, 0, count, numberEnd);
            int index = (found < 0 ? ~found : found) - 1;
            return index < 0 ? -1 : numbers[index];
        }
    }
}
