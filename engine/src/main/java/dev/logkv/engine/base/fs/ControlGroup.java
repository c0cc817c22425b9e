package dev.logkv.engine.base.fs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Reads this process's memory limit from Linux cgroups v2. The limit is the minimum over its cgroup
 * and all ancestors, such as a container's pod. {@code memory.high} counts as well as {@code
 * memory.max}, because the kernel reclaims pages above either.
 */
final class ControlGroup {

    private static final List<String> LIMITS = List.of("memory.max", "memory.high");

    /** Prefix of the cgroup v2 line in the membership file. */
    private static final String UNIFIED = "0::/";

    private ControlGroup() {}

    /**
     * Returns the lowest limit in bytes, or {@link Long#MAX_VALUE} if there is none.
     *
     * @param membership the file that lists the process's cgroups
     * @param root the mount point of the cgroup hierarchy
     */
    static long memoryBytes(Path membership, Path root) {
        try {
            for (String line : Files.readAllLines(membership)) {
                if (line.startsWith(UNIFIED)) {
                    Path group = root.resolve(line.substring(UNIFIED.length())).normalize();
                    return leastLimit(group.startsWith(root) ? group : root, root);
                }
            }
        } catch (IOException e) {
            // not Linux, or cgroups are not visible
        }
        return Long.MAX_VALUE;
    }

    private static long leastLimit(Path innermost, Path root) {
        long least = Long.MAX_VALUE;
        for (Path group = innermost;
                group != null && group.startsWith(root);
                group = group.getParent()) {
            for (String name : LIMITS) {
                least = Math.min(least, limit(group.resolve(name)));
            }
        }
        return least;
    }

    private static long limit(Path file) {
        try {
            String text = Files.readString(file).strip();
            return text.equals("max") ? Long.MAX_VALUE : Long.parseLong(text);
        } catch (IOException | NumberFormatException e) {
            return Long.MAX_VALUE; // the root cgroup has no limit files
        }
    }
}
