package dev.logkv.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import dev.logkv.BackupStorage;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;

/** Tests private authorities, proxies and web identities, with servers on loopback. */
@Tag("slow")
@Tag("portable")
class S3NetworkTest {
    static {
        System.setProperty("aws.disableEc2Metadata", "true");
    }

    private static final InetSocketAddress LOOPBACK = new InetSocketAddress("127.0.0.1", 0);
    private static final AwsCredentialsProvider KEYS =
            () -> AwsBasicCredentials.create("test", "test");

    @TempDir Path directory;

    private HttpServer server;

    @AfterEach
    void stop() {
        server.stop(0);
    }

    private String start(String scheme) {
        server.start();
        return scheme + "://127.0.0.1:" + server.getAddress().getPort();
    }

    private static SdkHttpClient http(Map<String, String> variables) {
        return UrlConnectionHttpClient.create(
                new Connections(new AwsSettings(variables, Map.of())));
    }

    private static S3Storage storage(
            String endpoint, Map<String, String> variables, AwsCredentialsProvider credentials) {
        return new S3Storage(
                S3Provider.builder(http(variables))
                        .region(Region.US_EAST_1)
                        .forcePathStyle(true)
                        .endpointOverride(URI.create(endpoint))
                        .credentialsProvider(credentials)
                        .build(),
                "bucket",
                "");
    }

    private static void answer(HttpExchange exchange, int status, String body) throws IOException {
        try (exchange) {
            exchange.getRequestBody().readAllBytes();
            exchange.sendResponseHeaders(status, body.length());
            exchange.getResponseBody().write(body.getBytes(StandardCharsets.UTF_8));
        }
    }

    @Test
    void get_trustsThePrivateAuthorityOfTheBundle() throws Exception {
        Path file = directory.resolve("server.p12");
        char[] password = "secret".toCharArray();
        var keytool =
                new ArrayList<>(
                        List.of(
                                Path.of(System.getProperty("java.home"), "bin", "keytool")
                                        .toString(),
                                "-keystore",
                                file.toString()));
        keytool.addAll(
                List.of(
                        "-genkeypair -storepass secret -alias s3 -keyalg EC -dname CN=s3 -ext san=ip:127.0.0.1"
                                .split(" ")));
        assertThat(new ProcessBuilder(keytool).start().waitFor()).isZero();
        KeyStore keys = KeyStore.getInstance(file.toFile(), password);
        var managers = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        managers.init(keys, password);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(managers.getKeyManagers(), null, null);
        var secure = HttpsServer.create(LOOPBACK, 0, "/", exchange -> answer(exchange, 200, "abc"));
        secure.setHttpsConfigurator(new HttpsConfigurator(context));
        server = secure;
        Path bundle =
                Files.writeString(
                        directory.resolve("ca.pem"),
                        "\ufeff-----BEGIN CERTIFICATE----- \r\n"
                                + Base64.getMimeEncoder()
                                        .encodeToString(keys.getCertificate("s3").getEncoded())
                                + "\r\n-----END CERTIFICATE-----\r\n");

        assertThat(
                        storage(start("https"), Map.of("AWS_CA_BUNDLE", bundle.toString()), KEYS)
                                .get("a", 0, 3))
                .hasSize(3);
    }

    @Test
    void get_logsInToTheProxy() throws IOException {
        server =
                HttpServer.create(
                        LOOPBACK,
                        0,
                        "/",
                        exchange -> {
                            String login =
                                    exchange.getRequestHeaders().getFirst("Proxy-Authorization");
                            exchange.getResponseHeaders()
                                    .add("Proxy-Authenticate", "Basic realm=\"test\"");
                            answer(
                                    exchange,
                                    login == null ? 407 : 200,
                                    login + " " + exchange.getRequestURI());
                        });
        String endpoint = start("http");

        assertThat(
                        storage(
                                        endpoint,
                                        Map.of("HTTP_PROXY", endpoint.replace("//", "//me:p%40@")),
                                        KEYS)
                                .get("a", 0, 99))
                .asString(StandardCharsets.UTF_8)
                .isEqualTo("Basic bWU6cEA= " + endpoint + "/bucket/a");
    }

    @Test
    void webIdentity_showsARefusalAndAnOutage_andWorksOnceStsDoes() throws IOException {
        var status = new AtomicInteger(403);
        server =
                HttpServer.create(
                        LOOPBACK,
                        0,
                        "/",
                        exchange -> {
                            if (exchange.getRequestMethod().equals("GET")) {
                                answer(
                                        exchange,
                                        200,
                                        exchange.getRequestHeaders().getFirst("Authorization"));
                            } else if (status.get() == 503) {
                                answer(exchange, 503, "<html>no healthy upstream</html>");
                            } else if (status.get() == 403) {
                                answer(
                                        exchange,
                                        403,
                                        "<ErrorResponse><Error><Code>AccessDenied</Code><Message>not this role</Message></Error></ErrorResponse>");
                            } else {
                                answer(
                                        exchange,
                                        200,
                                        """
                                        <AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials>
                                        <AccessKeyId>ROLE</AccessKeyId><SecretAccessKey>s</SecretAccessKey>
                                        <SessionToken>t</SessionToken><Expiration>2999-01-01T00:00:00Z</Expiration>
                                        </Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>\
                                        """);
                            }
                        });
        String endpoint = start("http");
        Map<String, String> properties =
                Map.of(
                        "aws.accessKeyId",
                        "",
                        "aws.endpointUrlSts",
                        endpoint,
                        "aws.roleArn",
                        "arn:aws:iam::000000000000:role/backup",
                        "aws.webIdentityTokenFile",
                        Files.writeString(directory.resolve("token"), "token").toString());
        properties.forEach(System::setProperty);
        try {
            Supplier<S3Storage> storages =
                    () ->
                            storage(
                                    endpoint,
                                    Map.of(),
                                    new AwsSettings(Map.of(), Map.of())
                                            .credentials(http(Map.of())));

            assertThatThrownBy(() -> storages.get().get("a", 0, 999))
                    .hasMessageContainingAll("AWS credentials", "not this role")
                    .isNotInstanceOf(BackupStorage.Unavailable.class);
            S3Storage storage = storages.get(); // the SDK remembers a refusal for a few seconds
            status.set(503);
            assertThatThrownBy(() -> storage.get("a", 0, 999))
                    .hasMessageContainingAll("AWS credentials", "503")
                    .isInstanceOf(BackupStorage.Unavailable.class);
            status.set(200);
            assertThat(storage.get("a", 0, 999))
                    .asString(StandardCharsets.UTF_8)
                    .contains("Credential=ROLE/");
        } finally {
            properties.keySet().forEach(System::clearProperty);
        }
    }
}
