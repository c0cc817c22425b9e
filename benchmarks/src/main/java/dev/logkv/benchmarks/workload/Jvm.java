package dev.logkv.benchmarks.workload;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Builds the command lines of child JVMs. */
public final class Jvm {

    private Jvm() {}

    /** Returns a command that runs a class with this JVM's executable and class path. */
    public static List<String> command(List<String> flags, Class<?> main, Object... arguments) {
        return command(System.getProperty("java.class.path"), flags, main, arguments);
    }

    /** Returns a command that runs a class with this JVM's executable and the given class path. */
    public static List<String> command(
            String classPath, List<String> flags, Class<?> main, Object... arguments) {
        var command = new ArrayList<String>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(flags);
        command.addAll(List.of("-cp", classPath, main.getName()));
        Stream.of(arguments).map(String::valueOf).forEach(command::add);
        return command;
    }
}
