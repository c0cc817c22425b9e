package dev.logkv.cli.demo;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Builds command lines that run a class of this program in a child process, on the same JVM. */
final class ChildJava {

    private ChildJava() {}

    static List<String> command(List<String> options, String mainClass, List<String> arguments) {
        var command = new ArrayList<String>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        // Choose a garbage collector only if these variables are unset. The child inherits them,
        // and would refuse to start if they chose another collector.
        if (Stream.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS")
                .allMatch(name -> System.getenv(name) == null)) {
            command.addAll(List.of("-XX:+UseSerialGC", "-Xshare:auto"));
        }
        command.addAll(options);
        String classPath = System.getProperty("java.class.path", "");
        if (!classPath.isEmpty()) {
            command.addAll(List.of("-cp", classPath));
        }
        String modulePath = System.getProperty("jdk.module.path");
        Module module = ChildJava.class.getModule();
        command.addAll(
                modulePath != null && module.isNamed()
                        ? List.of("-p", modulePath, "-m", module.getName() + "/" + mainClass)
                        : List.of(mainClass));
        command.addAll(arguments);
        return command;
    }
}
