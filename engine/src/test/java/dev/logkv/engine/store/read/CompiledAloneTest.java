package dev.logkv.engine.store.read;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.MethodModel;
import java.lang.classfile.attribute.CodeAttribute;
import java.util.Objects;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks that methods which must not be inlined into user code are too long for the JIT to inline.
 *
 * <p>The JIT inlines hot methods of up to 325 bytes of bytecode, its default {@code
 * FreqInlineSize}. Every application method that scans would then contain the engine's whole scan,
 * take seconds to compile, and run several times slower meanwhile. Likewise, every method between a
 * put and the log would be compiled with a copy of the write path.
 */
class CompiledAloneTest {

    /** HotSpot's FreqInlineSize: the maximum bytecode length of a hot method that is inlined. */
    private static final int TAKEN_IN_MAX = 325;

    @ParameterizedTest
    @CsvSource({"store/read/ReadPath, scan", "log/Segment, append", "memtable/Memtable, add"})
    void method_isTooLongForCallers(String type, String name) throws IOException {
        String file = "/dev/logkv/engine/" + type + ".class";
        try (InputStream bytes = Objects.requireNonNull(ReadPath.class.getResourceAsStream(file))) {
            int longest = 0;
            for (MethodModel method : ClassFile.of().parse(bytes.readAllBytes()).methods()) {
                if (method.methodName().equalsString(name)) {
                    var code = (CodeAttribute) method.code().orElseThrow();
                    longest = Math.max(longest, code.codeLength());
                }
            }

            assertThat(longest).isGreaterThan(TAKEN_IN_MAX);
        }
    }
}
