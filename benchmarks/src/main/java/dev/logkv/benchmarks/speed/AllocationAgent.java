package dev.logkv.benchmarks.speed;

import com.sun.management.ThreadMXBean;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;

/**
 * A Java agent that reports a JVM's allocated bytes, so that any build can be measured. It connects
 * to a loopback port, sends its process ID, and answers each byte with the total. Its jar holds
 * only this class.
 */
public final class AllocationAgent implements Runnable {

    private final Socket socket;

    private AllocationAgent(Socket socket) {
        this.socket = socket;
    }

    /** Connects before the program starts. */
    public static void premain(String port) throws IOException {
        var agent =
                new AllocationAgent(
                        new Socket(InetAddress.getLoopbackAddress(), Integer.parseInt(port)));
        agent.send(ProcessHandle.current().pid());
        Thread.ofPlatform().daemon().name("allocation-agent").start(agent);
    }

    @Override
    public void run() {
        var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        try (socket) {
            while (socket.getInputStream().read() >= 0) {
                send(threads.getTotalThreadAllocatedBytes());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void send(long number) throws IOException {
        socket.getOutputStream().write(ByteBuffer.allocate(Long.BYTES).putLong(number).array());
    }
}
