package dev.logkv.server.resp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests that a reply in parts has the bytes of a buffered one. */
class ReplyPiecesTest {
    private static final byte[] PIECE = new byte[ReplyPieces.PIECE_BYTES];

    @Test
    void write_randomNestedReplies_equalTheBufferedOnes() {
        for (long seed = 0; seed < 200; seed++) {
            long fixed = seed;
            Consumer<ReplyBuffer> handler = reply -> write(reply, new SplittableRandom(fixed), 3);
            var buffered = new ReplyBuffer(Integer.MAX_VALUE);
            handler.accept(buffered);

            assertThat(Arrays.mismatch(pieces(handler), buffered.toByteArray()))
                    .as("seed %d", seed)
                    .isEqualTo(-1);
        }
    }

    @Test
    void write_withoutLateCounts_runsTheHandlerOnce() {
        var runs = new AtomicInteger();

        pieces(reply -> {
            runs.incrementAndGet();
            reply.bulks(List.of(PIECE, PIECE, PIECE));
        });

        assertThat(runs).hasValue(1);
    }

    @Test
    void write_errorBeforeAnythingIsSent_isTheReply_andLaterIsThrown() {
        Consumer<ReplyBuffer> failing =
                reply -> {
                    reply.bulks(List.of(PIECE, PIECE));
                    throw CommandException.syntax();
                };

        byte[] counted =
                pieces(reply ->
                        reply.countedArray(() -> {
                            failing.accept(reply);
                            return 1;
                        }));

        assertThat(Text.of(counted)).isEqualTo("-ERR syntax error\r\n");
        assertThatThrownBy(() -> pieces(failing)).isInstanceOf(CommandException.class);
    }

    private static byte[] pieces(Consumer<ReplyBuffer> handler) {
        var all = new ByteArrayOutputStream();
        ReplyPieces.write(handler, false, all::write);
        return all.toByteArray();
    }

    private static void write(ReplyBuffer reply, SplittableRandom random, int depth) {
        int count = random.nextInt(5);
        Runnable elements =
                () -> IntStream.range(0, count).forEach(_ -> write(reply, random, depth - 1));
        byte[] bytes = new byte[random.nextBoolean() ? 10 : random.nextInt(PIECE.length * 3 / 2)];
        Arrays.fill(bytes, (byte) random.nextInt());
        switch (depth == 0 ? random.nextInt(3) : 2 + random.nextInt(4)) {
            case 0 -> reply.bulk(bytes);
            case 1 ->
                    reply.bulk(
                            bytes.length,
                            (from, length, target, offset) ->
                                    System.arraycopy(bytes, from, target, offset, length));
            case 2 -> reply.bulkInParts(parts -> List.of(bytes, bytes).forEach(parts));
            case 3 -> {
                reply.array(count);
                elements.run();
            }
            default ->
                    reply.countedArray(() -> {
                        elements.run();
                        return count;
                    });
        }
    }
}
