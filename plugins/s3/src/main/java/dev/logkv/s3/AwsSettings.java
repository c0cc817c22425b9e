package dev.logkv.s3;

import static software.amazon.awssdk.core.SdkSystemSetting.AWS_ACCESS_KEY_ID;
import static software.amazon.awssdk.core.SdkSystemSetting.AWS_WEB_IDENTITY_TOKEN_FILE;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.auth.credentials.SystemPropertyCredentialsProvider;
import software.amazon.awssdk.awscore.endpoint.AwsClientEndpointProvider;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.profiles.Profile;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.profiles.ProfileFileLocation;
import software.amazon.awssdk.profiles.ProfileFileSupplier;
import software.amazon.awssdk.profiles.ProfileFileSystemSetting;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.sts.StsClient;
import software.amazon.awssdk.services.sts.auth.StsWebIdentityTokenFileCredentialsProvider;
import software.amazon.awssdk.utils.SystemSetting;

/**
 * Reads the settings that the AWS CLI supports, but that the Java SDK ignores or treats
 * differently. Environment variables take precedence over the AWS profile.
 */
record AwsSettings(Map<String, String> variables, Map<String, String> profile) {

    private static final System.Logger LOG = System.getLogger(AwsSettings.class.getName());

    private static final String DEFAULT_PROFILE = "default";

    /** Reads the profile that the environment variables select. */
    static AwsSettings of(Map<String, String> variables) {
        var plain = new AwsSettings(variables, Map.of());
        Optional<Profile> found;
        try {
            found = ProfileFile.defaultProfileFile().profile(plain.profileName());
        } catch (IllegalArgumentException | IllegalStateException | UncheckedIOException e) {
            // Check each file to get a better error. The SDK's names neither the file nor the
            // cause.
            ProfileFileLocation.credentialsFileLocation().ifPresent(AwsSettings::check);
            ProfileFileLocation.configurationFileLocation().ifPresent(AwsSettings::check);
            throw e;
        }
        if (found.isEmpty() && !plain.profileName().equals(DEFAULT_PROFILE)) {
            String problem =
                    "the AWS profile '%s' is in neither %s nor %s"
                            .formatted(
                                    plain.profileName(),
                                    ProfileFileLocation.configurationFilePath(),
                                    ProfileFileLocation.credentialsFilePath());
            if (plain.setting(AWS_ACCESS_KEY_ID).isEmpty()
                    && plain.setting(AWS_WEB_IDENTITY_TOKEN_FILE).isEmpty()) {
                throw new IllegalArgumentException(problem);
            }
            LOG.log(System.Logger.Level.WARNING, problem);
        }
        Map<String, String> profile = found.map(Profile::properties).orElse(Map.of());
        for (String name :
                List.of("aws_access_key_id", "aws_secret_access_key", "aws_session_token")) {
            if (profile.getOrDefault(name, "").matches("[\"'].*[\"']|.*[^ -~].*")) {
                LOG.log(
                        System.Logger.Level.WARNING,
                        "the AWS profile's "
                                + name
                                + " has quotes or characters beyond ASCII, which count as part of it");
            }
        }
        return new AwsSettings(variables, profile);
    }

    /**
     * Throws if the SDK cannot read a profile file. A wrong encoding can only be reported, not
     * corrected, because the SDK opens these files itself in many places.
     */
    static void check(Path file) {
        String problem;
        try {
            String bytes = Files.readString(file, StandardCharsets.ISO_8859_1);
            if (bytes.contains("\0") || bytes.startsWith("\u00ef\u00bb\u00bf")) {
                problem = "save it as UTF-8 without a byte order mark";
            } else {
                var ignored =
                        ProfileFile.builder()
                                .type(ProfileFile.Type.CONFIGURATION)
                                .content(file)
                                .build();
                return;
            }
        } catch (IOException
                | IllegalArgumentException
                | IllegalStateException
                | UncheckedIOException e) {
            problem = e.getMessage();
        }
        throw new IllegalArgumentException(
                "cannot read the AWS profiles in " + file + ": " + problem);
    }

    String profileName() {
        return setting(ProfileFileSystemSetting.AWS_PROFILE)
                .or(() -> variable("AWS_DEFAULT_PROFILE"))
                .orElse(DEFAULT_PROFILE);
    }

    Region region() {
        return setting(SdkSystemSetting.AWS_REGION)
                .or(() -> setting("AWS_DEFAULT_REGION", "region"))
                .map(Region::of)
                .orElse(Region.US_EAST_1);
    }

    /** Returns whether a custom endpoint is configured, and throws if its URL is invalid. */
    boolean hasEndpoint() {
        try {
            Optional<URI> endpoint =
                    AwsClientEndpointProvider.builder()
                            .serviceEndpointOverrideEnvironmentVariable("AWS_ENDPOINT_URL_S3")
                            .serviceEndpointOverrideSystemProperty("aws.endpointUrlS3")
                            .serviceProfileProperty("s3")
                            .profileName(profileName())
                            .resolveFromOverrides();
            if (endpoint.stream()
                    .allMatch(url ->
                            url.getHost() != null && url.toString().matches("(?i)https?://.*"))) {
                return endpoint.isPresent();
            }
        } catch (SdkClientException | IllegalArgumentException e) {
            // Drop the exception, because its message may contain a password.
        }
        throw new IllegalArgumentException(
                "AWS_ENDPOINT_URL, AWS_ENDPOINT_URL_S3 and the profile's endpoint_url must be https://HOST[:PORT] or http://HOST[:PORT], without quotes, spaces or underscores. For Amazon, leave them unset, not empty");
    }

