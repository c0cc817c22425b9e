package dev.logkv.testkit.fs;

import dev.logkv.testkit.fs.PendingOperation.Write;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A crash point: the instant before a mutating file system call, or one that the test driver marks.
 */
public final class Boundary {

    private final SimulatedFileSystem fs;
    private final long number;
    private final String label;
    private final long freshOrder;
    private final @Nullable Write inFlight;

    /**
     * Creates a boundary.
     *
     * @param freshOrder the order of the first operation since the previous boundary
     * @param inFlight the write that is about to start, if any
     */
    Boundary(
            SimulatedFileSystem fs,
            long number,
            String label,
            long freshOrder,
            @Nullable Write inFlight) {
        this.fs = fs;
        this.number = number;
        this.label = label;
        this.freshOrder = freshOrder;
        this.inFlight = inFlight;
    }

    /** Returns the index of this boundary, starting at 0. */
    public long number() {
        return number;
    }

    /** Returns a description of the crash point, such as the call that was about to run. */
    public String label() {
        return label;
    }

    /**
     * Returns up to {@link CrashOptions#imagesMax} distinct images that a crash here could leave.
     * The stream is lazy and must be consumed before the file system changes.
     *
     * @param obligations a fingerprint of the acknowledged writes. When it changes, an image with
     *     the same bytes is generated again, because it may now lack an acknowledged write
     */
    public Stream<CrashImage> images(long obligations) {
        synchronized (fs) {
            Snapshot snapshot = new Snapshot(fs, freshOrder, inFlight);
            return new CrashImages(snapshot, fs.options(), number, obligations).stream();
        }
    }

    /** Returns the image after a process crash here, which loses nothing. */
    public CrashImage processDeath() {
        return image(new CrashState.ProcessDeath("kill"));
    }

    /** Returns the image after a power loss here in which only durable data survives. */
    public CrashImage powerLoss() {
        return image(CrashState.PowerLoss.nothing());
    }

    private CrashImage image(CrashState state) {
        synchronized (fs) {
            fs.options();
            return new Snapshot(fs, freshOrder, inFlight).image("b" + number, state);
        }
    }
}
