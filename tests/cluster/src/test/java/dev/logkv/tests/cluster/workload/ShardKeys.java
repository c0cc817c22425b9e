package dev.logkv.tests.cluster.workload;

import java.util.List;

/**
 * The keys of one shard that clients currently use. Each is replaced after some operations, so that
 * reads and histories stay short. Thread-safe.
 */
final class ShardKeys {
    private static final int LIST_OPERATIONS_MAX = 200;

    /** Lincheck's verifier takes exponential time; expiries and the final read come on top. */
    private static final int SHORT_OPERATIONS_MAX = 30;

    private final int shard;
    private final String tag;
    final Series list;
    final Series queue;
    final Series register;

    /** The last value seen in a register, so that a good share of the swaps succeeds. */
    volatile String lastValue = "none";

    /** Takes a hash tag in the shard. It also names the bucket of the registers. */
    ShardKeys(int shard, String tag) {
        this.shard = shard;
        this.tag = tag;
        list = new Series("{" + tag + "}list", LIST_OPERATIONS_MAX);
        queue = new Series("{" + tag + "}queue", SHORT_OPERATIONS_MAX);
        register = new Series("{" + tag + "}register", SHORT_OPERATIONS_MAX);
    }

    int shard() {
        return shard;
    }

    String tag() {
        return tag;
    }

    String longLived() {
        return "{" + tag + "}long-lived";
    }

    /** Returns the hash tag of a key. */
    static String tagOf(String key) {
        return key.substring(1, key.indexOf('}'));
    }

    void replaceAll() {
        List.of(list, queue, register).forEach(series -> series.retire(series.current()));
    }

    /** Numbered keys, of which one is in use. */
    static final class Series {
        private final String prefix;
        private final int usesMax;
        private int number;
        private int uses;

        Series(String prefix, int usesMax) {
            this.prefix = prefix;
            this.usesMax = usesMax;
        }

        /** Returns the key for one more operation. */
        synchronized String use() {
            String key = current();
            if (++uses == usesMax) {
                retire(key);
            }
            return key;
        }

        synchronized String current() {
            return prefix + number;
        }

        synchronized void retire(String key) {
            if (key.equals(current())) {
                number++;
                uses = 0;
            }
        }
    }
}
