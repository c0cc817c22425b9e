package dev.logkv.tests.space;

import dev.logkv.LogKV;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Opens many stores with one entry each. Once they are idle it prints how many threads work for
 * them and how much memory they take, in bytes, and then closes them.
 */
final class ManyStoresProgram {

    private ManyStoresProgram() {}

    /**
     * Opens them and prints the figures.
     *
     * @param args {@code DIRECTORY STORES THREADS}: prints nothing before there are so few threads
     */
    public static void main(String[] args) throws IOException {
        Path directory = Path.of(args[0]);
        try (LogKV first = open(directory, 0)) { // with all classes that a store needs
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

    /** Returns the resident memory without the page cache, or 0 where the system does not say. */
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
