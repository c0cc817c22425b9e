package dev.logkv.cluster;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.ArchConfiguration;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.domain.properties.HasModifiers;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.lang.reflect.Field;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests the dependencies of the cluster's packages: on each other, on Ratis and on the clock. */
class LayerRuleTest {
    private static final String ROOT = "dev.logkv.cluster";
    private static final String RAFT = ROOT + ".raft";

    /** It includes the shaded gRPC, protobuf and Netty. */
    private static final String RATIS = "org.apache.ratis.";

    /** The package of {@code LogKVDivision}. */
    private static final String INSIDE_RATIS = RATIS + "server.impl";

    /** A package may use only those before it. */
    private static final List<String> LAYERS =
            List.of(
                    ROOT + ".base",
                    ROOT + ".placement",
                    RAFT,
                    ROOT + ".replica",
                    ROOT + ".node",
                    ROOT);

    private static final Pattern CLOCK =
            Pattern.compile(
                    "java\\.lang\\.System\\.(nanoTime|currentTimeMillis)|java\\.time\\.\\w+\\.(now|system\\w*)");

    private static final JavaClasses CLASSES =
            ArchConfiguration.withThreadLocalScope(LayerRuleTest::importMain);

    @Test
    void packages_useOnlyEarlierLayers() {
        assertThat(CLASSES.stream().map(JavaClass::getPackageName))
                .filteredOn(name -> !name.equals(INSIDE_RATIS))
                .hasSameElementsAs(LAYERS);
        for (int i = 0; i < LAYERS.size() - 1; i++) {
            noClasses()
                    .that()
                    .resideInAPackage(LAYERS.get(i))
                    .should()
                    .dependOnClassesThat()
                    .resideInAnyPackage(LAYERS.subList(i + 1, LAYERS.size()).toArray(String[]::new))
                    .check(CLASSES);
        }
    }

    /** The launcher has the engine on the module path, and this module on the class path. */
    @Test
    void cluster_usesNoInternalPackageOfTheEngine() {
        noClasses()
                .should()
                .dependOnClassesThat()
                .resideInAPackage("dev.logkv.engine..")
                .check(CLASSES);
    }

    @Test
    void ratis_isUsedOnlyByRaft() {
        noClasses()
                .that()
                .resideOutsideOfPackages(RAFT, INSIDE_RATIS)
                .should()
                .dependOnClassesThat()
                .resideInAPackage(RATIS + ".")
                .check(CLASSES);
    }

    @Test
    void raft_hasNoRatisTypeInAPublicSignature() {
        List<JavaClass> exported =
                CLASSES.stream()
                        .filter(type -> type.getPackageName().equals(RAFT) && isExported(type))
                        .filter(type -> !type.getSimpleName().equals("NoMetrics")) // a service
                        .toList();

        assertThat(exported).isNotEmpty();
        for (JavaClass type : exported) {
            assertThat(Stream.concat(type.getSuperclass().stream(), type.getInterfaces().stream()))
                    .as("the supertypes of %s", type.getName())
                    .noneMatch(parent -> namesRatis(parent.getAllInvolvedRawTypes()));
            assertThat(type.getMembers())
                    .noneMatch(member ->
                            isExported(member) && namesRatis(member.getAllInvolvedRawTypes()));
        }
    }

    /** Since JDK 26, the JVM warns if the field is final. */
    @Test
    void fields_areNeverWrittenByReflection() {
        assertThat(CLASSES.stream().flatMap(type -> type.getMethodCallsFromSelf().stream()))
                .filteredOn(call -> call.getTargetOwner().isEquivalentTo(Field.class))
                .isNotEmpty()
                .noneMatch(call -> call.getName().matches("set(?!Accessible).*"));
    }

    @Test
    void systemClock_isReadOnlyAtTheEntry() {
        assertThat(
                        CLASSES.stream()
                                .flatMap(type -> type.getAccessesFromSelf().stream())
                                .filter(LayerRuleTest::readsClock)
                                .map(access -> access.getOriginOwner().getSimpleName()))
                .containsOnly("RatisProvider");
    }

    private static JavaClasses importMain(ArchConfiguration configuration) {
        configuration.setResolveMissingDependenciesFromClassPath(
                false); // names suffice, and are quicker
        return new ClassFileImporter()
                .importUrl(RatisProvider.class.getProtectionDomain().getCodeSource().getLocation());
    }

    private static boolean isExported(HasModifiers element) {
        return element.getModifiers().contains(JavaModifier.PUBLIC)
                || element.getModifiers().contains(JavaModifier.PROTECTED);
    }

    private static boolean namesRatis(Set<JavaClass> types) {
        return types.stream().anyMatch(type -> type.getName().startsWith(RATIS));
    }

    private static boolean readsClock(JavaAccess<?> access) {
        return CLOCK.matcher(access.getTargetOwner().getName() + "." + access.getName()).matches();
    }
}
