package dev.logkv.benchmarks.speed;

/**
 * The resources that some processes have used, with all their threads.
 *
 * @param cpuSeconds user and system time
 * @param compilerSeconds the part of it that the JIT compiler's threads used
 * @param allocatedBytes on the Java heap
 * @param writtenBytes see {@link Instance#writtenBytes}
 */
record Usage(double cpuSeconds, double compilerSeconds, long allocatedBytes, long writtenBytes) {

    static final Usage NONE = new Usage(0, 0, 0, 0);

    Usage plus(Usage other) {
        return new Usage(
                cpuSeconds + other.cpuSeconds,
                compilerSeconds + other.compilerSeconds,
                allocatedBytes + other.allocatedBytes,
                writtenBytes + other.writtenBytes);
    }

    Usage since(Usage before) {
        return new Usage(
                cpuSeconds - before.cpuSeconds,
                compilerSeconds - before.compilerSeconds,
                allocatedBytes - before.allocatedBytes,
                writtenBytes - before.writtenBytes);
    }
}
