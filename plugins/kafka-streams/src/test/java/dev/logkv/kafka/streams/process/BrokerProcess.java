package dev.logkv.kafka.streams.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * Runs a Kafka broker or tool until the parent process exits. These are only on the class path with
 * {@code -Pbroker}.
 */
final class BrokerProcess {

    private BrokerProcess() {}

    /** The first argument names the class, the others are for its main method. */
    public static void main(String[] arguments) throws Exception {
        ChildProcess.endWithParent();
        String[] rest = Arrays.copyOfRange(arguments, 1, arguments.length);
        try {
            Class.forName(arguments[0])
                    .getMethod("main", String[].class)
                    .invoke(null, (Object) rest);
        } catch (InvocationTargetException e) {
            e.printStackTrace();
            Runtime.getRuntime().halt(1);
        }
    }

    /** Returns an unused loopback address. */
    static String freeAddress() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return "127.0.0.1:" + socket.getLocalPort();
        }
    }

    /** Starts a broker without topics, which keeps its files in a directory. */
    static ChildProcess start(Path directory, String address) throws Exception {
        String controller = freeAddress();
        Path settings = directory.resolve("server.properties");
        Files.writeString(
                settings,
                String.join(
                        "\n",
                        "process.roles=broker,controller",
                        "node.id=1",
                        "controller.quorum.voters=1@" + controller,
                        "listeners=PLAINTEXT://" + address + ",CONTROLLER://" + controller,
                        "controller.listener.names=CONTROLLER",
                        "log.dirs=" + directory.resolve("broker"),
                        "offsets.topic.replication.factor=1",
                        "offsets.topic.num.partitions=1",
                        "transaction.state.log.replication.factor=1",
                        "transaction.state.log.min.isr=1",
                        "transaction.state.log.num.partitions=1",
                        "group.initial.rebalance.delay.ms=0",
                        "group.min.session.timeout.ms=1000"));
        try (ChildProcess format =
                ChildProcess.start(
                        directory.resolve("format.log"),
                        BrokerProcess.class,
                        "kafka.tools.StorageTool",
                        "format",
                        "--cluster-id=AAAAAAAAAAAAAAAAAAAAAQ",
                        "--config=" + settings)) {
            assertThat(format.waitFor()).isZero();
        }
        return ChildProcess.start(
                directory.resolve("broker.log"),
                BrokerProcess.class,
                "kafka.Kafka",
                settings.toString());
    }
}
