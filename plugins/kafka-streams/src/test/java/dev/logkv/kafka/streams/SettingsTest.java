package dev.logkv.kafka.streams;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.Compression;
import dev.logkv.Options;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how the {@code logkv.} settings of Kafka Streams are validated and become options. */
class SettingsTest {

    @Test
    void zstd_withoutItsArtifact_isRefused(@TempDir Path instance) {
        TaskFixture task = new TaskFixture(instance, "0_0", "logkv.compression", "zstd");

        assertThatThrownBy(() ->
                        new LogKVDslStoreSuppliers().configure(Map.of("logkv.compression", "zstd")))
                .isInstanceOf(ConfigException.class)
                .hasMessageStartingWith("logkv.compression is zstd: ")
                .hasMessageContaining("add dev.logkv:logkv-zstd");
        assertThatThrownBy(() -> task.open(LogKVStores.keyValueStore("store").get()))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("dev.logkv:logkv-zstd");
    }

    @Test
    void zstd_needsItsOwnArtifact() {
        Map<String, String> configuration = Map.of("logkv.compression", "zstd");

        assertThat(Settings.options(configuration, _ -> {}).compression())
                .isEqualTo(Compression.ZSTD);
        assertThatThrownBy(() -> Settings.options(configuration))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("add dev.logkv:logkv-zstd");
    }

    @Test
    void options_followTheConfiguration() {
        Options options =
                Settings.options(
                        Map.of("logkv.memory.bytes", "33554432", "logkv.compression", "lz4"));

        assertThat(options.memoryBudget()).isEqualTo(32 << 20);
        assertThat(options.compression()).isEqualTo(Compression.LZ4);
        assertThat(Settings.options(Map.of("logkv.memory.bytes", 1 << 20)).memoryBudget())
                .isEqualTo(1 << 20);
        assertThat(Settings.options(Map.of()).memoryBudget())
                .isEqualTo(Options.defaults().memoryBudget());
    }

    @Test
    void badSettings_areRefusedBeforeTheApplicationStarts() {
        LogKVDslStoreSuppliers suppliers = new LogKVDslStoreSuppliers();

        assertThatThrownBy(() -> suppliers.configure(Map.of("logkv.memory.bytes", "64 MB")))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("logkv.memory.bytes is 64 MB");
        assertThatThrownBy(() -> suppliers.configure(Map.of("logkv.memory.bytes", 1000)))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("1,000");
        assertThatThrownBy(() -> suppliers.configure(Map.of("logkv.compression", "gzip")))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("logkv.compression is gzip");
    }

    @Test
    void valuesOfOtherTypes_areUsedOrRefused() {
        for (Object bytes : List.of(33_554_432L, 33_554_432.0, " 33554432 ")) {
            assertThat(Settings.options(Map.of("logkv.memory.bytes", bytes)).memoryBudget())
                    .isEqualTo(32 << 20);
        }
        assertThat(Settings.options(Map.of("logkv.compression", Compression.LZ4)).compression())
                .isEqualTo(Compression.LZ4);
        for (String name : List.of("logkv.memory.bytes", "logkv.compression")) {
            for (Object value : List.of(true, 33_554_432.5, "", List.of("lz4"), String.class)) {
                assertThatThrownBy(() -> Settings.options(Map.of(name, value)))
                        .isInstanceOf(ConfigException.class)
                        .hasMessageContaining(name + " is " + value + ": must be");
            }
        }
    }

    @Test
    void unknownName_isWarnedOfOnce_alsoWithoutTheDslSuppliers(@TempDir Path instance) {
        try (Warnings warnings = new Warnings()) {
            Map<String, String> configuration =
                    Map.of("logkv.memory.byte", "1", "logkv.compression", "none", "other", "1");
            new LogKVDslStoreSuppliers().configure(configuration);
            new LogKVDslStoreSuppliers().configure(configuration);
            new TaskFixture(instance, "0_0", "LogKV.compression", "lz4")
                    .open(LogKVStores.keyValueStore("store").get())
                    .close();

            assertThat(warnings.messages())
                    .hasSize(2)
                    .allMatch(text -> text.endsWith("[logkv.compression, logkv.memory.bytes]"));
            assertThat(warnings.messages().getFirst()).contains("'logkv.memory.byte'");
            assertThat(warnings.messages().getLast()).contains("'LogKV.compression'");
        }
    }

    @Test
    void retention_isNotShorterThanAWindow() {
        Duration hour = Duration.ofHours(1);

        assertThatThrownBy(() -> LogKVStores.windowStore("store", hour, hour.plusMillis(1), false))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("at least one window");
        assertThatThrownBy(() -> LogKVStores.sessionStore("store", hour.negated()))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("at least 0");
    }
}
