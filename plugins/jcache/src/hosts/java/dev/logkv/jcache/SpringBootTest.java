package dev.logkv.jcache;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.Banner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.io.DefaultResourceLoader;

/** The Spring Boot recipe of docs/guides/jcache.md, through two releases of an application. */
@Timeout(300)
class SpringBootTest {

    private static final long BOUND = 16 << 20;
    private static final int TEXT_BYTES = 2_000;

    private static final String PRODUCT =
            """
            public record Product(String %s) implements java.io.Serializable {
                public static class Factory implements java.util.function.Function<String, Object> {
                    public Object apply(String text) { return new Product(text); }
                }
            }
            """;

    @TempDir private Path directory;

    @EnableAutoConfiguration
    @EnableCaching
    static class Shop {

        @Bean
        Products products() {
            return new Products();
        }
    }

    static class Products {

        private Function<String, Object> factory = text -> text;
        private int computed;

        public void use(Function<String, Object> factory) {
            this.factory = factory;
        }

        public int computed() {
            return computed;
        }

        @Cacheable("products")
        public Object find(long id, Set<String> fields) {
            computed++;
            return factory.apply(text(id));
        }

        @Cacheable(cacheNames = "products", sync = true)
        public Object findOnce(long id, Set<String> fields) {
            return find(id, fields);
        }

        @CacheEvict(cacheNames = "products", allEntries = true)
        public void evictAll() {}
    }

    private static String text(long id) {
        return id + "x".repeat(TEXT_BYTES);
    }

    @Test
    void tenTimesTheBound_andAChangedClass_stayCorrectAndSmall() throws Exception {
        Path caches = directory.resolve("caches");
        long count = 10 * BOUND / TEXT_BYTES;
        Set<String> fields = Set.of("name", "price");
        ClassLoader first = release("name", caches);

        try (ConfigurableApplicationContext shop = start(first)) {
            Products products = shop.getBean(Products.class);
            for (long id = 0; id < count; id++) {
                assertThat(products.find(id, fields)).hasToString("Product[name=" + text(id) + "]");
                products.find(0, fields);
            }
            assertThat(products.computed()).as("the hot entry is never evicted").isEqualTo(count);
            awaitAtMostTwiceTheBound(caches);
        }
        try (ConfigurableApplicationContext shop = start(first)) {
            Products products = shop.getBean(Products.class);
            products.find(0, new TreeSet<>(fields));
            products.findOnce(count - 1, fields);
            assertThat(products.computed()).as("after a restart").isZero();
        }
        try (ConfigurableApplicationContext shop = start(release("title", caches));
                Warnings warnings = new Warnings()) {
            Products products = shop.getBean(Products.class);
            for (long id = count - 1; id >= count * 8 / 10; id--) {
                assertThat(
                                List.of(
                                        id % 2 == 0
                                                ? products.find(id, fields)
                                                : products.findOnce(id, fields),
                                        products.find(id, fields)))
                        .extracting(Object::toString)
                        .containsOnly("Product[title=" + text(id) + "]");
            }
            assertThat(products.computed()).isEqualTo(count - count * 8 / 10);
            assertThat(warnings.lines())
                    .singleElement()
                    .asString()
                    .contains("Product has different fields");
            awaitAtMostTwiceTheBound(caches);

            int before = products.computed();
            products.evictAll();
            products.find(count * 8 / 10, fields);
            assertThat(products.computed()).isEqualTo(before + 1);
        }
    }

    private ClassLoader release(String field, Path caches) throws Exception {
        var loader = Release.compile(directory, "Product", PRODUCT.replace("%s", field));
        Files.writeString(
                Path.of(loader.getURLs()[0].toURI()).resolve("cache.properties"),
                """
                logkv.directory=%s
                logkv.max.bytes=16MB
                logkv.expiry=1h
                logkv.unreadable=miss
                """
                        .formatted(caches.toString().replace('\\', '/')));
        return loader;
    }

    @SuppressWarnings("unchecked") // see PRODUCT
    private static ConfigurableApplicationContext start(ClassLoader release) throws Exception {
        SpringApplication application =
                new SpringApplication(new DefaultResourceLoader(release), Shop.class);
        application.setBannerMode(Banner.Mode.OFF);
        ConfigurableApplicationContext context =
                application.run(
                        "--logging.level.root=WARN",
                        "--spring.cache.cache-names=products",
                        "--spring.cache.jcache.config=classpath:cache.properties");
        context.getBean(Products.class)
                .use(
                        (Function<String, Object>)
                                release.loadClass("Product$Factory")
                                        .getConstructor()
                                        .newInstance());
        return context;
    }

    /** Background compaction reclaims the space; the test's timeout fails if it does not. */
    private static void awaitAtMostTwiceTheBound(Path caches) throws InterruptedException {
        while (diskBytes(caches) > 2 * BOUND) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
            if (Thread.interrupted()) {
                throw new InterruptedException(diskBytes(caches) + " bytes on disk");
            }
        }
    }

    private static long diskBytes(Path caches) {
        return Arrays.stream(Objects.requireNonNull(caches.toFile().listFiles()))
                .mapToLong(File::length)
                .sum();
    }
}
