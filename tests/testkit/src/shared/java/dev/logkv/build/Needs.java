package dev.logkv.build;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.nio.file.FileSystemException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.platform.commons.support.AnnotationSupport;

/**
 * Skips a test on a system that lacks one of the capabilities. Linux has them all. A stand-in lacks
 * those that the real system lacks.
 */
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@Inherited
@ExtendWith(Needs.Condition.class)
public @interface Needs {

    Capability[] value();

    /** What Windows lacks. macOS lacks only {@link #PROC}. */
    enum Capability {
        /** Permissions, owners, file keys and link counts. */
        POSIX_ATTRIBUTES,
        /** Names that contain {@code *} or {@code :}, and a {@code ..} that follows links. */
        POSIX_NAMES,
        /** File locks that a process loses when it closes any descriptor of the file. */
        POSIX_LOCKS,
        /** Signals, named pipes, and programs such as sh and bash. */
        POSIX_PROCESSES,
        /**
         * Deleting, truncating, replacing or moving a file that is open or mapped, or its
         * directory.
         */
        REPLACING_OPEN_FILES,
        /** Windows has them only with a privilege. */
        SYMBOLIC_LINKS,
        /** Linux's {@code /proc}. */
        PROC,
        /** A Lua library that the server can load. */
        LUA;

        public boolean isPresent() {
            return switch (this) {
                case POSIX_ATTRIBUTES,
                        POSIX_NAMES,
                        POSIX_LOCKS,
                        POSIX_PROCESSES,
                        REPLACING_OPEN_FILES ->
                        FileSystems.getDefault().supportedFileAttributeViews().contains("posix");
                case SYMBOLIC_LINKS -> POSIX_ATTRIBUTES.isPresent() || canLink();
                case PROC -> Files.exists(Path.of("/proc/self"));
                case LUA -> !OS.WINDOWS.isCurrentOs();
            };
        }

        private static boolean canLink() {
            try {
                Path directory = Files.createTempDirectory("logkv-");
                Path link = directory.resolve("link");
                try {
                    return Files.isSymbolicLink(Files.createSymbolicLink(link, directory));
                } catch (FileSystemException e) {
                    return false;
                } finally {
                    Files.deleteIfExists(link);
                    Files.delete(directory);
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /** Disables a test for the first capability that is missing. */
    final class Condition implements ExecutionCondition {

        @Override
        public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
            return AnnotationSupport.findAnnotation(context.getElement(), Needs.class).stream()
                    .flatMap(needs -> Stream.of(needs.value()))
                    .filter(capability -> !capability.isPresent())
                    .findFirst()
                    .map(missing -> ConditionEvaluationResult.disabled("needs " + missing))
                    .orElse(ConditionEvaluationResult.enabled("no capability is missing"));
        }
    }
}
