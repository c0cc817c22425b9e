package dev.logkv.s3;

import dev.logkv.BackupStorage;
import dev.logkv.BackupStorageProvider;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.services.s3.LegacyMd5Plugin;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;

/**
 * Opens {@code s3://BUCKET/PREFIX} with the settings and credentials that AWS's own tools would
 * use.
 */
public final class S3Provider implements BackupStorageProvider {
    private static final Pattern URL =
            Pattern.compile("(?i)s3://([\\w.-]{3,255})(?:/([^?]*)(?<! ))?(?:\\?(.*))?");

    private static final int ATTEMPTS_MAX = 5;

    /** Creates the provider. Called by the service loader. */
    public S3Provider() {}

    @Override
    public String scheme() {
        return "s3";
    }

    @Override
    public BackupStorage open(String url) {
        Matcher parts = URL.matcher(url);
        if (!parts.matches()) {
            // The message omits the URL, because it may contain a secret.
            throw new IllegalArgumentException(
                    "the URL must be s3://BUCKET/PREFIX, without a space at its end; credentials and the endpoint come from the AWS_ variables");
        }
        try {
            AwsSettings settings = AwsSettings.of(System.getenv());
            Uploads uploads = Uploads.of(parts.group(3), settings.allowsChecksumHeaders());
            return new S3Storage(
                    client(settings),
                    parts.group(1),
                    Optional.ofNullable(parts.group(2)).orElse(""),
                    uploads);
        } catch (SdkClientException e) {
            throw new IllegalArgumentException(
                    "the AWS settings are invalid: " + e.getMessage(), e);
        }
    }

    /**
     * Creates an S3 client. It keeps no connections or threads of its own while it is idle, so it
     * need not be closed.
     */
    private static S3Client client(AwsSettings settings) {
        boolean hasEndpoint = settings.hasEndpoint();
        SdkHttpClient http = UrlConnectionHttpClient.create(new Connections(settings));
        S3ClientBuilder builder = builder(http);
        return builder.overrideConfiguration(
                        builder.overrideConfiguration().toBuilder()
                                .defaultProfileName(settings.profileName())
                                .build())
                .region(settings.region())
                .credentialsProvider(settings.credentials(http))
                .forcePathStyle(settings.hasPathStyle(hasEndpoint))
                .crossRegionAccessEnabled(!hasEndpoint) // Amazon redirects to a bucket's region
                .build();
    }

    /** Returns a client builder with the retry and checksum settings applied. */
    static S3ClientBuilder builder(SdkHttpClient http) {
        return S3Client.builder()
                .httpClient(http)
                // Avoid chunked uploads with trailing checksums, which some servers do not support.
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                .addPlugin(LegacyMd5Plugin.create())
                .serviceConfiguration(settings -> settings.chunkedEncodingEnabled(false))
                .overrideConfiguration(settings ->
                        settings.retryStrategy(
                                AwsRetryStrategy.standardRetryStrategy().toBuilder()
                                        .maxAttempts(ATTEMPTS_MAX)
                                        .build()));
    }
}
