package dev.logkv.tests.seeded;

import static java.util.Objects.requireNonNull;

import dev.logkv.LogKV;
import dev.logkv.tests.fault.HeapFaults;
import dev.logkv.tests.support.QuietLog;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.StringWriter;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import javax.tools.FileObject;
import javax.tools.ForwardingJavaFileManager;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileManager;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;

/**
 * A class loader with a modified copy of the engine, for mutation testing and fault injection. It
 * reloads all LogKV classes, including the test kit and the tests, with one engine source file
 * recompiled to contain a bug, or with instrumented bytecode. The engine therefore needs no
 * switches for test bugs.
 */
public final class PatchedEngine extends ClassLoader {

    private static final Path SOURCES =
            Path.of(System.getProperty("logkv.root"), "engine/src/main/java/dev/logkv/engine");

    /**
     * Shared by all compilations, because it caches the indexes of the jars. Guarded by the class.
     */
    private static final JavaFileManager FILES =
            ToolProvider.getSystemJavaCompiler().getStandardFileManager(null, null, null);

    /** The class files that any loader has read, by class name. */
    private static final Map<String, byte[]> ORIGINALS = new ConcurrentHashMap<>();

    private final Map<String, byte[]> patched;
    private final UnaryOperator<byte[]> instrument;

    private PatchedEngine(Map<String, byte[]> patched, UnaryOperator<byte[]> instrument) {
        super(PatchedEngine.class.getClassLoader());
        this.patched = patched;
        this.instrument = instrument;
    }

    /** Returns the unmodified engine. */
    static PatchedEngine withoutBug() {
        return new PatchedEngine(Map.of(), bytes -> bytes);
    }

    /** Returns the engine, instrumented by {@link HeapFaults}. */
    public static PatchedEngine withHeapFaults() {
        return new PatchedEngine(Map.of(), HeapFaults::instrument);
    }

    /**
     * Returns the engine with a bug compiled in.
     *
     * @throws IllegalStateException if the bug does not match the source or does not compile
     */
    static PatchedEngine with(SeededBug bug) throws IOException {
        return with(List.of(bug));
    }

    /** The same for several bugs, each of which must be in another file. */
    static PatchedEngine with(List<SeededBug> bugs) throws IOException {
        List<Source> sources = new ArrayList<>();
        for (SeededBug bug : bugs) {
            Path path = SOURCES.resolve(bug.source());
            sources.add(new Source(path.toUri(), bug.in(Files.readString(path))));
        }
        return new PatchedEngine(
                compile(sources, bugs.stream().map(SeededBug::name).toList()), bytes -> bytes);
    }

    /**
     * Compiles a bug, and returns a class path for a child JVM that runs the engine with it.
     *
     * @param directory receives the modified classes
     */
    public static String classPathWith(SeededBug bug, Path directory) throws IOException {
        for (Map.Entry<String, byte[]> type : with(bug).patched.entrySet()) {
            Path file = directory.resolve(type.getKey().replace('.', '/') + ".class");
            Files.createDirectories(requireNonNull(file.getParent()));
            Files.write(file, type.getValue());
        }
        return directory + File.pathSeparator + System.getProperty("java.class.path");
    }

    /** Runs one case of a {@link SmallSuite}, and returns its failure, or null if it passes. */
    public @Nullable Throwable run(String suite, int index) {
        Callable<?> selected = cases(suite).get(index);
        try (QuietLog ignored = new QuietLog()) {
            selected.call();
            return null;
        } catch (LinkageError | IllegalArgumentException e) {
            throw new IllegalStateException("the suite '" + suite + "' cannot be run", e);
        } catch (Exception | Error found) {
            return found;
        }
    }

    List<Callable<?>> cases(String suite) {
        return newSuites().apply(suite);
    }

    /** Returns a new instance of this loader's copy of {@link SmallSuite}. */
    @SuppressWarnings("unchecked") // both loaders share only the JDK interface
    private Function<String, List<Callable<?>>> newSuites() {
        try {
            var constructor = loadClass(SmallSuite.class.getName()).getDeclaredConstructor();
            constructor.setAccessible(true);
            return (Function<String, List<Callable<?>>>) constructor.newInstance();
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (!name.startsWith("dev.logkv.")) {
            return super.loadClass(name, resolve);
        }
        synchronized (getClassLoadingLock(name)) {
            Class<?> known = findLoadedClass(name);
            if (known != null) {
                return known;
            }
            byte[] bytes = bytesOf(name);
            if (name.startsWith("dev.logkv.engine.")) {
                bytes = instrument.apply(bytes);
            }
            return defineClass(name, bytes, 0, bytes.length);
        }
    }

    private byte[] bytesOf(String name) throws ClassNotFoundException {
        byte[] bytes = patched.getOrDefault(name, ORIGINALS.get(name));
        if (bytes != null) {
            return bytes;
        }
        try (InputStream in = getResourceAsStream(name.replace('.', '/') + ".class")) {
            if (in == null) {
                throw new ClassNotFoundException(name);
            }
            byte[] read = in.readAllBytes();
            ORIGINALS.put(name, read);
            return read;
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }

    private static synchronized Map<String, byte[]> compile(
            List<Source> sources, List<String> bugs) {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        StringWriter messages = new StringWriter();
        List<String> options =
                List.of(
                        "-proc:none",
                        "-nowarn",
                        "-implicit:none",
                        "-classpath",
                        locationOf(LogKV.class) + File.pathSeparator + locationOf(Nullable.class));
        Classes classes = new Classes(FILES);
        JavaCompiler.CompilationTask task =
                compiler.getTask(messages, classes, null, options, null, sources);
        if (!task.call()) {
            throw new IllegalStateException(
                    "the seeded bugs %s do not compile: %s".formatted(bugs, messages));
        }
        return classes.compiled();
    }

    /** Returns the jar or directory of a class. The whole class path would slow every compile. */
    private static Path locationOf(Class<?> type) {
        return Path.of(
                URI.create(type.getProtectionDomain().getCodeSource().getLocation().toString()));
    }

    /** An in-memory source file with the modified text. */
    private static final class Source extends SimpleJavaFileObject {

        private final String text;

        Source(URI path, String text) {
            super(path, Kind.SOURCE);
            this.text = text;
        }

        @Override
        public CharSequence getCharContent(boolean ignoreEncodingErrors) {
            return text;
        }
    }

    /** A file manager that keeps the compiled classes in memory. */
    private static final class Classes extends ForwardingJavaFileManager<JavaFileManager> {

        private final Map<String, ByteArrayOutputStream> written = new HashMap<>();

        Classes(JavaFileManager standard) {
            super(standard);
        }

        Map<String, byte[]> compiled() {
            Map<String, byte[]> compiled = new HashMap<>();
            written.forEach((name, bytes) -> compiled.put(name, bytes.toByteArray()));
            return compiled;
        }

        @Override
        public JavaFileObject getJavaFileForOutput(
                Location location, String name, JavaFileObject.Kind kind, FileObject sibling) {
            return new SimpleJavaFileObject(URI.create("memory:///" + name + ".class"), kind) {
                @Override
                public OutputStream openOutputStream() {
                    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
                    written.put(name, bytes);
                    return bytes;
                }
            };
        }
    }
}
