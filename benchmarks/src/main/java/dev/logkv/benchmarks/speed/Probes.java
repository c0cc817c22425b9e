package dev.logkv.benchmarks.speed;

import dev.logkv.benchmarks.server.Sandbox;
import dev.logkv.benchmarks.server.Server;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;

/** Reads the {@link Usage} of JVMs that were started with its options. Not thread-safe. */
final class Probes implements Closeable {

    private final Path agent;
    private final ServerSocket listener;
    private final Map<Long, Socket> agents = new HashMap<>();

    Probes(Sandbox sandbox) throws IOException {
        this.agent = writeAgent(sandbox.newDirectory().resolve("agent.jar"));
        this.listener = listen(sandbox);
    }

    /** Returns a loopback socket whose {@link #accept} has the sandbox's time limit. */
    static ServerSocket listen(Sandbox sandbox) throws IOException {
        var listener = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
        listener.setSoTimeout(Math.toIntExact(sandbox.timeout().toMillis()));
        return listener;
    }

    /** Returns the next connection, whose reads have the listener's time limit. */
    static Socket accept(ServerSocket listener) throws IOException {
        Socket socket = listener.accept();
        socket.setSoTimeout(listener.getSoTimeout());
        socket.setTcpNoDelay(true);
        return socket;
    }

    /** A compiler thread that ended would take its CPU time out of the compiler's sum. */
    List<String> jvmOptions() {
        return List.of(
                "-javaagent:" + agent + "=" + listener.getLocalPort(),
                "-XX:-UseDynamicNumberOfCompilerThreads");
    }

    /** Returns what the processes of an instance have used since they started. */
    Usage usage(Instance instance) throws IOException {
        Usage sum = Usage.NONE;
        for (long pid : instance.pids()) {
            Path process = Path.of("/proc", Long.toString(pid));
            sum =
                    sum.plus(
                            new Usage(
                                    seconds(Files.readString(process.resolve("stat"))),
                                    compilerSeconds(process),
                                    allocatedBytes(pid),
                                    0));
        }
        return sum.plus(new Usage(0, 0, 0, instance.writtenBytes()));
    }

    @Override
    public void close() throws IOException {
        listener.close();
        for (Socket socket : agents.values()) {
            socket.close();
        }
    }

    private long allocatedBytes(long pid) throws IOException {
        while (!agents.containsKey(pid)) {
            Socket socket = accept(listener);
            agents.put(readLong(socket), socket);
        }
        Socket socket = Objects.requireNonNull(agents.get(pid));
        socket.getOutputStream().write(0);
        return readLong(socket);
    }

    private static long readLong(Socket socket) throws IOException {
        return new DataInputStream(socket.getInputStream()).readLong();
    }

    private static double compilerSeconds(Path process) throws IOException {
        double seconds = 0;
        try (DirectoryStream<Path> threads = Files.newDirectoryStream(process.resolve("task"))) {
            for (Path thread : threads) {
                try {
                    String stat = Files.readString(thread.resolve("stat"));
                    seconds += stat.contains(" CompilerThre") ? seconds(stat) : 0;
                } catch (IOException e) {
                    if (Files.exists(thread)) { // otherwise it has just ended
                        throw e;
                    }
                }
            }
        }
        return seconds;
    }

    private static double seconds(String stat) {
        return Server.parseCpuTicks(stat) / Server.TICKS_PER_SECOND;
    }

    private static Path writeAgent(Path jar) throws IOException {
        String name = AllocationAgent.class.getName();
        String file = name.replace('.', '/') + ".class";
        var manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes().putValue("Premain-Class", name);
        try (var out = new JarOutputStream(Files.newOutputStream(jar), manifest);
                InputStream in = AllocationAgent.class.getResourceAsStream("/" + file)) {
            out.putNextEntry(new JarEntry(file));
            Objects.requireNonNull(in, file).transferTo(out);
        }
        return jar;
    }
}
