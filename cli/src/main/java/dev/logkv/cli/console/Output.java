package dev.logkv.cli.console;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.function.IntSupplier;

/**
 * Buffered standard output. A failed write throws {@link OutputFailure}, which is unchecked so that
 * libraries cannot swallow it and a command cannot report success after losing output. Later writes
 * are dropped. Not thread-safe.
 */
public final class Output extends OutputStream {

    private static final int BUFFER_BYTES = 64 << 10;

    private OutputStream target;
    private boolean isBroken;

    /** Writes to a target, which stays open. */
    public Output(OutputStream target) {
        this.target = new BufferedOutputStream(target, BUFFER_BYTES);
    }

    @Override
    public void write(int b) {
        write(new byte[] {(byte) b});
    }

    @Override
    public void write(byte[] bytes) {
        write(bytes, 0, bytes.length);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
        if (isBroken) {
            return;
        }
        try {
            target.write(bytes, offset, length);
        } catch (IOException e) {
            throw broken(e);
        }
    }

    /** Writes text and a newline in UTF-8. */
    public void line(String text) {
        write(text.getBytes(StandardCharsets.UTF_8));
        write('\n');
    }

    @Override
    public void flush() {
        if (isBroken) {
            return;
        }
        try {
            target.flush();
        } catch (IOException e) {
            throw broken(e);
        }
    }

    /**
     * Runs work with the output redirected to another stream, which stays open, and returns its
     * result.
     *
     * @throws OutputFailure if the final flush to the other stream fails
     */
    int sendTo(OutputStream other, IntSupplier work) {
        flush();
        OutputStream before = target;
        boolean wasBroken = isBroken;
        target = new BufferedOutputStream(other, BUFFER_BYTES);
        isBroken = false;
        try {
            int result = work.getAsInt();
            flush();
            return result;
        } finally {
            target = before;
            isBroken = wasBroken;
        }
    }

    private OutputFailure broken(IOException cause) {
        isBroken = true;
        return new OutputFailure(cause);
    }

    /** Flushes; standard output itself stays open until the process ends. */
    @Override
    public void close() {
        flush();
    }
}
