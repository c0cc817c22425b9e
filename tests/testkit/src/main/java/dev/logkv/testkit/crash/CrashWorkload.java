package dev.logkv.testkit.crash;

import dev.logkv.Options;
import dev.logkv.engine.tree.compaction.TreeShape;
import dev.logkv.testkit.fs.CrashOptions;
import dev.logkv.testkit.fs.FsyncReach;
import java.util.List;

/**
 * A sequence of actions for a crash test, with the store's options and the sampling limits.
 *
 * @param name the name used in failure messages
 * @param reach the fsync semantics of the simulated operating system
 * @param seed determines the order of background work, the store ids and the sampled images
 * @param options the store's options
 * @param shape the shape of the LSM tree
 * @param actions the actions, in order
 * @param imagesMax the maximum number of images per boundary
 * @param nestedOneIn one in this many images is also crashed during its recovery; 1 for all
 * @param depth the maximum number of consecutive crashes during recovery; 0 for none
 */
public record CrashWorkload(
        String name,
        FsyncReach reach,
        long seed,
        Options options,
        TreeShape shape,
        List<StoreAction> actions,
        int imagesMax,
        int nestedOneIn,
        int depth) {

    public CrashWorkload with(List<StoreAction> fewer) {
        return new CrashWorkload(
                name, reach, seed, options, shape, fewer, imagesMax, nestedOneIn, depth);
    }

    /** Returns this workload with other fsync semantics. */
    public CrashWorkload on(FsyncReach other) {
        return new CrashWorkload(
                name, other, seed, options, shape, actions, imagesMax, nestedOneIn, depth);
    }

    /** Returns crash options for this workload with the given limit of images per boundary. */
    public CrashOptions crashes(int imagesOfOne) {
        return CrashOptions.of(seed, imagesOfOne, reach);
    }
}
