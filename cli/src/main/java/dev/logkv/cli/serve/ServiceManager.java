package dev.logkv.cli.serve;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.charset.StandardCharsets;

/**
 * Tells systemd that the server is ready. Calls the C library, because systemd expects a Unix
 * domain datagram, which the JDK cannot send.
 */
final class ServiceManager {
    private static final short AF_UNIX = 1;
    private static final int SOCK_DGRAM = 2;

    private ServiceManager() {}

    /** Sends {@code READY=1} to the socket in {@code NOTIFY_SOCKET}, if that variable is set. */
    static void announceReady() {
        String socket = System.getenv().getOrDefault("NOTIFY_SOCKET", "");
        try {
            if (!socket.isEmpty() && !send(socket, "READY=1")) {
                ServerLog.warn(
                        "cannot tell the service manager at "
                                + socket
                                + " that the server is ready");
            }
        } catch (Throwable e) {
            ServerLog.warn("cannot tell the service manager that the server is ready: " + e);
        }
    }

    private static boolean send(String socket, String message) throws Throwable {
        int descriptor =
                (int)
                        function("socket", JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT)
                                .invokeExact((int) AF_UNIX, SOCK_DGRAM, 0);
        if (descriptor < 0) {
            return false;
        }
        try (Arena arena = Arena.ofConfined()) {
            byte[] path =
                    socket.replaceFirst("^@", "\0")
                            .getBytes(StandardCharsets.UTF_8); // @ means an abstract socket
            MemorySegment address = arena.allocate(Short.BYTES + path.length, Short.BYTES);
            address.set(JAVA_SHORT, 0, AF_UNIX);
            address.asSlice(Short.BYTES).copyFrom(MemorySegment.ofArray(path));
            return (long)
                            function(
                                            "sendto", JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG,
                                            JAVA_INT, ADDRESS, JAVA_INT)
                                    .invokeExact(
                                            descriptor,
                                            arena.allocateFrom(message),
                                            (long) message.length(),
                                            0,
                                            address,
                                            (int) address.byteSize())
                    >= 0;
        } finally {
            int _ = (int) function("close", JAVA_INT, JAVA_INT).invokeExact(descriptor);
        }
    }

    @SuppressWarnings("restricted")
    private static MethodHandle function(
            String name, MemoryLayout result, MemoryLayout... parameters) {
        Linker linker = Linker.nativeLinker();
        return linker.downcallHandle(
                linker.defaultLookup().findOrThrow(name),
                FunctionDescriptor.of(result, parameters));
    }
}
