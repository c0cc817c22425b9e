package dev.logkv.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.logkv.Backup;
import dev.logkv.BackupStorage;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.sts.model.StsException;
import software.amazon.awssdk.utils.DateUtils;

/**
 * Tests the replies that S3 documents but a healthy server seldom sends, with a scripted one on
 * loopback.
 */
@Tag("slow")
@Tag("portable")
class S3StorageTest {
    static {
        System.setProperty("aws.disableEc2Metadata", "true");
    }

    private record Reply(int status, String body, int missingBytes) {}

    private final Queue<Reply> replies = new ConcurrentLinkedQueue<>();
    private final List<HttpExchange> requests = new CopyOnWriteArrayList<>();
    private final HttpServer server =
            HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0, "/", this::answer);
    private final S3Client client =
            S3Provider.builder(
                            UrlConnectionHttpClient.create(
                                    new Connections(new AwsSettings(Map.of(), Map.of()))))
                    .region(Region.US_EAST_1)
                    .forcePathStyle(true)
                    .endpointOverride(
                            URI.create("http://127.0.0.1:" + server.getAddress().getPort()))
                    .credentialsProvider(
                            StaticCredentialsProvider.create(
                                    AwsBasicCredentials.create("test", "test")))
                    .build();
    private final S3Storage storage = new S3Storage(client, "bucket", "p");

    S3StorageTest() throws IOException {
        server.start();
    }

    @AfterEach
    void stop() {
        client.close();
        server.stop(0);
        assertThat(replies).isEmpty();
    }

    private void answer(HttpExchange exchange) throws IOException {
        exchange.getRequestBody().readAllBytes();
        requests.add(exchange);
        Reply reply = replies.remove();
        exchange.sendResponseHeaders(reply.status, reply.body.length() + reply.missingBytes);
        try (var out = exchange.getResponseBody()) {
            out.write(reply.body.getBytes(StandardCharsets.UTF_8));
            out.flush();
        }
    }

    private void ok(String body) {
        replies.add(new Reply(200, body, 0));
    }

    private void error(int status, String code) {
        replies.add(
                new Reply(
                        status,
                        "<Error><Code>" + code + "</Code><Message>why</Message></Error>",
                        0));
    }

    @Test
    void putIfAbsent_retriesFailuresAndConflicts() throws IOException {
        error(500, "InternalError");
        error(409, "ConditionalRequestConflict");
        ok("");
        error(412, "PreconditionFailed");
        error(403, "AccessDenied");

        assertThat(storage.putIfAbsent("a", new byte[1])).isTrue();
        assertThat(storage.putIfAbsent("a", new byte[1])).isFalse();
        assertThatThrownBy(() -> storage.putIfAbsent("a", new byte[1])).hasMessageContaining("403");
        assertThat(requests)
                .allSatisfy(request ->
                        assertThat(request.getRequestHeaders().getFirst("If-None-Match"))
                                .isEqualTo("*"));
    }

    @Test
    void get_takesOnlyAMissingKeyForAbsence_andRetriesAShortReply() throws IOException {
        error(404, "NoSuchKey");
        error(404, "NoSuchBucket");
        error(416, "InvalidRange");
        replies.add(new Reply(200, "ab", 1));
        ok("abc");

        assertThat(storage.get("a", 0, 1)).isNull();
        assertThatThrownBy(() -> storage.get("a", 0, 1))
                .hasMessage("GetObject failed with status 404, NoSuchBucket: why");
        assertThat(storage.get("a", 9, 1)).isEmpty();
        assertThat(storage.get("a", 2, 3)).hasSize(3);
        assertThat(requests.getLast().getRequestHeaders().getFirst("Range")).isEqualTo("bytes=2-4");
    }

    @Test
    void age_isMeasuredByTheClockOfTheServer() throws IOException {
        String listing =
                "<ListBucketResult><Contents><Key>p/a</Key><LastModified>TIME</LastModified></Contents></ListBucketResult>";
        ok(listing.replace("TIME", "2001-01-01T00:00:00.000Z"));
        ok(listing.replace("TIME", "2999-01-01T00:00:00.000Z"));
        ok("<ListBucketResult></ListBucketResult>");

        Duration age = storage.age("a");

        String date = requests.getFirst().getResponseHeaders().getFirst("Date");
        assertThat(Instant.parse("2001-01-01T00:00:00Z").plus(age))
                .isEqualTo(DateUtils.parseRfc1123Date(date));
        assertThat(storage.age("a")).as("in the future").isZero();
        assertThat(storage.age("a")).as("missing").isZero();
    }

    @Test
    void list_continuesAfterAnEmptyPage() throws IOException {
        ok(
                "<ListBucketResult><IsTruncated>true</IsTruncated><NextContinuationToken>t</NextContinuationToken></ListBucketResult>");
        ok(
                "<ListBucketResult><Contents><Key>p/a</Key><Size>3</Size></Contents><CommonPrefixes><Prefix>p/b/</Prefix></CommonPrefixes></ListBucketResult>");

        assertThat(storage.list("")).isEqualTo(Map.of("a", 3L, "b/", 0L));
        assertThat(requests.getLast().getRequestURI()).hasParameter("continuation-token", "t");
    }

    @Test
    void delete_sendsBatchesOfAThousand_andReportsErrorsInASuccessfulReply() {
        ok("<DeleteResult/>");
        ok("<DeleteResult><Error><Key>p/a</Key><Code>AccessDenied</Code></Error></DeleteResult>");

        assertThatThrownBy(() -> storage.delete(Collections.nCopies(1_002, "a")))
                .hasMessageContaining("AccessDenied");
    }

    @Test
    void delete_withoutBatches_deletesEachObject() throws IOException {
        error(501, "NotImplemented");
        IntStream.range(0, 4).forEach(ignored -> ok(""));

        storage.delete(List.of("a", "b"));
        storage.delete(List.of("c", "d"));

        assertThat(requests)
                .extracting(HttpExchange::getRequestMethod)
                .containsExactly("POST", "DELETE", "DELETE", "DELETE", "DELETE");
    }

    @Test
    void listAfter_startsThere_andGivesArchivedObjectsNoSize() throws IOException {
        ok(
                "<ListBucketResult><Contents><Key>p/b</Key><Size>3</Size><StorageClass>GLACIER</StorageClass></Contents>"
                        + "<Contents><Key>p/c</Key><Size>3</Size><StorageClass>GLACIER_IR</StorageClass></Contents></ListBucketResult>");

        assertThat(storage.listAfter("", "a")).isEqualTo(Map.of("b", 0L, "c", 3L));
        assertThat(requests.getLast().getRequestURI()).hasParameter("start-after", "p/a");
    }

    @Test
    void everyUpload_carriesTheEncryption_andNoDownloadDoes() throws IOException {
        Map<String, String> headers =
                Map.of(
                        "sse=AES256", "AES256 null",
                        "sse=aws:kms", "aws:kms null",
                        "sse-kms-key-id=alias%2Fk", "aws:kms alias/k",
                        "sse=aws:kms:dsse&sse-kms-key-id=k", "aws:kms:dsse k");
        for (Map.Entry<String, String> each : headers.entrySet()) {
            var encrypting = new S3Storage(client, "bucket", "p", Uploads.of(each.getKey(), true));
            List.of("", "", "<CopyObjectResult/>", "x").forEach(this::ok);
            requests.clear();

            encrypting.put("a", new byte[1]);
            assertThat(encrypting.putIfAbsent("b", new byte[1])).isTrue();
            assertThat(encrypting.copy("a", "c")).isTrue();
            assertThat(encrypting.get("c", 0, 1)).hasSize(1);

            String expected = each.getValue();
            assertThat(requests)
                    .map(S3StorageTest::encryption)
                    .containsExactly(expected, expected, expected, "null null");
        }
    }

    private static String encryption(HttpExchange request) {
        String name = "x-amz-server-side-encryption";
        return request.getRequestHeaders().getFirst(name)
                + " "
                + request.getRequestHeaders().getFirst(name + "-aws-kms-key-id");
    }

    @Test
    void put_carriesTheChosenChecksum_andCopyItsSource() throws IOException {
        var plain = new S3Storage(client, "bucket", "p", Uploads.of(null, false));
        ok("");
        error(404, "NoSuchKey");

        plain.put("a", new byte[1]);
        assertThat(plain.copy("c", "d")).isFalse();

        assertThat(requests.getFirst().getRequestHeaders().keySet())
                .contains("Content-md5")
                .noneMatch(name -> name.contains("checksum") || name.contains("encryption"));
        assertThat(requests.getLast().getRequestHeaders().getFirst("x-amz-copy-source"))
                .isEqualTo("bucket/p/c");
    }

    @Test
    void get_isExemptFromTheTimeLimitOfUploads() throws IOException {
        var hasty = new Uploads(true, null, null, Duration.ofMillis(1));
        ok("x".repeat(4 << 20));

        assertThat(new S3Storage(client, "bucket", "p", hasty).get("a", 0, Integer.MAX_VALUE))
                .hasSize(4 << 20);
    }

    @Test
    void refusals_giveTheReasonAndTheRemedy_andAreNoOutage() {
        error(501, "NotImplemented");
        error(403, "InvalidObjectState");
        replies.add(new Reply(403, "<html><h1>Blocked by\npolicy</h1></html>", 0));

        assertThatThrownBy(() -> storage.putIfAbsent("a", new byte[1]))
                .hasMessageContaining("--backup-single-writer");
        assertThatThrownBy(() -> storage.get("a", 0, 1)).hasMessageContaining("lifecycle rule");
        assertThatThrownBy(() -> storage.get("a", 0, 1))
                .isExactlyInstanceOf(IOException.class)
                .hasMessage("GetObject failed with status 403: Blocked by policy");
    }

    @Test
    void failures_ofAFullBucket_areRecognized() {
        assertThat(refusal(507, "XMinioStorageFull", "")).isInstanceOf(BackupStorage.Full.class);
        assertThat(refusal(403, "QuotaExceeded", "")).isInstanceOf(BackupStorage.Full.class);
        assertThat(refusal(400, "XMinioAdminBucketQuotaExceeded", ""))
                .isInstanceOf(BackupStorage.Full.class);
        assertThat(refusal(403, "AccessDenied", "Bucket size quota is reached"))
                .isInstanceOf(BackupStorage.Full.class);
        assertThat(refusal(403, "AccessDenied", "Forbidden: Object quota is reached"))
                .isInstanceOf(BackupStorage.Full.class);
        assertThat(refusal(400, "InvalidRequest", "Bucket quota exceeded. Current usage: 9 bytes"))
                .isInstanceOf(BackupStorage.Full.class);
        assertThat(refusal(429, "QuotaExceeded", "too many requests"))
                .isInstanceOf(BackupStorage.Unavailable.class);
        assertThat(refusal(403, "AccessDenied", "")).isExactlyInstanceOf(IOException.class);
    }

    private static IOException refusal(int status, String code, String message) {
        var details = AwsErrorDetails.builder().errorCode(code).errorMessage(message).build();
        return Failures.of(
                "PutObject",
                S3Exception.builder().statusCode(status).awsErrorDetails(details).build());
    }

    @Test
    void failures_thatMayPass_areOutages() {
        for (RuntimeException failure :
                List.of(
                        S3Exception.builder().statusCode(503).build(),
                        S3Exception.builder().statusCode(429).build(),
                        StsException.builder().statusCode(500).build(),
                        SdkClientException.create("refused", new ConnectException()))) {
            assertThat(Failures.of("GetObject", failure))
                    .isInstanceOf(BackupStorage.Unavailable.class);
        }
    }

    @Test
    void malformedLocations_areRefused() {
        for (String url :
                List.of(
                        "s3://",
                        "s3://id:hidden@bucket/p",
                        "s3://bucket/p?key=hidden",
                        "gs://bucket")) {
            assertThatThrownBy(() -> Backup.at(url))
                    .hasMessageContaining("s3://BUCKET/PREFIX")
                    .hasMessageNotContaining("hidden");
        }
        for (String prefix : List.of("/a", "a//b", "a/..", "a\n", "a".repeat(257))) {
            assertThatThrownBy(() -> new S3Storage(client, "bucket", prefix))
                    .isInstanceOf(IllegalArgumentException.class);
        }
    }
}
