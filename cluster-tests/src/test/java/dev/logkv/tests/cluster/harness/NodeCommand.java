package dev.logkv.tests.cluster.harness;

import dev.logkv.build.ChildJvm;
import java.util.ArrayList;
import java.util.List;

/** The command line of a node's JVM. */
final class NodeCommand {
    private static final List<String> OPTIONS =
            List.of(
                    "-Xmx256m",
                    "-XX:-UsePerfData",
                    "--sun-misc-unsafe-memory-access=allow",
                    "-Dio.netty.noUnsafe=true",
                    "-Dorg.apache.ratis.thirdparty.io.netty.transport.noNative=true",
                    "-Dorg.apache.ratis.thirdparty.io.netty.handler.ssl.noOpenSsl=true",
                    "-Djava.util.logging.SimpleFormatter.format=%1$tT.%1$tL %4$s %3$s: %5$s%6$s\n");

    private NodeCommand() {}

    static List<String> of(List<String> jvmOptions, List<String> arguments) {
        var options = new ArrayList<>(OPTIONS);
        options.addAll(jvmOptions);
        return ChildJvm.command(
                System.getProperty("java.class.path"),
                NodeMain.class,
                options,
                arguments.toArray(String[]::new));
    }
}
