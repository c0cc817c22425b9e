package dev.logkv.tests.fault;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import dev.logkv.Codec;
import dev.logkv.KeyCodec;
import dev.logkv.LogKV;
import dev.logkv.build.ChildJvm;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.module.ModuleFinder;
import java.lang.module.ModuleReader;
import java.net.URL;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A heap shortage in a static initializer makes its class unusable, so an open store must have no
 * large initializer left to run. A store survives the loss of {@code FlightEvents}, and the other
 * listed classes serve only typed buckets.
 */
@Tag("slow")
@Tag("portable")
class StaticInitializersTest {

    @TempDir private Path temp;

    @Test
    void open_newStore_leavesNoLargeInitializerToReadsAndWrites() throws IOException {
        assertThat(largeInitializers())
                .isNotEmpty()
                .isSubsetOf("FlightEvents", "History", "Rows", "Schemas");
    }

    @Test
    void open_storeWithATypedBucket_initializesWhatRawWritesNeed() throws IOException {
        try (LogKV db = LogKV.open(temp)) {
            db.bucket("users", KeyCodec.ofString(), Codec.ofString(), List.of());
        }

        assertThat(largeInitializers())
                .isNotEmpty()
                .isSubsetOf("FlightEvents", "History", "Schemas");
    }

    private List<String> largeInitializers() throws IOException {
        try (ChildJvm child = ChildJvm.start(Program.class, List.of(), temp.toString())) {
            return child.lines();
        }
    }

    /** Opens a store, initializes every class, and prints those that have allocated much. */
    static final class Program {
        private static final long BYTES_MAX = 16 << 10;

        private Program() {}

        public static void main(String[] arguments) throws Exception {
            var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
            try (LogKV db = LogKV.open(Path.of(arguments[0]))) {
                for (String name : classNames()) {
                    Class<?> type = Class.forName(name, false, db.getClass().getClassLoader());
                    // The table of an enum switch allocates only what loading its enums from a jar
                    // takes.
                    if (!type.isSynthetic() && type.getDeclaredFields().length > 0) { // links it
                        long before = threads.getCurrentThreadAllocatedBytes();
                        Class.forName(name);
                        if (threads.getCurrentThreadAllocatedBytes() - before > BYTES_MAX) {
                            System.out.println(name.substring(name.lastIndexOf('.') + 1));
                        }
                    }
                }
            }
        }

        private static List<String> classNames() throws Exception {
            URL engine = LogKV.class.getProtectionDomain().getCodeSource().getLocation();
            ModuleFinder finder = ModuleFinder.of(Path.of(engine.toURI()));
            try (ModuleReader files = finder.findAll().iterator().next().open()) {
                return files.list()
                        .filter(file -> file.matches("dev/[^-]*\\.class"))
                        .map(file -> file.replace(".class", "").replace('/', '.'))
                        .sorted()
                        .toList();
            }
        }
    }
}
