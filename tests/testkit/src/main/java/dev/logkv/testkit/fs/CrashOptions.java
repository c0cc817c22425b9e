package dev.logkv.testkit.fs;

import java.util.HashSet;
import java.util.Set;

/**
 * Settings for generating crash images.
 *
 * @param seed determines which images are sampled
 * @param imagesMax the maximum number of images per boundary, at least 3
 * @param reach the fsync semantics of the simulated operating system
 * @param seen fingerprints of the images generated so far, which are not repeated; shared by all
 *     file systems that use these options
 */
public record CrashOptions(long seed, int imagesMax, FsyncReach reach, Set<Long> seen) {

    public CrashOptions {
        if (imagesMax < 3) {
            throw new IllegalArgumentException("imagesMax of " + imagesMax + ", at least 3");
        }
    }

    /** Returns options for a new run with Linux fsync semantics. */
    public static CrashOptions of(long seed, int imagesMax) {
        return of(seed, imagesMax, FsyncReach.STORED);
    }

    /** Returns options for a new run. */
    public static CrashOptions of(long seed, int imagesMax, FsyncReach reach) {
        return new CrashOptions(seed, imagesMax, reach, new HashSet<>());
    }
}
