package dev.logkv.s3;

import static dev.logkv.build.Needs.Capability.POSIX_PROCESSES;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.logkv.Backup;
import dev.logkv.build.Needs;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;

/**
 * Tests settings as people type them. A server on loopback is the endpoint of every service, and
 * the proxy for any other host.
 */
@Tag("slow")
@Tag("portable")
class TypedSettingsTest {
    private static final String PROFILES =
            """
            [profile keys]
            aws_access_key_id = KEY
            aws_secret_access_key = secret
            [profile half]
            aws_access_key_id = KEY
            [profile role]
            role_arn = arn:aws:iam::000000000000:role/backup
            source_profile = keys
            [profile orphan]
            role_arn = arn:aws:iam::000000000000:role/backup
            source_profile = gone
            [profile process]
            credential_process = exit 7
            [profile login]
            login_session = arn:aws:iam::000000000000:user/logged-out
            """;

    private final Properties before = (Properties) System.getProperties().clone();
    private HttpServer server;

    @BeforeEach
    void isolate(@TempDir Path temp) throws IOException {
        var loopback = new InetSocketAddress("127.0.0.1", 0);
        server = HttpServer.create(loopback, 0, "/", TypedSettingsTest::assumeRole);
        server.start();
        String port = Integer.toString(server.getAddress().getPort());
        Map.of(
                        "aws.disableEc2Metadata",
                        "true",
                        "aws.configFile",
                        Files.writeString(temp.resolve("c"), PROFILES).toString(),
                        "aws.sharedCredentialsFile",
                        temp.resolve("none").toString(),
                        "aws.endpointUrl",
                        "http://127.0.0.1:" + port,
                        "https.proxyHost",
                        "127.0.0.1",
                        "https.proxyPort",
                        port)
                .forEach(System::setProperty);
        System.clearProperty("aws.accessKeyId");
        System.clearProperty("aws.secretAccessKey");
        System.clearProperty("aws.region");
    }

    @AfterEach
    void restore() {
        System.setProperties(before);
        server.stop(0);
    }

    @Test
    void variables_fromAnEnvironmentFile_loseQuotesAndWhitespace_andMayBeEmpty() {
        var variables =
                Map.of(
                        "AWS_ACCESS_KEY_ID", "\"KEY\"\r",
                        "AWS_SECRET_ACCESS_KEY", " 'se\"cret' ",
                        "AWS_SESSION_TOKEN", "\"\"",
                        "AWS_PROFILE", "",
                        "AWS_REGION", "",
                        "AWS_DEFAULT_REGION", "eu-west-1\r");

        assertThat(credentials(variables)).isEqualTo(AwsBasicCredentials.create("KEY", "se\"cret"));
        assertThat(AwsSettings.of(variables).region()).isEqualTo(Region.EU_WEST_1);
    }

    @Test
    void keyWithoutSecret_andMissingProfile_doNotFallBackToAnotherIdentity() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> credentials(Map.of("AWS_ACCESS_KEY_ID", "KEY")))
                .withMessageContaining("AWS_SECRET_ACCESS_KEY is not");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> credentials(Map.of("AWS_PROFILE", "typo")))
                .withMessageContaining("'typo' is in neither");
    }

    @Test
    void roleProfile_withoutARegion_asksTheConfiguredEndpoint() {
        var variables = Map.of("AWS_DEFAULT_PROFILE", "role", "AWS_WEB_IDENTITY_TOKEN_FILE", "");

        assertThat(credentials(variables).accessKeyId()).isEqualTo("ROLE");
    }

    @ParameterizedTest
    @CsvSource({"half, aws_secret_access_key", "orphan, gone", "login, re-authenticate"})
    void profile_thatGivesNoCredentials_saysWhy(String profile, String cause) {
        assertThatThrownBy(() -> credentials(Map.of("AWS_PROFILE", profile)))
                .isInstanceOf(SdkClientException.class)
                .hasMessageContaining(cause);
    }

    @Test
    @Needs(POSIX_PROCESSES)
    void profile_whoseProcessFails_givesItsExitCode() {
        profile_thatGivesNoCredentials_saysWhy("process", "exit value (7)");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "localhost:9000", "127.0.0.1:9000", "\"http://u:hidden@localhost\""})
    void endpoint_thatIsNoUrl_isRefusedByName(String endpoint) {
        System.setProperty("aws.endpointUrlS3", endpoint);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> AwsSettings.of(Map.of()).hasEndpoint())
                .withMessageContaining("AWS_ENDPOINT_URL")
                .withMessageNotContaining("hidden");
    }

    @Test
    void url_mayHaveACapitalSchemeAndATrailingSlash() {
        assertThat(Backup.at("S3://bucket/Orders/").location()).isEqualTo("s3://bucket/Orders");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "s3:/bucket/orders",
                " s3://bucket/orders",
                "s3://bucket/orders ",
                "\"s3://bucket/orders\"",
                "arn:aws:s3:::bucket",
                "https://console.test/s3/buckets/bucket"
            })
    void url_mistyped_isNeitherADirectoryNorAnotherPrefix(String url) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Backup.at(url))
                .withMessageContaining("s3://BUCKET/PREFIX");
    }

    private static AwsCredentials credentials(Map<String, String> variables) {
        return AwsSettings.of(variables)
                .credentials(UrlConnectionHttpClient.create())
                .resolveCredentials();
    }

    private static void assumeRole(HttpExchange exchange) throws IOException {
        byte[] reply =
                """
                <AssumeRoleResponse><AssumeRoleResult><Credentials>
                <AccessKeyId>ROLE</AccessKeyId><SecretAccessKey>s</SecretAccessKey>
                <SessionToken>t</SessionToken><Expiration>2999-01-01T00:00:00Z</Expiration>
                </Credentials></AssumeRoleResult></AssumeRoleResponse>\
                """
                        .getBytes(UTF_8);
        try (exchange) {
            exchange.getRequestBody().readAllBytes();
            exchange.sendResponseHeaders(200, reply.length);
            exchange.getResponseBody().write(reply);
        }
    }
}
