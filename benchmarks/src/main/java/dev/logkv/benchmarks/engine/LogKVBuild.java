package dev.logkv.benchmarks.engine;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Another build of LogKV, named {@code logkv@DIRECTORY} after the directory of its classes. Its
 * measured JVMs run this build's workloads on that engine, which must have the API that they use.
 */
final class LogKVBuild extends LogKVKind {

    static final String PREFIX = "logkv@";

    private final Path classes;

    private LogKVBuild(String name, Path classes) {
        super(name, String.valueOf(classes.getFileName()), LogKVEngine.WATCH, null);
        this.classes = classes;
    }

    /** Returns the build with a name that starts with {@link #PREFIX}. */
    static LogKVBuild named(String name) {
        Path classes = Path.of(name.substring(PREFIX.length())).toAbsolutePath().normalize();
        // Without this check, the class path would silently fall back to this build.
        if (!Files.isRegularFile(classes.resolve("dev/logkv/LogKV.class"))) {
            throw new IllegalArgumentException(classes + " does not hold the engine's classes");
        }
        return new LogKVBuild(name, classes);
    }

    @Override
    public String classPath() {
        return classes + File.pathSeparator + super.classPath();
    }

    @Override
    public List<String> jars() {
        return List.of(name()); // matches no jar
    }
}
