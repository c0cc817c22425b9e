package dev.logkv.cli.serve;

import dev.logkv.cli.console.Humanize;
import java.util.Optional;

/**
 * How a server's memory is divided. The launcher sizes the heap, and the server derives its other
 * limits from the heap; scripts get the remaining memory. All sizes are in bytes.
 *
 * @param limit the container's limit, or the machine's memory
 * @param heap the maximum heap size, which covers the block cache, requests and the transfers of
 *     backups
 * @param replicas the number of shard replicas on a cluster node, or 0 for a standalone server
 * @param script the memory limit of one script, or 0 without scripts
 */
record MemoryPlan(
        long limit, long heap, long memtables, int replicas, boolean usesS3, long script) {

    private static final long MIB = 1 << 20;

    /**
     * The JVM's own memory: classes, compiled code, the JIT compiler's working memory and stacks.
     */
    private static final long JVM_BYTES = 80 * MIB;

    /** The extra memory that Ratis and gRPC need on a cluster node, including direct buffers. */
    private static final long NODE_BYTES = 56 * MIB;

    private static final long REPLICA_BYTES = 8 * MIB;
    private static final long S3_BYTES = 24 * MIB;

    /**
     * The minimum memory left for the page cache. With less, the kernel keeps evicting the JVM's
     * own code and the active log segment.
     */
    private static final long PAGE_CACHE_BYTES_MIN = 24 * MIB;

    /**
     * The heap size divided by this number is the server's limit for replies that clients have not
     * read yet. These replies are in direct buffers, outside the heap.
     */
    private static final int REPLIES_PART_OF_HEAP = 4;

    /**
     * The script limit is not lowered below about 1/32 of all memory, even if the plan then does
     * not fit, because the other consumers rarely all peak at once.
     */
    private static final int SCRIPT_PART_MIN = 32;

    private static final long SCRIPT_BYTES_DEFAULT = 128 * MIB;
    private static final long SCRIPT_BYTES_MAX = 2048 * MIB;

    MemoryPlan withScript(long bytes) {
        return new MemoryPlan(limit, heap, memtables, replicas, usesS3, bytes);
    }

    /** Returns this plan with the largest script memory limit that fits, up to 128 MiB. */
    MemoryPlan withDefaultScript() {
        return withScriptUpTo(SCRIPT_BYTES_DEFAULT);
    }

    /** Returns this plan with the largest script memory limit that fits, up to 2 GiB. */
    MemoryPlan withLargestScript() {
        MemoryPlan largest = withScriptUpTo(SCRIPT_BYTES_MAX);
        return largest.fits() ? largest : withDefaultScript();
    }

    private MemoryPlan withScriptUpTo(long bytesMax) {
        long bytes = bytesMax;
        while (!withScript(bytes).fits() && bytes > Math.max(MIB, limit / SCRIPT_PART_MIN)) {
            bytes /= 2;
        }
        return withScript(bytes);
    }

    String describe() {
        return "memory plan for %s: up to %s of heap, %s of memtables, %s of replies%s, and about %s for the JVM"
                .formatted(
                        Humanize.bytes(limit),
                        Humanize.bytes(heap),
                        Humanize.bytes(memtables),
                        Humanize.bytes(replies()),
                        script == 0
                                ? ""
                                : ", %s for Lua (--script-memory %s)"
                                        .formatted(Humanize.bytes(lua()), Humanize.bytes(script)),
                        Humanize.bytes(jvm()));
    }

    Optional<String> warning() {
        if (fits()) {
            return Optional.empty();
        }
        String remedy = "";
        if (script > 0 && withDefaultScript().fits()) {
            remedy =
                    ", or lower --script-memory to " + Humanize.bytes(withDefaultScript().script());
        } else if (heap > Math.max(64 * MIB, limit / 4)) {
            remedy = ", or lower the heap (-Xmx in LOGKV_JAVA_OPTIONS)";
        }
        return Optional.of(
                "these settings can need %s of memory, but there are only %s, so the system may kill the server under load; give it more%s"
                        .formatted(Humanize.bytes(total()), Humanize.bytes(limit), remedy));
    }

    private boolean fits() {
        return total() <= limit;
    }

    private long total() {
        return heap + memtables + replies() + lua() + jvm() + PAGE_CACHE_BYTES_MIN;
    }

    private long replies() {
        return heap / REPLIES_PART_OF_HEAP;
    }

    /**
     * Returns the most memory that Lua can use. The script limit applies separately to the script
     * on the event loop, to the data that functions retain, and on a cluster node to all scripts on
     * shard threads together. The overhead of malloc adds a quarter.
     */
    private long lua() {
        return script * (replicas == 0 ? 2 : 3) * 5 / 4;
    }

    private long jvm() {
        return JVM_BYTES
                + (replicas == 0 ? 0 : NODE_BYTES + replicas * REPLICA_BYTES)
                + (usesS3 ? S3_BYTES : 0);
    }
}
