package dev.logkv.jcache;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.cfg.Configuration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The Hibernate recipe of docs/guides/jcache.md, over H2. */
class HibernateTest {

    /**
     * Hibernate caches fields in name order, so renaming one to "place" swaps its position with
     * "name".
     */
    private static final String PERSON =
            """
            import jakarta.persistence.*;
            @Entity @Cacheable public class Person {
                public enum Kind { CUSTOMER }
                @Embeddable public record Key(Kind kind, long number) implements java.io.Serializable {}
                @EmbeddedId public Key id = new Key(Kind.CUSTOMER, 1);
                @Column(name = "city") public String %s = "Oslo";
                public String name = "Ada";
                public long visits;
            }
            """;

    private final ClassLoader original = Thread.currentThread().getContextClassLoader();

    @TempDir private Path directory;

    private interface Run {
        void run(SessionFactory factory, Class<?> person, Object id) throws Exception;
    }

    @AfterEach
    void restoreClassLoader() {
        Thread.currentThread().setContextClassLoader(original);
    }

    private ClassLoader release(String field) throws Exception {
        return Release.compile(directory, "Person", PERSON.replace("%s", field));
    }

    /** Starts the application, inserts the row if it is missing, and stops after the run. */
    private void run(ClassLoader release, String query, Run run) throws Exception {
        Thread.currentThread().setContextClassLoader(release);
        Class<?> person = release.loadClass("Person");
        Object row = person.getConstructor().newInstance();
        try (SessionFactory factory =
                new Configuration()
                        .addAnnotatedClass(person)
                        .setProperty(
                                "hibernate.connection.url", "jdbc:h2:" + directory.resolve("db"))
                        .setProperty("hibernate.hbm2ddl.auto", "update")
                        .setProperty("hibernate.generate_statistics", "true")
                        .setProperty("hibernate.cache.use_query_cache", "true")
                        .setProperty("hibernate.cache.region.factory_class", "jcache")
                        .setProperty("hibernate.javax.cache.missing_cache_strategy", "create")
                        .setProperty(
                                "hibernate.javax.cache.uri",
                                directory.resolve("caches").toUri() + query)
                        .buildSessionFactory()) {
            factory.inTransaction(session -> {
                if (session.createQuery("select count(*) from Person", Long.class).getSingleResult()
                        == 0) {
                    session.persist(row);
                }
            });
            run.run(factory, person, person.getField("id").get(row));
        }
    }

    /** Counts a visit, and returns how many there were before. */
    private static long visit(SessionFactory factory, Class<?> person, Object id) throws Exception {
        try (Session session = factory.openSession()) {
            session.beginTransaction();
            Object found = session.find(person, id);
            long before = person.getField("visits").getLong(found);
            person.getField("visits").setLong(found, before + 1);
            session.getTransaction().commit();
            return before;
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "?logkv.start.empty=true&logkv.max.bytes=1GB", "?logkv.version=%s"})
    void renamedField_leavesTheColumnsAsTheyAre(String query) throws Exception {
        try (Warnings warnings = new Warnings()) {
            for (String field : List.of("city", "place")) {
                run(
                        release(field),
                        query.replace("%s", field),
                        (factory, person, id) -> {
                            visit(factory, person, id);
                            visit(factory, person, id);

                            assertThat(factory.getStatistics().getSecondLevelCacheHitCount())
                                    .isPositive();
                            String row =
                                    factory.fromSession(session ->
                                            session.createNativeQuery(
                                                            "select name || city from Person",
                                                            String.class)
                                                    .getSingleResult());
                            assertThat(row).isEqualTo("AdaOslo");
                        });
            }
            assertThat(warnings.lines()).isEmpty();
        }
    }

    /** An enum's hash code differs between class loaders, as it can between runs. */
    @Test
    void idWithAnEnum_readsTheLatestUpdateInEveryRun() throws Exception {
        List<ClassLoader> loaders = List.of(release("city"), release("city"));
        for (int start = 0; start < 4; start++) {
            long visits = start;
            run(
                    loaders.get(start % 2),
                    "?logkv.version=1",
                    (factory, person, id) ->
                            assertThat(visit(factory, person, id)).isEqualTo(visits));
        }
    }

    @Test
    void queryWithThousandsOfParameters_isCachedUntilItsTableChanges() throws Exception {
        List<Long> counts = LongStream.range(0, 5_000).boxed().toList();
        run(
                release("city"),
                "?logkv.start.empty=true&logkv.max.bytes=8MB&logkv.expiry=1h",
                (factory, person, id) -> {
                    assertThat(List.of(visits(factory, counts), visits(factory, counts)))
                            .containsOnly(0L);
                    assertThat(factory.getStatistics().getQueryCacheHitCount()).isEqualTo(1);

                    visit(factory, person, id);

                    assertThat(visits(factory, counts)).isEqualTo(1);
                });
    }

    private static long visits(SessionFactory factory, List<Long> among) {
        return factory.fromSession(session ->
                session.createQuery("select visits from Person where visits in :among", Long.class)
                        .setParameterList("among", among)
                        .setCacheable(true)
                        .getSingleResult());
    }
}