    /**
     * Returns the PEM file with the CA certificates to trust instead of the JDK's, if one is
     * configured.
     */
    Optional<Path> authorities() {
        return setting("AWS_CA_BUNDLE", "ca_bundle").map(Path::of);
    }

    /**
     * Returns whether URLs name the bucket in their path instead of their host. That is the default
     * for a custom endpoint, which seldom has a DNS name per bucket.
     */
    boolean hasPathStyle(boolean hasEndpoint) {
        String style = profile.getOrDefault("s3.addressing_style", "auto");
        return switch (style) {
            case "auto" -> hasEndpoint;
            case "path" -> true;
            case "virtual" -> false;
            default ->
                    throw new IllegalArgumentException(
                            "the AWS profile's addressing_style is '%s'; must be path, virtual or auto"
                                    .formatted(style));
        };
    }

    /** Returns whether uploads may have an {@code x-amz-checksum-*} header. */
    boolean allowsChecksumHeaders() {
        return Optional.ofNullable(System.getProperty("aws.requestChecksumCalculation"))
                .or(() ->
                        setting("AWS_REQUEST_CHECKSUM_CALCULATION", "request_checksum_calculation"))
                .filter("when_required"::equalsIgnoreCase)
                .isEmpty();
    }

    /**
     * Returns the provider for the configured source of credentials, or the SDK's default chain if
     * none is configured. The chain would hide a failure of the configured source: after one STS
     * outage, it would keep using the next source, such as the machine's role.
     */
    AwsCredentialsProvider credentials(SdkHttpClient http) {
        Optional<String> id = setting(AWS_ACCESS_KEY_ID);
        if (id.isPresent()) {
            return System.getProperty(AWS_ACCESS_KEY_ID.property()) == null
                    ? StaticCredentialsProvider.create(keys(id.get()))
                    : SystemPropertyCredentialsProvider.create(); // properties can change
        }
        if (setting(AWS_WEB_IDENTITY_TOKEN_FILE).isPresent()) {
            return StsWebIdentityTokenFileCredentialsProvider.builder()
                    .stsClient(StsClient.builder().region(region()).httpClient(http).build())
                    .build();
        }
        return Stream.of(
                                "role_arn",
                                "credential_process",
                                "sso_role_name",
                                "login_session",
                                "aws_access_key_id")
                        .anyMatch(profile::containsKey)
                ? ofProfile()
                : DefaultCredentialsProvider.builder().profileName(profileName()).build();
    }

    /**
     * Returns the profile's credentials provider. A region is added to a profile that has none,
     * because the SDK would otherwise ignore a custom endpoint and call Amazon's STS.
     */
    private AwsCredentialsProvider ofProfile() {
        String name = profileName();
        ProfileFile region =
                ProfileFile.builder()
                        .type(ProfileFile.Type.CREDENTIALS)
                        .content("[" + name + "]\nregion = " + region())
                        .build();
        var provider =
                ProfileCredentialsProvider.builder()
                        .profileName(name)
                        .profileFile(
                                ProfileFileSupplier.aggregate(
                                        ProfileFileSupplier.defaultSupplier(), () -> region))
                        .build();
        return () -> {
            try {
                return provider.resolveCredentials();
            } catch (IllegalArgumentException | IllegalStateException e) {
                // Report the cause only if it is an IllegalStateException. Other causes may quote
                // the secrets that a credential process has printed.
                Throwable reason = e.getCause() instanceof IllegalStateException exit ? exit : e;
                throw SdkClientException.create(
                        "the AWS profile '"
                                + name
                                + "' gives no credentials: "
                                + reason.getMessage());
            }
        };
    }

    private AwsCredentials keys(String id) {
        String secret =
                variable("AWS_SECRET_ACCESS_KEY")
                        .orElseThrow(() ->
                                new IllegalArgumentException(
                                        "AWS_ACCESS_KEY_ID is set, but AWS_SECRET_ACCESS_KEY is not"));
        return variable("AWS_SESSION_TOKEN")
                .<AwsCredentials>map(token -> AwsSessionCredentials.create(id, secret, token))
                .orElseGet(() -> AwsBasicCredentials.create(id, secret));
    }

    /**
     * Returns an environment variable, looking first under its lower-case name and then under the
     * given name.
     */
    Optional<String> inAnyCase(String name) {
        return variable(name.toLowerCase(Locale.ROOT)).or(() -> variable(name));
    }

    private Optional<String> setting(String variable, String property) {
        return variable(variable).or(() -> Optional.ofNullable(profile.get(property)));
    }

    private Optional<String> setting(SystemSetting setting) {
        return Optional.ofNullable(System.getProperty(setting.property()))
                .map(String::strip)
                .filter(text -> !text.isEmpty())
                .or(() -> variable(setting.environmentVariable()));
    }

    /**
     * Returns an environment variable without surrounding quotes and whitespace, which an
     * environment file may leave in the value. An empty value counts as unset.
     */
    private Optional<String> variable(String name) {
        return Optional.ofNullable(variables.get(name))
                .map(text -> text.strip().replaceFirst("^([\"'])(.*)\\1$", "$2").strip())
                .filter(text -> !text.isEmpty());
    }
}
