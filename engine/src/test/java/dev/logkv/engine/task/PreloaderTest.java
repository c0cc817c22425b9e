package dev.logkv.engine.task;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Codec;
import dev.logkv.KeyCodec;
import dev.logkv.LogKV;
import dev.logkv.engine.typed.RecordCodec;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeElement;
import java.lang.classfile.Instruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.constant.ConstantDescs;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the list of {@link Preloader}, or with {@code -Dlogkv.manual.update=true} rewrites it. */
final class PreloaderTest {

    private static final Path LIST =
            Path.of("src/main/resources/dev/logkv/engine/task", Preloader.LIST);

    /**
     * The classes that an open store does not need, or that take too long. Opening a typed bucket
     * initializes the last three.
     */
    private static final Pattern OMITTED =
            Pattern.compile(
                    "\\.(admin|tool)\\.|FlightEvents|Recorder\\$Loaded"
                            + "|index\\.(Rows|History)$|typed\\.Schemas$");

    /** JDK classes that a small program first meets in a flush, a read or a checkpoint. */
    private static final List<String> OTHERS =
            List.of(
                    "java.lang.ScopedValue$Cache",
                    "java.lang.ScopedValue$Snapshot",
                    "java.lang.System$Logger$Level",
                    "java.util.Collections$ReverseComparator",
                    "java.util.Collections$ReverseComparator2",
                    "java.util.Formatter",
                    "java.util.OptionalInt",
                    "java.util.SplittableRandom",
                    "java.util.TreeSet",
                    "java.util.stream.Collectors",
                    "java.util.stream.WhileOps",
                    "jdk.internal.foreign.ConfinedSession",
                    "jdk.internal.foreign.SegmentBulkOperations");

    @Test
    void list_hasEveryClassWhoseInitializerAllocates() throws Exception {
        Path classes =
                Path.of(
                        Preloader.class
                                .getProtectionDomain()
                                .getCodeSource()
                                .getLocation()
                                .toURI());
        List<String> names = new ArrayList<>(OTHERS);
        try (Stream<Path> files = Files.walk(classes)) {
            for (Path file : files.filter(path -> path.toString().endsWith(".class")).toList()) {
                ClassModel type = ClassFile.of().parse(file);
                String name = type.thisClass().asInternalName().replace('/', '.');
                if (hasAllocatingInitializer(type) && !OMITTED.matcher(name).find()) {
                    names.add(name);
                }
            }
        }
        names.sort(null);
        if (Boolean.getBoolean("logkv.manual.update")) {
            Files.writeString(LIST, String.join("\n", names) + "\n");
        }

        assertThat(Files.readAllLines(LIST))
                .as("run ./dev test PreloaderTest -Dlogkv.manual.update=true")
                .containsExactlyElementsOf(names);
    }

    @Test
    void run_withoutFreeDescriptor_waitsForOne() {
        var isFree = new AtomicBoolean();
        var preloader = new Preloader(isFree::get);
        long delay = preloader.run();

        assertThat(preloader.run()).isEqualTo(delay).isNotEqualTo(Scheduler.DONE);
        isFree.set(true);
        assertThat(preloader.run()).isEqualTo(Scheduler.DONE);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void open_inNewLoader_initializesRowsOnlyIfABucketIsTyped(boolean isTyped, @TempDir Path store)
            throws Exception {
        try (LogKV db = LogKV.open(store)) {
            if (isTyped) {
                db.bucket("users", KeyCodec.ofString(), Codec.ofString(), List.of());
            }
        }
        var engine = new FreshEngine(); // not closed: its threads may still load classes
        Method open = engine.loadClass(LogKV.class.getName()).getMethod("open", Path.class);

        try (var ignored = (AutoCloseable) open.invoke(null, store)) {
            // Loading Rows is not enough. Only its static initializer loads this codec.
            assertThat(engine.hasLoaded(RecordCodec.class)).isEqualTo(isTyped);
        }
    }

    /** Loads the engine again, as a new process does. */
    private static final class FreshEngine extends URLClassLoader {
        FreshEngine() {
            super(
                    new URL[] {LogKV.class.getProtectionDomain().getCodeSource().getLocation()},
                    ClassLoader.getPlatformClassLoader());
        }

        boolean hasLoaded(Class<?> type) {
            return findLoadedClass(type.getName()) != null;
        }
    }

    private static boolean hasAllocatingInitializer(ClassModel type) {
        return type.methods().stream()
                .filter(method -> method.methodName().equalsString(ConstantDescs.CLASS_INIT_NAME))
                .flatMap(method -> method.code().orElseThrow().elementStream())
                .anyMatch(PreloaderTest::mayAllocate);
    }

    private static boolean mayAllocate(CodeElement element) {
        return switch (element) {
            case InvokeInstruction call -> !call.name().equalsString("desiredAssertionStatus");
            case Instruction other -> other.opcode().name().matches(".*NEW.*|INVOKEDYNAMIC");
            default -> false;
        };
    }
}
