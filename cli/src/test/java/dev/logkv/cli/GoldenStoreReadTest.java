package dev.logkv.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.LogKV;
import dev.logkv.build.Releases;
import dev.logkv.testkit.golden.GoldenKind;
import dev.logkv.testkit.golden.GoldenStore;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.EnumSource.Mode;

/** The commands that read work on stores of every release. */
@Tag("slow")
@Tag("portable")
class GoldenStoreReadTest {

    private static final String KEY = "key-107";

    @TempDir Path root;

    @ParameterizedTest
    @EnumSource(mode = Mode.EXCLUDE, names = "LZ4")
    void readingCommands_onAStoreOfARelease_showWhatItHolds(GoldenKind kind) throws IOException {
        for (Path archive : Releases.tested(GoldenStore.archives(kind))) {
            Path store = root.resolve(String.valueOf(archive.getFileName()));
            GoldenStore golden = GoldenStore.unpack(kind, archive, store);

            assertThat(Cli.run("verify", store).out()).contains("intact: ");
            String read = Cli.run("get", store, KEY, "--bucket", "again").out();
            assertThat(Cli.run("scan", store, "--bucket", "again").out())
                    .isEqualTo(KEY + "\t" + read);
            assertThat(Cli.run("stats", store).out()).contains("prices", "価格", "أسعار");
            try (LogKV db = golden.open()) {
                byte[] value = db.bucket("again").get(KEY.getBytes(StandardCharsets.UTF_8));
                assertThat(value).isNotNull();
                assertThat(read).isEqualTo(new String(value, StandardCharsets.UTF_8) + "\n");
            }
        }
    }
}
