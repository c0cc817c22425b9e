package dev.logkv.s3;

import dev.logkv.BackupStorage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.security.cert.CertificateException;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.ApiCallAttemptTimeoutException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.s3.model.S3Exception;

/**
 * Turns the SDK's exceptions into messages with the provider's reason and the remedy. They omit
 * request ids and attempt counts, so that one cause always has the same text.
 */
final class Failures {
    static final int NOT_IMPLEMENTED = 501;

    private static final int REQUEST_TIMEOUT = 408;
    private static final int INSUFFICIENT_STORAGE = 507;

    /**
     * Matches the refusals of a full bucket. S3 has no such error, so each provider has its own.
     */
    private static final Pattern QUOTA =
            Pattern.compile(
                    "(?i)Quota ?(Exceeded|is reached)|(size|storage) quota|storage cap exceeded");

    private static final int SERVER_ERROR = 500;
    private static final int EXCERPT_CHARS_MAX = 200;

    private Failures() {}

    /** Returns the status with which S3 has answered, or 0. */
    static int status(RuntimeException failure) {
        return failure instanceof S3Exception reply ? reply.statusCode() : 0;
    }

    static IOException of(String operation, RuntimeException cause) {
        return causes(cause)
                .filter(AwsServiceException.class::isInstance)
                .findFirst()
                .map(reply -> ofReply(operation, (AwsServiceException) reply))
                .orElseGet(() -> ofClient(operation, cause));
    }

    private static IOException ofReply(String operation, AwsServiceException reply) {
        int status = reply.statusCode();
        String reason = reason(reply.awsErrorDetails());
        String message =
                (reply instanceof S3Exception ? operation : "the request for AWS credentials")
                        + " failed with status "
                        + status
                        + reason
                        + advice(reason);
        if (reply instanceof S3Exception
                && !reply.isThrottlingException()
                && (status == INSUFFICIENT_STORAGE || QUOTA.matcher(reason).find())) {
            return new BackupStorage.Full(message, reply);
        }
        return (status >= SERVER_ERROR && status != NOT_IMPLEMENTED)
                        || status == REQUEST_TIMEOUT
                        || reply.isThrottlingException()
                ? new BackupStorage.Unavailable(message, reply)
                : new IOException(message, reply);
    }

    /**
     * Returns the reason in an error response, as a suffix for a message. This is S3's error code
     * and message, or an excerpt of the body if a proxy or gateway has answered with text or HTML.
     */
    private static String reason(@Nullable AwsErrorDetails details) {
        if (details == null) {
            return "";
        }
        if (details.errorCode() != null) {
            return ", " + details.errorCode() + ": " + details.errorMessage();
        }
        String text =
                details.rawResponse() == null
                        ? ""
                        : new String(details.rawResponse().asByteArray(), StandardCharsets.UTF_8)
                                .replaceAll("(<[^>]*>|[\\s\\p{C}])+", " ")
                                .strip();
        return text.isEmpty()
                ? ""
                : ": " + text.substring(0, Math.min(text.length(), EXCERPT_CHARS_MAX));
    }

    private static String advice(String reason) {
        if (reason.contains("InvalidObjectState")) {
            return ". Restore the archived objects, and remove the lifecycle rule that archives them";
        }
        return reason.contains("x-amz-checksum")
                ? ". If the provider lacks this header, set AWS_REQUEST_CHECKSUM_CALCULATION=when_required"
                : "";
    }

    private static IOException ofClient(String operation, RuntimeException cause) {
        String text =
                String.valueOf(
                        cause instanceof SdkException known
                                ? known.rawMessage()
                                : cause.getMessage());
        if (text.startsWith("Unable to load credentials from any")) {
            return new IOException(
                    "found no usable AWS credentials; set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, name a profile that has some in AWS_PROFILE, or give the machine a role",
                    cause);
        }
        String message = operation + " failed: " + text;
        if (text.contains("PKIX path building failed")) {
            return new IOException(
                    message
                            + ". If a private authority has issued the certificate, name its PEM file in AWS_CA_BUNDLE",
                    cause);
        }
        boolean mayPass =
                causes(cause)
                                .anyMatch(each ->
                                        each instanceof IOException
                                                || each instanceof ApiCallAttemptTimeoutException)
                        && causes(cause)
                                .noneMatch(each ->
                                        each instanceof CertificateException
                                                || each instanceof FileSystemException);
        return mayPass
                ? new BackupStorage.Unavailable(message, cause)
                : new IOException(message, cause);
    }

    private static Stream<Throwable> causes(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause);
    }
}
