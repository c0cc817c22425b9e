package dev.logkv.benchmarks.application;

import dev.logkv.benchmarks.workload.Disk;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.ServiceLoader;

/**
 * A measured JVM. It prints a line with {@value #RESULT}, the nanoseconds from opening the store to
 * closing it, the process's CPU time until then, and the bytes on disk.
 */
public final class ApplicationRun {

    static final String RESULT = "result";

    private ApplicationRun() {}

    /** Takes the name of a store, an empty directory, and the number of blocks. */
    public static void main(String[] args) {
        Storage.Kind kind = kind(args[0]);
        Path directory = Path.of(args[1]);
        var node = new ChainNode(Integer.parseInt(args[2]));

        long began = System.nanoTime();
        try (Storage storage = kind.open(directory)) {
            node.run(storage);
        }
        long nanos = System.nanoTime() - began;
        long cpuNanos = ProcessHandle.current().info().totalCpuDuration().orElseThrow().toNanos();
        double diskBytes = Disk.usedBytes(directory);

        try (Storage reopened = kind.open(directory)) {
            node.checkAll(reopened);
        }
        System.out.println(RESULT + " " + nanos + " " + cpuNanos + " " + diskBytes);
    }

    static Storage.Kind kind(String name) {
        var kinds = new ArrayList<>(List.of(LogKVStorage.KIND));
        ServiceLoader.load(Storage.Kind.class).forEach(kinds::add);
        for (Storage.Kind kind : kinds) {
            if (kind.name().equals(name)) {
                return kind;
            }
        }
        throw new IllegalArgumentException(
                "unknown store %s; must be one of %s"
                        .formatted(name, kinds.stream().map(Storage.Kind::name).toList()));
    }
}
