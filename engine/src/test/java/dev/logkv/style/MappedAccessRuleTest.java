package dev.logkv.style;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the engine avoids calls on mapped memory that can crash the JVM on a fault. */
class MappedAccessRuleTest {

    @Test
    void engineSources_touchMappingsByAccessAndCopyOnly() throws IOException {
        Path root = JavaSource.projectRoot();
        List<JavaSource> sources = JavaSource.below(root, root.resolve("engine/src/main/java"));

        assertThat(sources).isNotEmpty();
        assertThat(sources.stream().flatMap(s -> MappedAccessRule.violations(s).stream()))
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "long a = MemorySegment.mismatch(bytes, 0, 9, zeros, 0, 9);",
                "long a = bytes.mismatch(zeros);",
                "long a = file.bytes().mismatch(zeros);",
                "long a = mappings[0].mismatch(zeros);",
                "bytes.asSlice(1, 2)\n    .fill((byte) 0);",
                "crc.update(bytes.asByteBuffer());",
                "String s = bytes.getString(4);",
            })
    void callThatMayEndTheJvm_isReported(String statement) {
        assertThat(violations("A.java", statement)).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "byte b = bytes.get(Layouts.U8, 3);",
                "MemorySegment.copy(bytes, Layouts.U8, 0, copy, 0, 9);",
                "int a = Arrays.mismatch(left, right);",
                "throw StoredChecksum.mismatch(name, offset, part, 1, 2);",
                "// bytes.mismatch(zeros)",
            })
    void accessOrCopy_isAllowed(String statement) {
        assertThat(violations("A.java", statement)).isEmpty();
    }

    @Test
    void callOnMemoryOfItsOwn_isAllowedInThatFileOnly() {
        String statement = "bytes.fill((byte) 0);";

        assertThat(violations("SegmentHeader.java", statement)).isEmpty();
        assertThat(violations("Table.java", statement)).hasSize(1);
        assertThat(violations("SegmentHeader.java", "bytes.mismatch(zeros);")).hasSize(1);
    }

    private static List<String> violations(String file, String statement) {
        return MappedAccessRule.violations(
                JavaSource.of("a/" + file, "class A {\n    void a() {\n" + statement + "\n}}\n"));
    }
}
