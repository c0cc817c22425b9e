package dev.logkv.server.connection;

import dev.logkv.server.command.Command;
import dev.logkv.server.command.Flag;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.ReplyBuffer;
import dev.logkv.server.resp.Text;
import dev.logkv.server.spi.ReplyReader;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Tracks a command, such as {@code DBSIZE}, that runs on several shards in sequence, and merges
 * their replies. Integers are added, arrays are joined, and the first string that is not null wins.
 *
 * <p>For a command on the function libraries, the shards' replies must be equal instead. Such a
 * command continues after one shard's error, so that retrying a partly applied command reaches the
 * remaining shards.
 */
public final class Gather {
    /** The heap overhead of an element, which also covers its framing in the reply. */
    private static final int ELEMENT_BYTES = 32;

    private static final String PARTIAL =
            "UNKNOWN the write was applied to only some of this node's shards";

    private final Command command;
    private final long bytesMax;
    private final int clusterShards;

    /** The remaining shards, each identified by one of its hash slots. */
    private final ArrayDeque<Integer> slots;

    private final List<byte[]> elements = new ArrayList<>();
    private long bytes;
    private long sum;

    /** Deferred reads for the shards whose array replies are too large to buffer. */
    private final List<DeferredRead> deferred = new ArrayList<>();

    private ReplyReader.Type type = ReplyReader.Type.NIL;
    private boolean wrote;
    private boolean hasBegun;
    private @Nullable String error;

    /** The first shard's reply to a command on the libraries. */
    private byte @Nullable [] common;

    /** Creates a gather that visits the shards in random order, as {@code RANDOMKEY} requires. */
    public Gather(
            Command command,
            List<Integer> slots,
            int clusterShards,
            RandomGenerator random,
            long bytesMax) {
        this.clusterShards = clusterShards;
        this.command = command;
        this.bytesMax = bytesMax;
        var shuffled = new ArrayList<>(slots);
        Collections.shuffle(shuffled, random);
        this.slots = new ArrayDeque<>(shuffled);
    }

    /** Returns whether any shard has replied. */
    public boolean hasBegun() {
        return hasBegun;
    }

    /** Returns how many shards the cluster had at the start. */
    public int clusterShards() {
        return clusterShards;
    }

    public boolean isComplete() {
        return slots.isEmpty();
    }

    /** Returns the heap size of the replies collected so far. */
    long bytes() {
        return bytes;
    }

    /** Returns a slot of the next shard. */
    public int slot() {
        return slots.element();
    }

    /** Adds the current shard's reply as a deferred read. {@link #add} then gets an empty reply. */
    void defer(DeferredRead read) {
        deferred.add(read);
        bytes += read.bytes();
    }

    /**
     * Returns the merged reply as a deferred read, which the caller must close, or null if no
     * shard's reply was deferred.
     */
    @Nullable DeferredRead takeDeferred() {
        List<DeferredRead> reads = List.copyOf(deferred);
        deferred.clear();
        return reads.isEmpty() ? null : new Joined(elements, reads, bytes);
    }

    /** Releases the deferred reads. */
    void close() {
        deferred.forEach(DeferredRead::close);
        deferred.clear();
    }

    /** Adds the next shard's encoded reply, after its commit. */
    void add(byte[] reply, boolean hasWritten) {
        slots.remove();
        hasBegun = true;
        wrote |= hasWritten;
        if (command.has(Flag.ON_LIBRARIES)) {
            compare(reply);
            return;
        }
        if (reply.length == 0) {
            return;
        }
        var input = new ReplyReader(ByteBuffer.wrap(reply));
        type = input.next();
        switch (type) {
            case ERROR -> fail(Text.of(input.bytes()));
            case INTEGER -> sum += input.number();
            case ARRAY -> {
                for (long left = input.number(); left > 0 && error == null; left--) {
                    input.next();
                    addBulk(input.bytes());
                }
            }
            case BULK -> {
                addBulk(input.bytes());
                slots.clear();
            }
            default -> {} // OK or null
        }
    }

    /** Ends the command with an error of the next shard. */
    public void fail(String reason) {
        close();
        slots.clear();
        elements.clear();
        bytes = 0;
        if (wrote && !reason.startsWith("UNKNOWN")) {
            error = PARTIAL;
        } else if (reason.startsWith("MOVED")) {
            // Do not redirect: the other node would run the command on a different set of shards.
            error = "TRYAGAIN the command was not applied: a shard has changed its leader";
        } else {
            error = reason;
        }
    }

    void writeTo(ReplyBuffer reply) {
        if (error != null) {
            reply.error(error);
            return;
        }
        if (common != null) {
            reply.encoded(common);
            return;
        }
        if (command.usesBuckets()) {
            elements.sort(Arrays::compareUnsigned);
        }
        switch (type) {
            case STATUS -> reply.ok();
            case INTEGER -> reply.integer(sum);
            case ARRAY -> reply.bulks(elements);
            default -> reply.bulk(elements.isEmpty() ? null : elements.getFirst());
        }
    }

    private void compare(byte[] reply) {
        if (common == null) {
            common = reply;
            bytes = reply.length;
        } else if (!Arrays.equals(common, reply)) {
            String refusal = Text.excerpt(reply[0] == '-' ? reply : common).substring(1).strip();
            error =
                    wrote
                            ? PARTIAL + "; another replied: " + refusal
                            : "TRYAGAIN this node's shards have different function libraries. If this persists, repeat the last FUNCTION command that changed them on every master";
        }
    }

    private record Joined(List<byte[]> elements, List<DeferredRead> reads, long bytes)
            implements DeferredRead {
        @Override
        public void writeTo(ReplyBuffer reply, LongConsumer memory) {
            reply.joinArrays(() -> {
                reply.bulks(elements);
                reads.forEach(read -> read.writeTo(reply, memory));
            });
        }

        @Override
        public void count(long nanos) {
            reads.forEach(read -> read.count(nanos / reads.size()));
        }

        @Override
        public boolean blocksWrites() {
            return reads.stream().anyMatch(DeferredRead::blocksWrites);
        }

        @Override
        public void close() {
            reads.forEach(DeferredRead::close);
        }
    }

    private void addBulk(byte[] element) {
        elements.add(element);
        bytes += element.length + ELEMENT_BYTES;
        if (bytes > bytesMax) {
            fail(CommandException.tooLarge("the reply", bytesMax).reply());
        }
    }
}
