import module java.base;

import java.lang.management.ManagementFactory;

/** The data, the clocks and the output that the trials share. */
final class Trials {
    private static final int ROUNDS = 5;

    private Trials() {}

    static byte[] key(long number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
    }

    /** Returns compressible text that resembles JSON. */
    static byte[] text(long seed, int length) {
        var random = new SplittableRandom(seed);
        var text = new StringBuilder();
        while (text.length() < length) {
            text.append("{\"product\":\"article-").append(random.nextInt(3_000));
            text.append("\",\"cents\":").append(random.nextInt(100_000)).append("},");
        }
        return Arrays.copyOf(text.toString().getBytes(StandardCharsets.UTF_8), length);
    }

    /** Returns incompressible bytes. */
    static byte[] noise(long seed, int length) {
        byte[] bytes = new byte[length];
        new SplittableRandom(seed).nextBytes(bytes);
        return bytes;
    }

    /** Returns the CPU time of the calling thread, in nanoseconds. */
    static long threadNanos() {
        return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    }

    /** Returns the CPU time of all threads, in nanoseconds. */
    static long processNanos() {
        return ProcessHandle.current().info().totalCpuDuration().orElseThrow().toNanos();
    }

    /** Repeats a call, and returns the CPU time of this thread for all of them. */
    static long nanosOf(int calls, Runnable call) {
        long began = threadNanos();
        for (int i = 0; i < calls; i++) {
            call.run();
        }
        return threadNanos() - began;
    }

    /** Reports the CPU time of a call on this thread, in the fastest of several rounds. */
    static void reportCall(String name, int calls, Runnable call) {
        long best = Long.MAX_VALUE;
        for (int round = 0; round < ROUNDS; round++) {
            best = Math.min(best, nanosOf(calls, call));
        }
        report(name + ", CPU us", best / 1e3 / calls);
    }

    static void report(String name, double value) {
        System.out.printf(Locale.ROOT, "%s\t%.4f%n", name, value);
    }

    static void check(boolean condition, String failure) {
        if (!condition) {
            throw new IllegalStateException(failure);
        }
    }

    /** Waits for a condition, and returns whether it came true in time. */
    static boolean await(Duration limit, BooleanSupplier condition) throws InterruptedException {
        long deadline = System.nanoTime() + limit.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - deadline > 0) {
                return false;
            }
            Thread.sleep(10);
        }
        return true;
    }

    /** Writes a file that takes all free space of a small file system. */
    static void fillDisk(Path file) throws IOException {
        long free = Files.getFileStore(file.getParent()).getUsableSpace();
        check(free <= 128 << 20, "the file system is not the small one of run.sh");
        Files.write(file, new byte[(int) free]);
    }
}
