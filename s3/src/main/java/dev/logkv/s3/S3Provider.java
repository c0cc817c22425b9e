package dev.logkv.s3;

import dev.logkv.BackupStorage;
import dev.logkv.BackupStorageProvider;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import software.amazon.awssdk.awscore.endpoint.AwsClientEndpointProvider;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.regions.providers.AwsProfileRegionProvider;
import software.amazon.awssdk.regions.providers.AwsRegionProviderChain;
import software.amazon.awssdk.regions.providers.SystemSettingsRegionProvider;
import software.amazon.awssdk.services.s3.LegacyMd5Plugin;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;

/**
 * Opens {@code s3://BUCKET/PREFIX} with the settings and credentials that AWS's own tools would
 * use.
 */
public final class S3Provider implements BackupStorageProvider {
    private static final Pattern URL = Pattern.compile("s3://([\\w.-]{3,255})(?:/(.*))?");

    private static final int ATTEMPTS_MAX = 5;
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(30);

    /**
     * Ends an upload that hangs, which no socket timeout does. Eight parallel chunks need about 1
     * Mbit/s.
     */
    private static final Duration ATTEMPT_TIMEOUT = Duration.ofMinutes(5);

    /** For the service loader. */
    public S3Provider() {}

    @Override
    public String scheme() {
        return "s3";
    }

    @Override
    public BackupStorage open(String url) {
        Matcher parts = URL.matcher(url);
        if (!parts.matches() || url.contains("?")) {
            // The URL is not repeated, because it may contain a secret.
            throw new IllegalArgumentException(
                    "the URL must be s3://BUCKET/PREFIX; credentials and the endpoint come from the AWS_ variables");
        }
        try {
            return new S3Storage(
                    client(), parts.group(1), Optional.ofNullable(parts.group(2)).orElse(""));
        } catch (SdkClientException e) {
            throw new IllegalArgumentException(
                    "the AWS settings are invalid: " + e.getMessage(), e);
        }
    }

    /**
     * The client keeps no connections or threads of its own while it is idle, so it need not be
     * closed.
     */
    private static S3Client client() {
        boolean hasEndpoint =
                AwsClientEndpointProvider.builder()
                        .serviceEndpointOverrideEnvironmentVariable("AWS_ENDPOINT_URL_S3")
                        .serviceEndpointOverrideSystemProperty("aws.endpointUrlS3")
                        .serviceProfileProperty("s3")
                        .resolveFromOverrides()
                        .isPresent();
        // Other servers seldom have a DNS name per bucket. Amazon redirects to a bucket's region.
        return builder()
                .region(region())
                .forcePathStyle(hasEndpoint)
                .crossRegionAccessEnabled(!hasEndpoint)
                .build();
    }

    /** Returns a builder with the timeouts and retries. */
    static S3ClientBuilder builder() {
        return S3Client.builder()
                .httpClientBuilder(
                        UrlConnectionHttpClient.builder()
                                .connectionTimeout(CONNECT_TIMEOUT)
                                .socketTimeout(READ_TIMEOUT))
                // Not every server knows chunked uploads with trailing checksums.
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                .addPlugin(LegacyMd5Plugin.create())
                .serviceConfiguration(settings -> settings.chunkedEncodingEnabled(false))
                .overrideConfiguration(
                        settings ->
                                settings.apiCallAttemptTimeout(ATTEMPT_TIMEOUT)
                                        .retryStrategy(
                                                AwsRetryStrategy.standardRetryStrategy().toBuilder()
                                                        .maxAttempts(ATTEMPTS_MAX)
                                                        .build()));
    }

    private static Region region() {
        try {
            return new AwsRegionProviderChain(
                            new SystemSettingsRegionProvider(),
                            () ->
                                    Optional.ofNullable(System.getenv("AWS_DEFAULT_REGION"))
                                            .map(Region::of)
                                            .orElse(null),
                            new AwsProfileRegionProvider())
                    .getRegion();
        } catch (SdkClientException unset) {
            return Region.US_EAST_1;
        }
    }
}
