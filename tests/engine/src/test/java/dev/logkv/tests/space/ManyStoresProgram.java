package dev.logkv.tests.space;

import dev.logkv.LogKV;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The child process of {@link ManyStoresTest}: opens many stores with one entry each. Once they are
 * idle, it prints the number of engine threads and the stores' memory use in bytes, and closes
 * them.
 */
final class ManyStoresProgram {

    private ManyStoresProgram() {}

    /**
     * Opens the stores and prints the measurements.
     *
     * @param args {@code DIRECTORY STORES THREADS}; the program waits until at most {@code THREADS}
     *     engine threads remain
     */
    public static void main(String[] args) throws IOException {
        Path directory = Path.of(args[0]);
        try (LogKV first = open(directory, 0)) { // warm-up: loads the classes
            first.flush();
        }
        long before = memoryBytes();
        List<LogKV> stores = new ArrayList<>();
        for (int i = 1; i <= Integer.parseInt(args[1]); i++) {
            stores.add(open(directory, i));
        }
        while (engineThreads() > Integer.parseInt(args[2])) {
            Thread.onSpinWait();
        }
        System.out.println(engineThreads());
        System.out.println(memoryBytes() - before);
        stores.forEach(LogKV::close);
    }

    private static LogKV open(Path directory, int number) {
        LogKV store = LogKV.open(directory.resolve("store" + number));
        store.put(new byte[] {1}, new byte[100]);
        return store;
    }

    private static long engineThreads() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().startsWith("logkv-"))
                .count();
    }

    /**
     * Returns the resident memory without the page cache, or 0 if the system does not report it.
     */
    private static long memoryBytes() throws IOException {
        System.gc();
        Path status = Path.of("/proc/self/status");
        if (!Files.exists(status)) {
            return 0;
        }
        for (String line : Files.readAllLines(status)) {
            if (line.startsWith("RssAnon:")) {
                return Long.parseLong(line.replaceAll("[^0-9]", "")) << 10;
            }
        }
        return 0;
    }
}
