package dev.logkv.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how variables and the profile are read. No connection is opened. */
class AwsSettingsTest {

    private static Connections connections(Map<String, String> variables) {
        return new Connections(new AwsSettings(variables, Map.of()));
    }

    @ParameterizedTest
    @CsvSource({
        "https://s3.test, secure.test",
        "http://s3.test, plain.test",
        "https://bucket.corp.test, ",
        "https://corp.test, ",
        "https://notcorp.test, secure.test",
        "https://minio.test:9000, ",
        "https://minio.test:9001, secure.test"
    })
    void proxy_followsTheSchemeAndNoProxy(URI endpoint, String expected) {
        Proxy proxy =
                connections(
                                Map.of(
                                        "HTTPS_PROXY", "http://user:p%40ss@secure.test:3128",
                                        "http_proxy", "plain.test:3128",
                                        "NO_PROXY", ".corp.test, minio.test:9000"))
                        .proxy(endpoint);

        assertThat(proxy == null ? null : proxy.address())
                .isEqualTo(
                        expected == null
                                ? null
                                : InetSocketAddress.createUnresolved(expected, 3128));
    }

    @Test
    void invalidSettings_areRefusedWithoutTheirSecrets(@TempDir Path directory) throws IOException {
        Connections socks = connections(Map.of("HTTPS_PROXY", "socks5://user:hidden@host"));
        assertThat(socks.proxy(URI.create("http://s3.test"))).isNull();
        assertThatThrownBy(() -> socks.proxy(URI.create("https://s3.test")))
                .hasMessageContaining("HTTPS_PROXY")
                .hasMessageNotContaining("hidden");
        for (Path bundle :
                List.of(
                        directory.resolve("missing"),
                        Files.createFile(directory.resolve("empty")))) {
            assertThatThrownBy(() -> connections(Map.of("AWS_CA_BUNDLE", bundle.toString())))
                    .hasMessageContainingAll("AWS_CA_BUNDLE", bundle.toString());
        }
    }

    @Test
    void profileFile_thatTheSdkCannotRead_isNamedWithTheCause(@TempDir Path temp)
            throws IOException {
        Path file = temp.resolve("credentials");
        String text = "[default]\r\naws_secret_access_key = hidden \r\n";
        AwsSettings.check(Files.writeString(file, text));
        for (var charset : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE)) {
            Files.writeString(file, "\ufeff" + text, charset);

            assertThatThrownBy(() -> AwsSettings.check(file))
                    .hasMessageContainingAll(file.toString(), "without a byte order mark")
                    .hasMessageNotContaining("hidden");
        }
    }

    @Test
    void variables_overrideTheProfile_whichOverridesTheDefaults() {
        var profile =
                Map.of(
                        "s3.addressing_style",
                        "virtual",
                        "request_checksum_calculation",
                        "when_required");

        assertThat(new AwsSettings(Map.of(), Map.of()).hasPathStyle(true)).isTrue();
        assertThat(new AwsSettings(Map.of(), profile).hasPathStyle(true)).isFalse();
        assertThat(new AwsSettings(Map.of(), profile).allowsChecksumHeaders()).isFalse();
        assertThat(
                        new AwsSettings(
                                        Map.of(
                                                "AWS_REQUEST_CHECKSUM_CALCULATION",
                                                "when_supported"),
                                        profile)
                                .allowsChecksumHeaders())
                .isTrue();
    }
}
