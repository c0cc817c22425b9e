package dev.logkv.s3;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ProfileCredentialsProvider;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.profiles.Profile;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.profiles.ProfileFileLocation;
import software.amazon.awssdk.profiles.ProfileFileSystemSetting;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.sts.StsClient;
import software.amazon.awssdk.services.sts.auth.StsWebIdentityTokenFileCredentialsProvider;

/**
 * The settings that AWS's command line honors and its Java SDK does not, or not in the same way. A
 * variable overrides the profile.
 */
record AwsSettings(Map<String, String> variables, Map<String, String> profile) {

    private static final System.Logger LOG = System.getLogger(AwsSettings.class.getName());

    static AwsSettings ofProcess() {
        Map<String, String> profile;
        try {
            profile =
                    ProfileFile.defaultProfileFile()
                            .profile(ProfileFileSystemSetting.AWS_PROFILE.getStringValueOrThrow())
                            .map(Profile::properties)
                            .orElse(Map.of());
        } catch (IllegalArgumentException | IllegalStateException | UncheckedIOException e) {
            // The SDK names neither the file nor the cause.
            ProfileFileLocation.credentialsFileLocation().ifPresent(AwsSettings::check);
            ProfileFileLocation.configurationFileLocation().ifPresent(AwsSettings::check);
            throw e;
        }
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
        return new AwsSettings(System.getenv(), profile);
    }

    /**
     * Throws if the SDK cannot read a profile file. It opens these files itself, in many places.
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

    Region region() {
        return SdkSystemSetting.AWS_REGION
                .getStringValue()
                .or(() -> setting("AWS_DEFAULT_REGION", "region"))
                .map(Region::of)
                .orElse(Region.US_EAST_1);
    }

    /** Returns the PEM file with the authorities that replace the JDK's. */
    Optional<Path> authorities() {
        return setting("AWS_CA_BUNDLE", "ca_bundle").map(Path::of);
    }

    /** Returns whether the bucket is in the path. Other servers seldom have a name per bucket. */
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
                .or(
                        () ->
                                setting(
                                        "AWS_REQUEST_CHECKSUM_CALCULATION",
                                        "request_checksum_calculation"))
                .filter("when_required"::equalsIgnoreCase)
                .isEmpty();
    }

    /**
     * Returns only the source that is configured. The default chain would hide its failure, and
     * after one outage of STS it would keep using the next source, such as the machine's role.
     */
    AwsCredentialsProvider credentials(SdkHttpClient http) {
        if (SdkSystemSetting.AWS_ACCESS_KEY_ID
                .getStringValue()
                .filter(id -> !id.isBlank())
                .isEmpty()) {
            if (SdkSystemSetting.AWS_WEB_IDENTITY_TOKEN_FILE.getStringValue().isPresent()) {
                return StsWebIdentityTokenFileCredentialsProvider.builder()
                        .stsClient(StsClient.builder().region(region()).httpClient(http).build())
                        .build();
            }
            if (Stream.of("role_arn", "credential_process", "sso_role_name")
                    .anyMatch(profile::containsKey)) {
                return ProfileCredentialsProvider.create();
            }
        }
        return DefaultCredentialsProvider.builder().build();
    }

    /** Returns a variable that may have a name in lower case, which then takes precedence. */
    Optional<String> inAnyCase(String name) {
        return variable(name.toLowerCase(Locale.ROOT)).or(() -> variable(name));
    }

    private Optional<String> setting(String variable, String property) {
        return variable(variable).or(() -> Optional.ofNullable(profile.get(property)));
    }

    private Optional<String> variable(String name) {
        return Optional.ofNullable(variables.get(name))
                .map(String::strip)
                .filter(text -> !text.isEmpty());
    }
}
