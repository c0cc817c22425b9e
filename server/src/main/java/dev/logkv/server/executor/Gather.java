package dev.logkv.server.executor;

import dev.logkv.server.command.Command;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.ReplyBuffer;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A command on all keys that runs on several shards, one after the other, and its merged reply:
 * integers are added, arrays are joined, and the first string that is not null wins.
 */
final class Gather {
    /** The heap overhead of an element, which also covers its framing in the reply. */
    private static final int ELEMENT_BYTES = 32;

    private final Command command;
    private final long bytesMax;

    /** A slot of each shard that is still to come. */
    private final ArrayDeque<Integer> slots;

    private final List<byte[]> elements = new ArrayList<>();
    private long bytes;
    private long sum;
    private char type;
    private boolean wrote;
    private @Nullable String error;

    /** The shards come in a random order, for the sake of {@code RANDOMKEY}. */
    Gather(Command command, List<Integer> slots, RandomGenerator random, long bytesMax) {
        this.command = command;
        this.bytesMax = bytesMax;
        var shuffled = new ArrayList<>(slots);
        Collections.shuffle(shuffled, random);
        this.slots = new ArrayDeque<>(shuffled);
    }

    boolean isComplete() {
        return slots.isEmpty();
    }

    /** Returns the heap size of what it has collected. */
    long bytes() {
        return bytes;
    }

    /** Returns a slot of the next shard. */
    int slot() {
        return slots.element();
    }

    /** Adds the next shard's encoded reply, after its commit. */
    void add(byte[] reply, boolean hasWritten) {
        slots.remove();
        wrote |= hasWritten;
        ByteBuffer input = ByteBuffer.wrap(reply);
        type = (char) reply[0];
        switch (type) {
            case '-' -> fail(line(input));
            case ':' -> sum += Long.parseLong(line(input));
            case '*' -> {
                for (long count = Long.parseLong(line(input));
                        count > 0 && error == null;
                        count--) {
                    addBulk(input);
                }
            }
            case '$' -> {
                if (reply[1] != '-') {
                    addBulk(input);
                    slots.clear();
                }
            }
            default -> {} // OK or null
        }
    }

    /** Ends the command with an error of the next shard. */
    void fail(String reason) {
        slots.clear();
        elements.clear();
        bytes = 0;
        if (wrote && !reason.startsWith("UNKNOWN")) {
            error = "UNKNOWN the write was applied to only some of this node's shards";
        } else if (reason.startsWith("MOVED")) {
            // The other node would answer for other shards.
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
        if (command.usesBuckets()) {
            elements.sort(Arrays::compareUnsigned);
        }
        switch (type) {
            case '+' -> reply.ok();
            case ':' -> reply.integer(sum);
            case '*' -> reply.bulks(elements);
            default -> reply.bulk(elements.isEmpty() ? null : elements.getFirst());
        }
    }

    private void addBulk(ByteBuffer input) {
        byte[] element = new byte[Integer.parseInt(line(input))];
        input.get(element).getShort();
        elements.add(element);
        bytes += element.length + ELEMENT_BYTES;
        if (bytes > bytesMax) {
            fail(CommandException.tooLarge("the reply", bytesMax).reply());
        }
    }

    /** Reads a line, and returns it without its type and its end. */
    private static String line(ByteBuffer input) {
        var text = new StringBuilder();
        input.get();
        for (byte next = input.get(); next != '\r'; next = input.get()) {
            text.append((char) (next & 0xff));
        }
        input.get();
        return text.toString();
    }
}
