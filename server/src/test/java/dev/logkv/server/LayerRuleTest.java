package dev.logkv.server;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import dev.logkv.Bucket;
import dev.logkv.LogKV;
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
                    "resp",
                    "storage",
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
                    "type.bucket",
                    "type.generic",
                    "executor",
                    "control",
                    "net",
                    "client",
                    "http");

    private static final JavaClasses CLASSES =
            new ClassFileImporter()
                    .withImportOption(new ImportOption.DoNotIncludeTests())
                    .importPackages(ROOT);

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
    void server_usesOnlyTheEnginesPublicApi() {
        noClasses()
                .should()
                .dependOnClassesThat()
                .resideInAPackage("dev.logkv.engine..")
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
}
