package dev.logkv.server.type.hyperloglog;

import dev.logkv.server.resp.CommandException;
import dev.logkv.server.storage.Bytes;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.StringJoiner;

/**
 * Registers as runs of equal ranks. The same ranks have many encodings; runs are split and joined
 * where Redis does that, so that the same commands give the same string.
 */
final class SparseRegisters implements Registers {
    /** The size of the longest valid encoding, which has a two-byte run for each register. */
    static final int VALID_BYTES_MAX = 2 * COUNT;

    /** A sketch becomes dense instead of growing past 3,000 bytes, which is Redis's default. */
    private static final int GROWN_BYTES_MAX = 3000 - Sketch.HEADER_BYTES;

    // The first byte of a run. On disk: never renumber.
    private static final int RANKED = 0x80;
    private static final int LONG_ZEROS = 0x40;

    private static final int RUN_RANK_MAX = 32;
    private static final int RANKED_LENGTH_MAX = 4;
    private static final int SHORT_ZEROS_MAX = 64;

    /**
     * The most bytes that result from splitting a run: a one-byte run between two two-byte runs.
     */
    private static final int SPLIT_BYTES_MAX = 5;

    /**
     * The number of adjacent pairs of runs that are checked for merging after a change, starting at
     * the preceding run.
     */
    private static final int JOINED_PAIRS = 5;

    private byte[] bytes = Bytes.EMPTY;
    private int end;

    /** Creates registers that are all 0. */
    SparseRegisters() {
        replace(0, 0, putRun(ByteBuffer.allocate(2), 0, COUNT));
    }

    /**
     * Wraps encoded registers, and takes ownership of the array. Fails the command unless the runs
     * cover exactly all registers.
     */
    SparseRegisters(byte[] encoded) {
        bytes = encoded;
        end = encoded.length;
        int run = 0;
        int covered = 0;
        for (; run < end && next(run) <= end; run = next(run)) {
            covered += length(run);
        }
        if (run != end || covered != COUNT) {
            throw corrupt();
        }
    }

    static CommandException corrupt() {
        return new CommandException("INVALIDOBJ Corrupted HLL object detected");
    }

    @Override
    public Outcome raise(int index, int rank) {
        int previous = 0;
        int run = 0;
        int before = index;
        for (; before >= length(run); run = next(run)) {
            before -= length(run);
            previous = run;
        }
        if (rank <= rank(run)) {
            return Outcome.UNCHANGED;
        }
        ByteBuffer split = ByteBuffer.allocate(SPLIT_BYTES_MAX);
        putRun(split, rank(run), before);
        putRun(split, rank, 1);
        putRun(split, rank(run), length(run) - before - 1);
        int newEnd = end + split.position() - (next(run) - run);
        if (rank > RUN_RANK_MAX || newEnd > Math.max(end, GROWN_BYTES_MAX)) {
            return Outcome.FULL;
        }
        replace(run, next(run), split);
        joinFrom(previous);
        return Outcome.RAISED;
    }

    @Override
    public void mergeInto(byte[] ranks) {
        for (int run = 0, first = 0; run < end; first += length(run), run = next(run)) {
            for (int i = first; rank(run) > 0 && i < first + length(run); i++) {
                ranks[i] = (byte) Math.max(ranks[i], rank(run));
            }
        }
    }

    @Override
    public byte[] bytes() {
        return Arrays.copyOf(bytes, end);
    }

    /** Lists the runs in the notation of {@code PFDEBUG DECODE}. */
    String describe() {
        var runs = new StringJoiner(" ");
        for (int run = 0; run < end; run = next(run)) {
            String zeros = isLong(run) ? "Z:" : "z:";
            runs.add((rank(run) > 0 ? "v:" + rank(run) + "," : zeros) + length(run));
        }
        return runs.toString();
    }

    private void joinFrom(int first) {
        int run = first;
        for (int pairs = 0; pairs < JOINED_PAIRS && next(run) < end; pairs++) {
            int following = next(run);
            int joined = length(run) + length(following);
            if (rank(run) > 0 && rank(run) == rank(following) && joined <= RANKED_LENGTH_MAX) {
                replace(run, next(following), putRun(ByteBuffer.allocate(1), rank(run), joined));
            } else {
                run = following;
            }
        }
    }

    private void replace(int from, int to, ByteBuffer runs) {
        int newEnd = end + runs.position() - (to - from);
        if (newEnd > bytes.length) {
            bytes = Arrays.copyOf(bytes, 2 * newEnd);
        }
        System.arraycopy(bytes, to, bytes, from + runs.position(), end - to);
        runs.get(0, bytes, from, runs.position());
        end = newEnd;
    }

    private static ByteBuffer putRun(ByteBuffer runs, int rank, int length) {
        if (length == 0) {
            return runs;
        }
        if (rank > 0) {
            return runs.put((byte) (RANKED | (rank - 1) << 2 | (length - 1)));
        }
        return length <= SHORT_ZEROS_MAX
                ? runs.put((byte) (length - 1))
                : runs.putShort((short) (LONG_ZEROS << Byte.SIZE | (length - 1)));
    }

    private int rank(int run) {
        return (bytes[run] & RANKED) == 0 ? 0 : (bytes[run] >> 2 & (RUN_RANK_MAX - 1)) + 1;
    }

    private int length(int run) {
        if (isLong(run)) {
            return ((bytes[run] - LONG_ZEROS) << Byte.SIZE | (bytes[run + 1] & 0xff)) + 1;
        }
        return (bytes[run] < 0 ? bytes[run] & (RANKED_LENGTH_MAX - 1) : bytes[run]) + 1;
    }

    private int next(int run) {
        return run + (isLong(run) ? 2 : 1);
    }

    private boolean isLong(int run) {
        return bytes[run] >= LONG_ZEROS;
    }
}
