package dev.logkv.server.testing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.ChildJvm;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A server in a JVM of its own, on a free loopback port. Closing it is {@code kill -9}. */
public final class ChildServer implements AutoCloseable {
    private final ChildJvm jvm;
    private final InetSocketAddress address;

    /** Starts a main class that calls {@link ServerProgram#serve}, and waits until it listens. */
    public ChildServer(Class<?> main, List<String> jvmOptions, String... arguments)
            throws IOException {
        jvm = ChildJvm.start(main, jvmOptions, arguments);
        String port = jvm.limited(jvm::line);
        assertThat(port).as("the port of the started server").containsOnlyDigits();
        address = new InetSocketAddress(InetAddress.getLoopbackAddress(), Integer.parseInt(port));
    }

    public InetSocketAddress address() {
        return address;
    }

    public boolean isAlive() {
        return !jvm.endsWithin(0, TimeUnit.SECONDS);
    }

    @Override
    public void close() {
        jvm.kill();
        jvm.close();
    }
}
