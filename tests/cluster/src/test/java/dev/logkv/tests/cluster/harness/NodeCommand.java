package dev.logkv.tests.cluster.harness;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.ChildJvm;
import dev.logkv.build.ColdStore;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.spi.ToolProvider;

/** The command line of a node's JVM. */
final class NodeCommand {
    private static final String CACHE = "node.aot";
    private static final List<String> OPTIONS =
            List.of(
                    "-Xmx256m",
                    "-XX:-UsePerfData",
                    "--sun-misc-unsafe-memory-access=allow",
                    "--enable-native-access=ALL-UNNAMED",
                    "-Dio.netty.noUnsafe=true",
                    "-Dio.netty.leakDetection.level=disabled",
                    "-Dio.netty.jfr.enabled=false",
                    "-Dorg.apache.ratis.thirdparty.io.netty.leakDetection.level=disabled",
                    "-Dorg.apache.ratis.thirdparty.io.netty.transport.noNative=true",
                    "-Dorg.apache.ratis.thirdparty.io.netty.handler.ssl.noOpenSsl=true",
                    "-Djava.util.logging.SimpleFormatter.format=%1$tT.%1$tL %4$s %3$s: %5$s%6$s\n");

    private static String classPath = System.getProperty("java.class.path");
    private static List<String> cacheOptions = List.of();

    private NodeCommand() {}

    /** Makes the next JVMs write an AOT cache into a directory when they exit. */
    static void recordCache(Path directory) {
        var jars = new ArrayList<String>();
        for (String entry : classPath.split(File.pathSeparator)) {
            // A cache takes classes only from jars.
            jars.add(
                    Files.isDirectory(Path.of(entry))
                            ? pack(entry, directory.resolve(jars.size() + ".jar"))
                            : entry);
        }
        classPath = String.join(File.pathSeparator, jars);
        cacheOptions = List.of("-XX:AOTCacheOutput=" + directory.resolve(CACHE));
    }

    static void useCache(Path directory) {
        cacheOptions = List.of("-XX:AOTCache=" + directory.resolve(CACHE));
    }

    static List<String> of(List<String> jvmOptions, List<String> arguments) {
        var options = new ArrayList<>(OPTIONS);
        options.add("-Dlogkv.misses=" + ColdStore.SHARE);
        options.addAll(cacheOptions);
        options.addAll(jvmOptions);
        return ChildJvm.command(
                classPath, NodeMain.class, options, arguments.toArray(String[]::new));
    }

    private static String pack(String classes, Path jar) {
        ToolProvider tool = ToolProvider.findFirst("jar").orElseThrow();
        assertThat(tool.run(System.out, System.err, "-c0f", jar.toString(), "-C", classes, "."))
                .isZero();
        return jar.toString();
    }
}
