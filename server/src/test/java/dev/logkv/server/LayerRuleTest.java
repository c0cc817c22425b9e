package dev.logkv.server;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.TOP_LEVEL_CLASSES;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackages;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.fields;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.ArchConfiguration;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import dev.logkv.Bucket;
import dev.logkv.LogKV;
import dev.logkv.server.lane.LaneFactory;
import dev.logkv.server.node.Node;
import dev.logkv.server.routing.Lanes;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests the dependencies between the server's packages. */
class LayerRuleTest {
    private static final String ROOT = "dev.logkv.server";

    /** A package may use only those before it. */
    private static final List<String> LAYERS =
            List.of(
                    "spi",
                    "health",
                    "resp",
                    "rdb",
                    "storage",
                    "rank",
                    "keyspace",
                    "command",
                    "acl",
                    "type",
                    "type.member",
                    "type.string",
                    "type.list",
                    "type.hash",
                    "type.set",
                    "type.zset",
                    "type.stream",
                    "type.hyperloglog",
                    "type.geo",
                    "type.json",
                    "type.bucket",
                    "type.generic",
                    "search.index",
                    "search.query",
                    "search.match",
                    "search.value",
                    "search.aggregate",
                    "search",
                    "load",
                    "measure",
                    "connection",
                    "node",
                    "lane",
                    "routing",
                    "script",
                    "control",
                    "control.table",
                    "control.client",
                    "control.cluster",
                    "control.server",
                    "net",
                    "client",
                    "http");

    private static final JavaClasses CLASSES =
            ArchConfiguration.withThreadLocalScope(LayerRuleTest::importMain);

    @Test
    void packages_useOnlyEarlierLayers() {
        for (int i = 0; i < LAYERS.size(); i++) {
            String[] later =
                    Stream.concat(
                                    Stream.of(ROOT),
                                    LAYERS.stream().skip(i + 1L).map(layer -> ROOT + "." + layer))
                            .toArray(String[]::new);
            noClasses()
                    .that()
                    .resideInAPackage(ROOT + "." + LAYERS.get(i))
                    .should()
                    .dependOnClassesThat()
                    .resideInAnyPackage(later)
                    .allowEmptyShould(true)
                    .check(CLASSES);
        }
    }

    @Test
    void packages_areAllLayers() {
        assertThat(CLASSES.getPackage(ROOT).getSubpackagesInTree())
                .map(found -> found.getName().substring(ROOT.length() + 1))
                .containsExactlyInAnyOrderElementsOf(LAYERS);
    }

    /** Any other class that took it would use it as a service locator. */
    @Test
    void node_isUsedOnlyForWiring() {
        classes()
                .that()
                .belongToAnyOf(Node.class)
                .should()
                .onlyHaveDependentClassesThat()
                .belongToAnyOf(
                        Node.class,
                        LogKVServer.class,
                        Core.class,
                        Commands.class,
                        Lanes.class,
                        LaneFactory.class)
                .check(CLASSES);
    }

    @Test
    void core_assignsNoFieldOfAnotherClass() {
        fields().that()
                .areDeclaredInClassesThat(
                        resideInAnyPackage(
                                        ROOT + ".connection",
                                        ROOT + ".node",
                                        ROOT + ".lane",
                                        ROOT + ".routing")
                                .and(TOP_LEVEL_CLASSES))
                .and()
                .areNotFinal()
                .should()
                .bePrivate()
                .check(CLASSES);
    }

    @Test
    void server_usesOnlyThePackagesThatTheEngineExportsToIt() {
        noClasses()
                .should()
                .dependOnClassesThat(
                        resideInAPackage("dev.logkv.engine..")
                                .and(
                                        resideOutsideOfPackages(
                                                "dev.logkv.engine.serving",
                                                "dev.logkv.engine.tool")))
                .check(CLASSES);
    }

    @Test
    void commandsOnData_touchNoStoreClockOrSocket() {
        noClasses()
                .that()
                .resideInAnyPackage(ROOT + ".type..", ROOT + ".keyspace")
                .should()
                .dependOnClassesThat()
                .belongToAnyOf(LogKV.class, Bucket.class, InstantSource.class, Instant.class)
                .orShould()
                .callMethod(System.class, "currentTimeMillis")
                .orShould()
                .callMethod(System.class, "nanoTime")
                .orShould()
                .dependOnClassesThat()
                .resideInAnyPackage("io.netty..", "java.net..")
                .check(CLASSES);
    }

    /** The rules need only the names of the JDK's and the libraries' classes, not their code. */
    private static JavaClasses importMain(ArchConfiguration configuration) {
        configuration.setResolveMissingDependenciesFromClassPath(false);
        return new ClassFileImporter()
                .importUrl(LogKVServer.class.getProtectionDomain().getCodeSource().getLocation());
    }
}
