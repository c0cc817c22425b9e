package dev.logkv;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.InSuite;
import dev.logkv.build.Java21Linkage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledForJreRange;

final class Java21Test {

    @Test
    @InSuite("java-21")
    void suite_runsOnJava21() {
        assertThat(Runtime.version().feature()).isEqualTo(21);
    }

    @Test
    @EnabledForJreRange(minVersion = 25, disabledReason = "it needs the class-file API")
    void classes_useOnlyWhatJava21Has() throws Exception {
        assertThat(Java21Linkage.problemsBeside(LogKV.class)).isEmpty();
    }

    @Test
    @EnabledForJreRange(minVersion = 25, disabledReason = "it needs the class-file API")
    void check_ofTheTests_findsTheirUseOfNewerClasses() throws Exception {
        assertThat(Java21Linkage.problemsBeside(Java21Test.class))
                .contains("dev/logkv/build/Java21Linkage uses java/lang/classfile/ClassFile")
                .anyMatch(problem -> problem.contains("uses java/lang/classfile/ClassFile.of()"));
    }
}
