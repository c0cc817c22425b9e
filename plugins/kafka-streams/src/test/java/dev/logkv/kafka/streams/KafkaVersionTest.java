package dev.logkv.kafka.streams;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests that every public method rejects an unsupported version of Kafka Streams. */
class KafkaVersionTest {

    @Test
    void everyPublicMethod_rejectsAnOlderKafka_beforeItUsesItsArguments() throws Exception {
        IsolatedClassLoader older =
                new IsolatedClassLoader(name -> name.endsWith(".DslStoreFormat"));
        older.defineEmpty("org.apache.kafka.streams.StreamsConfig");
        Class<?> dsl = older.loadClass(LogKVDslStoreSuppliers.class.getName());
        Object suppliers = dsl.getConstructor().newInstance();
        List<Method> methods =
                Stream.of(dsl, older.loadClass(LogKVStores.class.getName()))
                        .flatMap(type -> Stream.of(type.getDeclaredMethods()))
                        .filter(method -> Modifier.isPublic(method.getModifiers()))
                        .toList();

        assertThat(methods).hasSizeGreaterThanOrEqualTo(10);
        for (Method method : methods) {
            Object[] arguments =
                    Stream.of(method.getParameterTypes())
                            .map(type -> type == boolean.class ? false : null)
                            .toArray();
            assertThatThrownBy(() -> method.invoke(suppliers, arguments), method.getName())
                    .cause()
                    .hasMessageContaining("need Kafka Streams 4.4 or newer");
        }
    }
}
